// A session: the room while it goes on; before it begins and when it is over, what it is and what came of it. Who may, takes part; everybody else reads the same
// page.
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { useOwnLines } from "../deciding/lists";
import { device } from "../notetaker/device";
import { useRoom } from "../live";
import { closingMeeting } from "../meeting/closing";
import { Room, useNews } from "../meeting/room";
import { evaluates, runs, seat } from "../me";
import "../meeting/pressed";
import { meetingTitle } from "../notetexts";
import { Loaded } from "../parts/loaded";
import { Screen } from "../parts/screen";
import { initiativeOf } from "../route";
import { t, withWords } from "../words";

const around = () => withWords(import("../meeting/around"), "behind");
const counts = () => withWords(import("../meeting/counts"), "behind");
const lostNotes = () => withWords(import("../notetaker/lostnotes"), "unsent");

const retryAfter = 3_000; // milliseconds

// useMeeting is useRoom with what only this device knows. isHere: Tavolo does not have the meeting in this phase.
function useMeeting(workspace: string, id: string) {
  const asked = useRoom(workspace, id), failure = useRef(asked.problem);
  failure.current = asked.problem ?? failure.current;
  const data = device.value?.roomOnDevice(workspace, id, asked.data, failure.current) ?? asked.data;
  useEffect(() => {
    const timer = data && asked.problem && setTimeout(asked.again, retryAfter);
    return () => clearTimeout(timer);
  }, [asked.problem, !data]);
  return { ...asked, data, problem: data ? undefined : asked.problem, isHere: data?.session?.phase !== asked.data?.session?.phase };
}

export function Session({ workspace, id }: { workspace: string; id: string }) {
  const asked = useMeeting(workspace, id), KeptPlan = asked.isHere && device.value?.KeptPlan,
    view = useOwnLines(workspace, asked.data),
    news = useNews(view, seat(workspace, initiativeOf(id)), runs(workspace, initiativeOf(id))); // also that it has begun, when one screen takes the place of the other
  const open = view?.session?.phase === "SESSION_PHASE_OPEN" || closingMeeting.value === id || (asked.isHere && Boolean(view?.session?.openedAt)), was = useRef(open);
  useLayoutEffect(() => { // what came of a meeting that ends is at the top
    if (was.current && !open) scrollTo(0, 0);
    was.current = open;
  }, [open]);
  if (evaluates(workspace, initiativeOf(id))) {
    return <Screen kind={t("web/session")} title={view && meetingTitle(view.session)} asked={asked}>{view && <Loaded file={counts}>{(m) => <m.Counts workspace={workspace} view={view} />}</Loaded>}</Screen>;
  }
  const isDraft = view?.session?.phase === "SESSION_PHASE_CLOSED" && !view.session.approval?.approvedAt;
  if (view && (open || isDraft && runs(workspace, initiativeOf(id))) && !asked.problem) return <Room workspace={workspace} view={view} />;
  return (
    <>
      <Screen
        kind={t("web/session")}
        title={view && meetingTitle(view.session)}
        asked={asked}
      >
        {view && (KeptPlan ? <KeptPlan workspace={workspace} view={view} /> : <Loaded file={around}>{(m) => <m.Around workspace={workspace} view={view} news={news} />}</Loaded>)}
      </Screen>
      {asked.problem?.code === "session/unknown" && <Loaded file={lostNotes}>{(m) => <m.LostNotes session={id} />}</Loaded>}
    </>
  );
}
