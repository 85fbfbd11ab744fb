// A session before it opens and after it has closed: its description, who attended, the agenda and the minutes.
import { now } from "../clock";
import { loadDevice } from "../notetaker/device";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import { outbox } from "../offline/outbox";
import { Apology } from "../parts/apology";
import { Phase } from "../parts/badges";
import { LiveNote } from "../parts/livenote";
import { Loaded } from "../parts/loaded";
import type { News } from "../parts/news";
import { OnlinePlace, plainPlace } from "../parts/place";
import { Section } from "../parts/screen";
import { moment } from "../parts/sessions";
import { day, dayAndTime, label, t, time, withWords } from "../words";
import { Agenda, prepare, prepares, since } from "./agenda";
import { leftOver } from "./aside";
import { MeterPart, Part, documents, tasksOf } from "./behind";
import { course } from "./course";
import { BeginButton } from "./begin";
import { Trouble, useDoing } from "./doing";
import { Unheard } from "./floor";
import type { Here } from "./here";
import { Hint } from "./hint";
import { WhoLeads } from "./lead";
import { Minutes } from "./minutes";
import { Presence } from "./presence";
import { useHere } from "./usehere";

const talk = () => import("./talk"),
  inMinutes = () => withWords(import("./inminutes"), "entering"),
  plan = () => withWords(import("../preparing/plan"), "preparing", "entering", "group"),
  unsent = () => import("../deciding/unsentrequests"),
  perceived = () => withWords(import("./perceived"), "tasks"),
  summary = () => withWords(import("./summary"), "tasks"),
  tasks = () => withWords(import("./tasks"), "tasks");

export function Around({ workspace, view, news }: { workspace: string; view: SessionViewJson; news: News[] }) {
  const here = useHere(workspace, view),
    { session } = here.view,
    began = moment(session),
    ended = !session?.wholeDay && session?.closedAt !== began && session?.closedAt;
  const facts = [
    label("session_kind", session?.kind),
    began && (session?.wholeDay ? day : dayAndTime)(began),
    ended && t("web/until", { time: time(ended) }),
    plainPlace(session?.place),
  ];
  const otherwise = (here.off ||
    session?.forgotten ||
    session?.endUnconfirmed ||
    (session?.movedFrom ?? []).length > 0) && <Loaded file={course}>{(m) => <m.Otherwise here={here} />}</Loaded>;
  if (here.prepared && runs(workspace, here.initiative)) {
    return (
      <div>
        {otherwise}
        <WhoLeads here={here} />
        <Loaded file={plan}>{(m) => <m.Plan here={here} />}</Loaded>
        <LiveNote news={news} />
      </div>
    );
  }

  return (
    <div>
      <p class="under">
        {facts.filter(Boolean).join(" · ")} <Phase phase={session?.phase} />
      </p>
      <OnlinePlace place={session?.place} />
      {otherwise}
      <LiveNote news={news} />
      <OwnApology here={here} />
      <Hint here={here} />
      <WhoLeads here={here} />
      <Unheard here={here} />
      {here.closed && <Loaded file={summary}>{(m) => <m.Summary here={here} />}</Loaded>}
      {here.closed && (here.facilitates || outbox().unsent.value.some((u) => u.about.startsWith("entry:"))) && (
        <Loaded file={leftOver}>{(m) => <m.LeftOver here={here} />}</Loaded>
      )}
      {here.closed && <AfterMeeting here={here} />}
      <Begin here={here} />
      {here.closed ? null : here.prepared && prepares(here) ? (
        <Loaded file={prepare}>{(m) => <m.Prepare workspace={here.workspace} view={here.view} />}</Loaded>
      ) : (
        <Section id="agenda" title={t("web/agenda")}>
          <Agenda here={here} />
        </Section>
      )}
      {here.prepared && here.takesPart && !here.facilitates && (
        <Loaded file={since}>{(m) => <m.SinceLastTime here={here} />}</Loaded>
      )}
      <Rest here={here} />
    </div>
  );
}

