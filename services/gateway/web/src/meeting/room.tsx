// The live session. Participants see one thing to do at a time, in a place that never moves; everything else is loaded
// on demand behind two links. Areas that change by themselves have a fixed height, so that a notice never moves the
// rest. The facilitator has the console instead.
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import { loadDevice } from "../device";
import { Above } from "../entering/above";
import { Who } from "../entering/who";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { leading } from "../me";
import { meetingTitle } from "../notetexts";
import { inRoom, loadFrame } from "../parts/frame";
import { Loaded } from "../parts/loaded";
import type { News } from "../parts/news";
import { useOpened } from "../parts/opened";
import { useHeading } from "../parts/screen";
import { initiativeOf } from "../route";
import { say, t, withWords } from "../words";
import { Aside } from "./aside";
import { KeepFocus } from "./focus";
import { type Here, hereOf } from "./here";
import { roomNews } from "./news";
import { Stage } from "./stage";

// useHere also loads the names of people who have no seat in the session but proposed an item, wrote on one, have a
// task or added a document.
export function useHere(workspace: string, view: SessionViewJson): Here {
  const seated = new Set((view.seats ?? []).map((s) => s.participant)),
    initiative = initiativeOf(view.session?.id ?? "");
  const { items = [], tasks = [], documents = [] } = view;
  const spokenOf = [
    ...items.map((i) => i.proposedBy),
    ...tasks.flatMap((t) => [t.participant, ...(t.others ?? [])]),
    ...[...documents, ...items.flatMap((i) => i.contributions ?? [])].map((d) => d.by),
  ];
  const people = [...new Set(spokenOf)].filter((p): p is string => !view.seatsOmitted && Boolean(p) && !seated.has(p));
  const asked = useAsked(people.join(), (signal) =>
    people.length > 0
      ? ask("InitiativeService/GetInitiative", { workspace, initiative, people }, signal)
      : Promise.resolve(undefined),
  );
  const here = hereOf(workspace, view, [...(asked.data?.participants ?? []), ...(asked.data?.guests ?? [])]),
    lead = view.lead?.participant,
    leads = lead !== undefined && lead !== "" && lead === here.mine;
  useLayoutEffect(() => {
    leading.value = leads ? `${workspace} ${here.session}` : "";
  }, [leads, workspace, here.session]);
  return here;
}

// useNews returns the latest changes for screen readers.
export function useNews(view: SessionViewJson | undefined, mine: string | undefined): News[] {
  const before = useRef(view),
    [news, set] = useState<News[]>([]);
  useEffect(() => {
    const was = before.current;
    before.current = view;
    if (!was || !view) return;
    const latest = roomNews(was, view, mine),
      names = (v: SessionViewJson) => (v.seats ?? []).map((s) => s.name).join();
    const renamed = names(was) !== names(view); // old news must not keep naming a person who withdrew that consent
    if (latest.length > 0 || renamed) set(latest);
  }, [view]);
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

export function Room({ workspace, view, news }: { workspace: string; view: SessionViewJson; news: News[] }) {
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
    <KeepFocus>
      <div class="room">
        {!here.facilitates && <Thin title={title} />}
        <Heard news={news} />
        {here.facilitates ? (
          <Loaded file={facilitator}>{(m) => <m.Console here={here} title={title} questionnaires={asked} />}</Loaded>
        ) : (
          <>
            <Stage here={here} />
            <Ways here={here}>{asked}</Ways>
          </>
        )}
        <Above />
      </div>
    </KeepFocus>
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

// Heard announces the latest changes to screen readers. The screen shows them in their own places.
function Heard({ news }: { news: News[] }) {
  return (
    <p role="status" class="news">
      {news.map((m) => (
        <span key={m.key} class="visually-hidden">
          {say(m)}{" "}
        </span>
      ))}
    </p>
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
