// The live session. Participants see one thing to do at a time, in a place that never moves; everything else is loaded
// on demand behind two links. Areas that change by themselves have a fixed height, so that a notice never moves the
// rest. The facilitator has the console instead.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { loadDevice } from "../notetaker/device";
import { Above } from "../entering/above";
import { Who } from "../entering/who";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { meetingTitle } from "../notetexts";
import { inRoom, loadFrame } from "../parts/frame";
import { Loaded } from "../parts/loaded";
import { type News, speakNews, useChange } from "../parts/news";
import { useOpened } from "../parts/opened";
import { OnlinePlace } from "../parts/place";
import { useHeading } from "../parts/screen";
import { t, withWords } from "../words";
import { Aside } from "./aside";
import type { Here } from "./here";
import { roomNews } from "./news";
import { Stage } from "./stage";
import { useHere } from "./usehere";

// useNews speaks the changes of a meeting, and returns the latest.
export function useNews(view: SessionViewJson | undefined, mine: string | undefined, facilitates: boolean): News[] {
  const [news, set] = useState<News[]>([]);
  useChange(view, (before, after) => {
    const latest = roomNews(before, after, mine, facilitates);
    speakNews(latest);

    const names = (v: SessionViewJson) => (v.seats ?? []).map((s) => s.name).join();
    const renamed = names(before) !== names(after); // old news must not keep naming a person who withdrew that consent
    if (latest.length > 0 || renamed) set(latest);
  });
  return news;
}

const behind = () => withWords(import("./behind"), "behind");
const questions = () => withWords(import("./questions"), "tasks");
const facilitator = async () =>
  (
    await Promise.all([
      withWords(
        import("../console/console"),
        "attendance",
        "behind",
        "correcting",
        "hands",
        "leading",
        "notebook",
        "charter",
        "since",
      ),
      loadFrame(),
      loadDevice(),
    ])
  )[0];

export function Room({ workspace, view }: { workspace: string; view: SessionViewJson }) {
  const here = useHere(workspace, view);
  useLayoutEffect(() => {
    inRoom.value = here.facilitates ? "console" : "room";
    return () => {
      inRoom.value = undefined;
    };
  }, [here.facilitates]);

  const title = meetingTitle(view.session);
  const asked = (view.questionnaires ?? []).length > 0 && (
    <Loaded file={questions}>{(m) => <m.Questions here={here} />}</Loaded>
  );
  return (
    <div class="room">
      {!here.facilitates && <Thin title={title} />}
      {here.facilitates ? (
        <Loaded file={facilitator}>{(m) => <m.Console here={here} title={title} questionnaires={asked} />}</Loaded>
      ) : (
        <>
          <Stage here={here} />
          <Ways here={here}>{asked}</Ways>
        </>
      )}
      <OnlinePlace place={view.session?.place} />
      <Above />
    </div>
  );
}

function Thin({ title }: { title: string }) {
  return (
    <div class="thin">
      <h1 ref={useHeading(title)} tabIndex={-1}>
        {title}
      </h1>
      <Who />
    </div>
  );
}

// Ways has the two links to everything else. What concerns the person here stands above the opened content, where
// they will see it.
function Ways({ here, children }: { here: Here; children: ComponentChildren }) {
  const [agenda, showAgenda] = useOpened("agenda"),
    [more, showMore] = useOpened("more");
  return (
    <>
      <p class="ways">
        <button type="button" class="act" id="to-agenda" aria-expanded={agenda} onClick={() => showAgenda(!agenda)}>
          {t("web/agenda")}
        </button>
        <button type="button" class="act" id="to-more" aria-expanded={more} onClick={() => showMore(!more)}>
          {t("web/room-more")}
        </button>
      </p>
      {children}
      <Aside here={here} />
      {agenda && <Loaded file={behind}>{(m) => <m.Programme here={here} />}</Loaded>}
      {more && <Loaded file={behind}>{(m) => <m.More here={here} />}</Loaded>}
    </>
  );
}
