// The first screen. Nobody signed in: what this is, and the way in. Somebody: their next meeting, what they can vote on, what became of decisions, and
// where they belong.
import { useEffect, useMemo, useState } from "preact/hooks";
import { ask, groupOf, useAsked, useSlowly } from "../api";
import { now } from "../clock";
import { Left } from "../entering/left";
import { Code } from "../entering/code";
import type { DecisionSummaryJson, InitiativeViewJson, SessionSummaryJson, WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { WayBack } from "../entering/wayback";
import { entered, may, me, recognise, seat, signedIn } from "../me";
import { useLiveAll } from "../liveall";
import { owed } from "../meeting/owed";
import { chosen, Phase } from "../parts/badges";
import { closes } from "../parts/closes";
import { distinct } from "../parts/distinct";
import { Due, FollowUp } from "../parts/followup";
import { LiveNote } from "../parts/livenote";
import { Loaded } from "../parts/loaded";
import { A, Empty, Screen, Section } from "../parts/screen";
import { moment, subject } from "../parts/sessions";
import { Fold } from "../preparing/fold";
import { address, initiativeOf, sessionOf } from "../route";
import { own } from "../typed";
import { asks, pending } from "../parts/summary";
import { day, dayAndTime, t, withWords } from "../words";

interface Department {
  workspace: WorkspaceViewJson;
  // Those that are followed.
  initiatives: InitiativeViewJson[];
}

// Whoever evaluates reads hundreds of initiatives, in some dozen departments. From manyInitiatives on only those are asked for, and followed, where this person has a seat;
// from manyDepartments on the others are folded.
const manyInitiatives = 12, manyDepartments = 8;

// How long the first page tells of a counted ballot that was corrected, in milliseconds (docs/rules/ownership.md).
const correctedFor = 30 * 24 * 3600_000;

// How long it tells of a vote that was cancelled, in milliseconds.
const cancelledFor = 7 * 24 * 3600_000;

async function departments(signal: AbortSignal): Promise<Department[]> {
  if (me.value === undefined) await recognise();
  if (!signedIn()) return [];
  const workspaces = distinct((await ask("WorkspaceService/ListWorkspaces", {}, signal)).workspaces ?? []);
  const many = workspaces.reduce((n, w) => n + (w.initiatives?.length ?? 0), 0) > manyInitiatives;
  return Promise.all(workspaces.map(async (workspace) => ({
    workspace,
    initiatives: await Promise.all((workspace.initiatives ?? []).filter((i) => !many || seat(workspace.id ?? "", i.id ?? "") !== undefined).map((i) =>
      ask("InitiativeService/GetInitiative", groupOf(workspace.id ?? "", i.id ?? ""), signal))),
  })));
}

export function Home() {
  const [turn, next] = useState(0), asked = useAsked(`home ${turn}`, departments), [kept, bring] = useState<typeof import("../entering/kept")>();
  useEffect(() => { // whoever comes back to this page finds it up to date
    import("../entering/kept").then(bring, () => {}); // without a line, next time
    const back = () => { if (!document.hidden) next((n) => n + 1); };
    addEventListener("visibilitychange", back);
    return () => removeEventListener("visibilitychange", back);
  }, []);
  if (me.value && !signedIn()) return <Outside />;
  return (
    <Screen kind={t("web/home-of", { name: me.value?.name ?? "" })} asked={asked}>
      {asked.data && kept && <kept.Kept list={asked.data} />}
      {asked.data && <Inside list={asked.data} turn={turn} again={() => next(turn + 1)} />}
    </Screen>
  );
}

function Outside() {
  return (
    <Screen kind={t("web/home-title")}>
      <p class="lead">{t("web/home-what")}</p>
      {me.value?.empty && <p class="notice">{t("web/home-first")}</p>}
      <Section id="in" title={t("web/enter")}><Code /><p>{t("web/enter-link")}</p></Section>
      <Section id="anyone" title={t("web/for-anyone")}><ForAnyone /></Section>
    </Screen>
  );
}

// ForAnyone leads to what needs no invitation.
const ForAnyone = () => (
  <ul class="plain-list">
    <li><a href="/public">{t("web/public-open")}</a></li>
    <li><a href="/feeds">{t("web/feeds-open")}</a></li>
  </ul>
);

// One thing of some initiative.
type In<T> = T & { workspace: string; of: string };

// Where an initiative is: the same documents that its own page follows, so that a vote that opens shows here too.
interface Placed extends InitiativeViewJson { workspace: string }

function Inside({ list: asked, turn, again }: { list: Department[]; turn: number; again: () => void }) {
  const first = useMemo<Placed[]>(() => asked.flatMap(({ workspace, initiatives }) => initiatives.map((view) => ({ ...view, workspace: workspace.id ?? "" }))), [asked]);
  const live = useLiveAll(first, (v) => ({ workspace: v.workspace, topic: `group:${v.initiative?.id ?? ""}` }));
  const all = live.map((view, i) => ({ workspace: first[i]?.workspace ?? "", view }));
  const list = asked.map((d) => ({ ...d, initiatives: all.filter((a) => a.workspace === d.workspace.id).map((a) => a.view) }));
  const from = <T,>(pick: (view: InitiativeViewJson, seat: string | undefined) => T[]): In<T>[] => all.flatMap(({ workspace, view }) =>
    pick(view, seat(workspace, view.initiative?.id ?? "")).map((one) => ({ ...one, workspace, of: view.initiative?.title ?? "" })));
  const meetings = from<SessionSummaryJson>((v) => v.sessions ?? []), running = meetings.filter((s) => s.phase === "SESSION_PHASE_OPEN" && !s.forgotten);
  // One that was called off stands there until its hour, so that nobody goes in vain.
  const off = (s: SessionSummaryJson) => s.phase === "SESSION_PHASE_CALLED_OFF";
  const ahead = meetings.filter((s) => s.phase === "SESSION_PHASE_PREPARED" && !s.forgotten || off(s) && Date.parse(s.startsAt ?? "") > now()).sort((a, b) => (a.startsAt ?? "9").localeCompare(b.startsAt ?? "9"));
  const moved = `${turn} ${useSlowly(live.map((v) => v.sequence).join())}`;
  const votes = useVotes(from<DecisionSummaryJson>((v) => (v.decisions ?? []).filter((d) => d.phase === "DECISION_PHASE_OPEN")), moved);
  const leads = (workspace: string, id: string | undefined) => may("GRANT_FACILITATE", workspace, initiativeOf(id ?? ""));
  const forgotten = meetings.filter((s) => s.forgotten && leads(s.workspace, s.id));
  const disputes = from<DecisionSummaryJson & { mine: boolean; asked: boolean }>((v, mine) => (v.decisions ?? []).filter((d) => d.contested)
    .map((d) => ({ ...d, mine: mine !== undefined && (d.answerAwaited ?? []).includes(mine), asked: mine !== undefined && (d.claimAsks ?? []).includes(mine) }))).filter((d) => d.mine || d.asked || leads(d.workspace, d.id));
  const inquiries = from<DecisionSummaryJson>((v) => (v.decisions ?? []).filter((d) => d.inquiryOpen)).filter((d) => leads(d.workspace, d.id));
  const cancelled = from<DecisionSummaryJson>((v, mine) => (v.decisions ?? []).filter((d) => mine !== undefined && Date.parse(d.cancelledAt ?? "") > now() - cancelledFor));
  const corrected = from<DecisionSummaryJson>((v) => (v.decisions ?? []).filter((d) => Date.parse(d.ballotCorrectedAt ?? "") > now() - correctedFor));
  const due = from<DecisionSummaryJson & { mine: boolean }>((v, mine) => (v.decisions ?? []).filter((d) => pending(d) || d.summary?.waitsFor === "management")
    .map((d) => ({ ...d, mine: mine !== undefined && d.implementer === mine && pending(d) }))).sort((a, b) => Number(b.mine) - Number(a.mine) || (a.due ?? "9").localeCompare(b.due ?? "9"));
  const tasks = all.flatMap(({ workspace, view }) => owed(view.tasks, seat(workspace, view.initiative?.id ?? ""))
    .map((task) => ({ ...task, workspace, initiative: view.initiative?.id ?? "", of: view.initiative?.title ?? "" }))).sort((a, b) => (a.due || "9").localeCompare(b.due || "9"));
  const proposed = all.map(({ workspace, view }) => ({ workspace, view, mine: seat(workspace, view.initiative?.id ?? "") }));
  const seated = proposed.flatMap(({ workspace, view, mine }) => mine ? [{ workspace, initiative: view.initiative?.id ?? "", participant: mine }] : []);
  const open = (d: Department) => list.length <= manyDepartments || d.initiatives.length > 0;
  return (
    <>
      <Left />
      {all.length > 0 && <LiveNote />}
      {votes.length > 0 && (
        <Section id="votes" title={t("web/votes-now")}>
          <ul class="lines">{votes.map((d, i) => (
            <li key={d.id}>
              <span><A href={address.decision(d.workspace, d.id ?? "")}>{asks(d)}</A> <Phase phase={d.phase} /></span>
              <span class="under">{[own(d.of), closes(d)].filter(Boolean).join(" · ")}</span>
              <A class={i === 0 ? "btn btn-primary w-100" : ""} href={address.decision(d.workspace, d.id ?? "")}>{t("web/vote-now")}<span class="visually-hidden">: {own(asks(d))}</span></A>
            </li>
          ))}</ul>
        </Section>
      )}
      {seated.length > 0 && <Loaded file={awaited}>{(m) => <m.AwaitedQuestions groups={seated} turn={moved} />}</Loaded>}
      {all.length > 0 && <Section id="next" title={t("web/next-meeting")}><Next waits={votes.length > 0} list={running.length > 0 ? running : ahead.filter((s, i) => s.datesOpen || !ahead.slice(0, i).some((before) => !off(before)))} /></Section>}
      {tasks.length > 0 && <Loaded file={ownTasks}>{(m) => <Section id="tasks" title={t("web/your-tasks")}><m.OwnTasks tasks={tasks} /></Section>}</Loaded>}
      {forgotten.length > 0 && (
        <Section id="forgotten" title={t("web/home-forgotten")}>
          <p>{t("web/home-forgotten-what")}</p>
          <ul class="lines">{forgotten.map((s) => <li key={s.id}><span><A href={address.session(s.workspace, s.id ?? "")}>{s.title || s.id}</A> <Phase phase={s.phase} /></span><span class="under">{dayAndTime(moment(s) ?? "")}</span></li>)}</ul>
        </Section>
      )}
      {disputes.length > 0 && (
        <Section id="disputes" title={t("web/home-disputes")}>
          <ul class="lines">{disputes.map((d) => <li key={d.id}><span><A href={address.decision(d.workspace, d.id ?? "")}>{asks(d)}</A></span><span class="under">{t(d.asked ? "web/home-claim-asks" : d.mine ? "web/home-dispute-yours" : (d.answerAwaited ?? []).length > 0 ? "web/home-dispute-answer" : "web/home-dispute-waits")}</span></li>)}</ul>
        </Section>
      )}
      {inquiries.length > 0 && (
        <Section id="inquiries" title={t("web/home-inquiries")}>
          <ul class="lines">{inquiries.map((d) => <li key={d.id}><span><A href={address.decision(d.workspace, d.id ?? "")}>{asks(d)}</A></span><span class="under">{t("web/home-inquiry-waits")}</span></li>)}</ul>
        </Section>
      )}
      {cancelled.length > 0 && (
        <Section id="cancelled" title={t("web/home-cancelled")}>
          <ul class="lines">{cancelled.map((d) => <li key={d.id}><span><A href={address.decision(d.workspace, d.id ?? "")}>{asks(d)}</A></span><span class="under">{t("web/home-cancelled-what")}</span></li>)}</ul>
        </Section>
      )}
      {corrected.length > 0 && (
        <Section id="corrected" title={t("web/home-corrected")}>
          <ul class="lines">{corrected.map((d) => <li key={d.id}><span><A href={address.decision(d.workspace, d.id ?? "")}>{asks(d)}</A></span><span class="under">{t("web/home-corrected-what", { day: day(d.ballotCorrectedAt ?? "") })}</span></li>)}</ul>
        </Section>
      )}
      {due.length > 0 && (
        <Section id="due" title={t("web/follow-ups")}>
          <ul class="lines">{due.slice(0, 10).map((d) => (
            <li key={d.id}>
              <span><A href={address.decision(d.workspace, d.id ?? "")}>{asks(d)}</A>{chosen(d) && <strong> {chosen(d)}</strong>}</span>
              <span class="under"><FollowUp d={d} /><Due d={d} />{d.mine && <strong class="yours">{t(d.summary?.state === "overdue" ? "web/follow-up-yours-late" : "web/follow-up-yours")}</strong>}</span>
            </li>
          ))}</ul>
        </Section>
      )}
      {running.length === 0 && meetings.some((s) => s.phase === "SESSION_PHASE_CLOSED") && <Loaded file={lastTime}>{(m) => <m.LastDecisions groups={all} />}</Loaded>}
      {proposed.some((g) => g.mine && g.view.items?.some((i) => i.proposedBy === g.mine)) && <Loaded file={ownProposals}>{(m) => <m.OwnProposals groups={proposed} />}</Loaded>}
      {!me.value?.hasWayBack && !entered.value && <Section id="way" title={t("web/way")}><WayBack /></Section>}
      {list.length === 0 && !me.value?.administers && <Empty>{t("web/home-nowhere")}</Empty>}
      {list.filter(open).map((d) => <Department key={d.workspace.id} {...d} />)}
      {!list.every(open) && <Section id="departments" title={t("web/departments")}>{list.filter((d) => !open(d)).map((d) => <Folded key={d.workspace.id} {...d} />)}</Section>}
      <More list={list} />
      {me.value?.administers && <NewWorkspace list={list} again={again} />}
    </>
  );
}

// useVotes gives those that wait for this person. What is followed does not say whom a vote waits for: each asks for themself, where there is one, and again some time after something happened: whoever sits down later has a vote too.
function useVotes(open: In<DecisionSummaryJson>[], turn: string): In<DecisionSummaryJson>[] {
  const [own, found] = useState<string[]>([]), mine = (d: In<DecisionSummaryJson>) => seat(d.workspace, initiativeOf(d.id ?? "")) ?? "";
  const seated = open.filter((d) => mine(d));
  useEffect(() => {
    if (seated.length > 0) import("../choosing/waiting").then((m) => m.waiting(ask, seated.map((d) => ({ workspace: d.workspace, session: sessionOf(d.id ?? ""), participant: mine(d) })))).then(found, () => {}); // without a line, next time
  }, [turn, seated.map((d) => d.id).join()]);
  return open.filter((d) => own.includes(d.id ?? ""));
}

// Next has the filled button, the next step, unless a vote waits: then that one has it. Other pages are links.
function Next({ list, waits }: { list: In<SessionSummaryJson>[]; waits: boolean }) {
  if (list.length === 0) return <Empty>{t("web/next-none")}</Empty>;
  return (
    <>
      {list.map((s, i) => {
        const at = moment(s);
        return (
          <article key={s.id} class="block next">
            <h3><A href={address.session(s.workspace, s.id ?? "")}>{s.title || s.id}</A> <Phase phase={s.phase} /></h3>
            <p class="under">{s.of}</p>
            <p>{at ? dayAndTime(at) : t("web/no-date")}{s.datesOpen && <A class="d-block" href={address.session(s.workspace, s.id ?? "")}>{t("web/next-dates")}</A>}{s.place && <span class="d-block">{own(s.place)}</span>}</p>
            <p class="buttons"><A class={i === 0 && !waits ? "btn btn-primary" : ""} href={address.session(s.workspace, s.id ?? "")}>{t(s.phase === "SESSION_PHASE_OPEN" ? "web/next-go" : "web/next-look")}</A></p>
          </article>
        );
      })}
    </>
  );
}

function Folded(d: Department) {
  const [open, toggle] = useState(false);
  return (
    <details class="fold" onToggle={(e) => toggle(e.currentTarget.open)}>
      <summary>{d.workspace.name || d.workspace.id}</summary>
      {open && <Department {...d} />}
    </details>
  );
}

function Department({ workspace, initiatives: followed }: Department) {
  const id = workspace.id ?? "", initiatives = workspace.initiatives ?? [];
  return (
    <Section id={`w-${id}`} title={workspace.name || id}>
      {workspace.region && <p class="under">{workspace.region}</p>}
      {workspace.unverified && <p class="notice">{t("web/unverified", { sequence: workspace.sequence ?? "0" })}</p>}
      {initiatives.length === 0 ? <Empty>{t("web/no-initiatives")}</Empty> : (
        <ul class="lines">
          {initiatives.map((i) => {
            const view = followed.find((f) => f.initiative?.id === i.id), sessions = view && t("web/sessions-n", { n: view.sessions?.length ?? 0 });
            return (
              <li key={i.id}>
                <span><A href={address.initiative(id, i.id ?? "")}>{view?.initiative?.title || i.title || i.id}</A></span>
                <span class="under">{[subject(view?.initiative ?? i), sessions].filter(Boolean).join(" · ")}</span>
              </li>
            );
          })}
        </ul>
      )}
      {may("GRANT_READ", id, "") && <p><A href={address.audit(id)}>{t("web/audit-open", { name: workspace.name || id })}</A></p>}
      {may("GRANT_ADMINISTER", id, "") && (
        <Fold id={`new-in-${id}`} look={initiatives.length === 0 ? "main" : "plain"} label={t("web/initiative-new")} name={t("web/initiative-new-in", { name: workspace.name ?? "" })}>
          {(close) => <Loaded file={create}>{(m) => <m.CreateInitiative workspace={id} cancel={close} />}</Loaded>}
        </Fold>
      )}
    </Section>
  );
}

// More leads to what is about several departments, and to who follows their decisions.
function More({ list }: { list: Department[] }) {
  const readable = list.filter((d) => may("GRANT_READ", d.workspace.id ?? "", "")).length > 0;
  const runs = me.value?.administers || (me.value?.memberships ?? []).some((m) => m.grant === "GRANT_FACILITATE" || m.grant === "GRANT_ADMINISTER");
  if (!readable && !runs) return null;
  return (
    <Section id="more" title={t("web/more")}>
      <ul class="plain-list">
        {readable && <li><A href={address.territory()}>{t("web/territory-open")}</A></li>}
        {runs && <li><A href={address.following}>{t("web/following-open")}</A></li>}
      </ul>
    </Section>
  );
}

const ownProposals = () => withWords(import("../meeting/ownproposals"), "tasks", "preparing");
const lastTime = () => withWords(import("../meeting/lasttime"), "tasks");
const awaited = () => withWords(import("../meeting/awaited"), "tasks");
const ownTasks = () => withWords(import("../meeting/owntasks"), "tasks");
const create = () => withWords(import("../preparing/create"), "preparing");

// NewWorkspace stands open for the first one: there is nothing else to do yet.
function NewWorkspace({ list, again }: { list: Department[]; again: () => void }) {
  const form = (close?: () => void) => (
    <Loaded file={create}>{(m) => <m.CreateWorkspace done={() => { close?.(); again(); }} {...close && { cancel: close }} />}</Loaded>
  );
  return (
    <Section id="new-workspace-part" title={t("web/workspace-new")}>
      <p>{t("web/workspace-what")}</p>
      {list.length === 0 ? form() : <Fold id="new-workspace" label={t("web/workspace-new")}>{form}</Fold>}
    </Section>
  );
}
