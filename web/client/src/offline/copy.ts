// The copy of a note-taker's meetings, which takes the server's place while Tavolo does not answer.
export { isCopyFull } from "./copy/cache";
export { groupIn } from "./copy/derived";
export { nextOf } from "./copy/evenings";
export type { Group } from "./copy/fields";
export {
  beginMeeting,
  eveningOf,
  eveningsAround,
  keptGroups,
  keptMeetingOf,
  leftOpen,
  runningOnDevice,
  versionRead,
} from "./copy/meetings";
export { type Documents, isCutOff, isFromCopy, nextOnDevice, useCopy, useKept } from "./copy/notebook";
export { refreshCopy } from "./copy/refresh";
export { openCopy, roomOnDevice, watchCopy } from "./copy/watch";
