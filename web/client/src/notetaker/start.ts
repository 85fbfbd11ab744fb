// The file that device.ts loads. It starts to look after the copy and the entries that wait.
import { watchCopy } from "../offline/copy";
import { sendDraftsOnce, watchKeeping } from "../offline/entries";
import { inRoom } from "../parts/frame";

export { beginMeeting, openCopy, roomOnDevice } from "../offline/copy";
export { Waiting } from "./waiting";
export { KeptPlan } from "./keptplan";

const isMeeting = (): boolean => inRoom.peek() !== undefined;
const hasNothingToShow = (): boolean => !isMeeting() && document.querySelector("main :is(.problem, .loading)") !== null;

watchCopy({ isMeeting, hasNothingToShow });
watchKeeping();
void sendDraftsOnce(isMeeting);