function OwnApology({ here: { workspace, session, view, prepared, takesPart, mine } }: { here: Here }) {
  const isAhead = prepared && !view.session?.datesOpen && Date.parse(view.session?.startsAt ?? "") > now();
  const excused = view.seats?.some((seat) => seat.excused && seat.participant === mine);
  return takesPart && isAhead ? <Apology workspace={workspace} session={session} excused={excused} /> : null;
}

function AfterMeeting({ here }: { here: Here }) {
  const { workspace, view } = here;
  return (
    <>
      {here.takesPart && <Loaded file={inMinutes}>{(m) => <m.InMinutes here={here} />}</Loaded>}
      {here.takesPart && <Loaded file={perceived}>{(m) => <m.Perceived here={here} />}</Loaded>}
      {here.facilitates && (
        <Loaded file={unsent}>{(m) => <m.UnsentRequests workspace={workspace} view={view} />}</Loaded>
      )}
      <Section id="minutes" title={t("web/room-minutes")}>
        <Minutes here={here} />
      </Section>
    </>
  );
}

// BelowNotebook is the rest of a closed meeting's page, for those who correct its notebook.
export function BelowNotebook({ here }: { here: Here }) {
  return (
    <>
      <Unheard here={here} />
      <AfterMeeting here={here} />
      <Rest here={here} />
    </>
  );
}

function Begin({ here }: { here: Here }) {
  const doing = useDoing();
  if (!here.prepared) return null;
  if (!here.facilitates) return here.takesPart ? null : <p class="quiet">{t("web/room-not-begun")}</p>;

  const begin = (onPlannedDay: boolean) =>
    void doing.work(async () => (await loadDevice()).beginMeeting(here.workspace, here.session, { onPlannedDay }));
  return (
    <div class="acts">
      <BeginButton view={here.view} busy={doing.busy} begin={begin} />
      <Trouble of={doing} all={here.all} />
    </div>
  );
}

// Rest has a fold for each thing that few people need. Before the meeting, its documents are not folded, and neither is
// the way for participants to say that they have arrived.
function Rest({ here }: { here: Here }) {
  const { view, prepared, closed } = here;
  const isNear = !prepared || (Date.parse(view.session?.startsAt ?? "") <= now() && !view.session?.forgotten);
  const arrives = prepared && isNear && !here.facilitates;
  const readsDocuments = prepared && (view.documents ?? []).length > 0;
  const documentList = <Loaded file={documents}>{(m) => <m.Documents here={here} />}</Loaded>;

  return (
    <>
      {readsDocuments && (
        <Section id="documents" title={t("web/documents")}>
          {documentList}
        </Section>
      )}
      {arrives && (
        <Section id="there" title={t("web/there")}>
          <Presence here={here} />
        </Section>
      )}
      <section class="part folds" aria-labelledby="rest">
        <h2 id="rest" class="visually-hidden">
          {t("web/room-more")}
        </h2>
        {closed && (
          <Part name="agenda" title={t("web/agenda")}>
            <Agenda here={here} />
          </Part>
        )}
        {!here.off && isNear && !arrives && (
          <Part name="there" title={t(closed ? "web/was-there" : "web/there")}>
            <Presence here={here} />
          </Part>
        )}
        {closed && (
          <Part name="speaking" title={t("web/speaking")}>
            <Loaded file={talk}>{(m) => <m.Talk here={here} />}</Loaded>
          </Part>
        )}
        <MeterPart here={here} />
        {(view.tasks ?? []).length > 0 && (
          <Part name="tasks" title={t("web/tasks")}>
            <Loaded file={tasks}>{(m) => <m.Tasks {...tasksOf(here)} adds={false} />}</Loaded>
          </Part>
        )}
        {!here.off && !readsDocuments && (
          <Part name="documents" title={t("web/documents")}>
            {documentList}
          </Part>
        )}
        {here.facilitates && (
          <Part name="lead" title={t("web/room-lead")}>
            <Loaded file={course}>{(m) => <m.Lead here={here} />}</Loaded>
          </Part>
        )}
      </section>
    </>
  );
}
