// "Since last time": the one block with which a meeting begins. Members and the wall only read it, and the notebook
// adds its controls (console/since.tsx).
import type { ComponentChildren } from "preact";
import type { OpenPointJson, SessionSummaryJson, TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { Here } from "../meeting/here";
import { Loaded } from "../parts/loaded";
import { outcomeWords } from "../parts/outcomewords";
import { named } from "../parts/people";
import { peopleOf } from "../parts/task";
import { address } from "../route";
import { own } from "../typed";
import { type Key, day, list, quoted, t, withWords } from "../words";
import { LateChanges } from "./changes";
import * as rows from "../record/openpoints";
import "./since.css";

export const stepNames: Partial<Record<rows.Step, Key>> = {
  [rows.sent]: "web/since-handed-over",
  [rows.yes]: "web/since-yes",
  [rows.inPart]: "web/since-in-part",
  [rows.no]: "web/since-no",
  [rows.answered]: "web/since-answered",
  [rows.notYet]: "web/since-not-yet",
  [rows.stopped]: "web/since-stop",
  [rows.done]: "web/since-done",
};

const later = () => withWords(import("./laternotes"), "notebook");

export const titleId = (row: rows.Row): string => `since-${row.id}`;

interface Props {
  here: Here;
  // Leaves out the links and the folded rows.
  onWall?: boolean;
  // Without it, a row shows what was written down.
  controls?: (row: rows.Row) => ComponentChildren;
}

export function SinceLastTime({ here, onWall = false, controls = writtenDown }: Props) {
  // The page of a meeting that has not begun has the previous minutes and the tasks in other places.
  const isElsewhere = ({ id, point }: rows.Row) =>
    here.prepared && (id === here.view.previousMinutes?.id || point?.task);
  const all = rows.rowsOf(here.view).filter((row) => !isElsewhere(row));
  const { laterNotes = [] } = here.view;
  if (all.length + laterNotes.length === 0) return null;

  const listOf = (some: rows.Row[]) => (
    <ul class="since-rows">
      {some.map((row) => (
        <li key={row.id}>
          <p>
            <b id={titleId(row)}>{title(here, row, onWall)}</b> <Detail here={here} row={row} />
          </p>
          {row.minutes && (
            <LateChanges changes={(here.view.changesToApprove ?? []).filter(({ session }) => session === row.id)} />
          )}
          {controls(row)}
        </li>
      ))}
    </ul>
  );
  const folded = all.slice(rows.rowsShown);
  const more = t("web/since-more", { n: folded.length });

  return (
    <section class={onWall ? "since on-wall" : "since"} aria-labelledby="since">
      <h2 id="since">{t("web/since")}</h2>
      {laterNotes.length > 0 && (
        <Loaded file={later}>
          {(m) => <m.LaterNotes workspace={here.workspace} all={laterNotes} onWall={onWall} />}
        </Loaded>
      )}
      {all.length > 0 && listOf(all.slice(0, rows.rowsShown))}
      {folded.length > 0 && onWall && <p>{more}</p>}
      {folded.length > 0 && !onWall && (
        <details>
          <summary>{more}</summary>
          {listOf(folded)}
        </details>
      )}
    </section>
  );
}

function title({ workspace }: Here, { minutes, point, denied }: rows.Row, onWall: boolean): ComponentChildren {
  if (!minutes) {
    const text = point?.task ? point.task.text : (denied?.wording ?? point?.summary?.wording);
    const words = text ? own(text) : t("web/text-gone");
    // The outcome's page has the rarer steps, such as passing on and calling off.
    return point?.decision && !onWall ? <a href={address.decision(workspace, point.decision)}>{words}</a> : words;
  }

  const name = t("web/since-minutes", { day: day(minutes.openedAt ?? "") });
  return onWall ? name : <a href={`${address.session(workspace, minutes.id ?? "")}/minutes`}>{name}</a>;
}

const sentences = (...parts: (string | false | undefined)[]): string => parts.filter(Boolean).join(" ");

function Detail({ here, row: { minutes, point, denied } }: { here: Here; row: rows.Row }) {
  if (minutes) return <span>{aboutMinutes(here, minutes)}</span>;
  if (rows.hasStep(point, rows.askedAgain)) return <span>{t("web/since-asked-again")}</span>;

  const { confirmed, denied: denials = 0 } = denied?.answers ?? {};
  const totals = confirmed !== undefined && t("web/since-totals", { confirmed, denied: denials });
  const isLate = point?.late && !rows.stepsOf(point).some(({ step }) => step === rows.done || rows.isAnswer(step));
  const about = point && (point.task ? aboutTask(here, point.task) : aboutOutcome(point, Boolean(denied)));

  return (
    <>
      {denied && <span class="is-denied">{sentences(t("web/since-denied"), totals)}</span>}
      {about && <span class={isLate ? "is-late" : ""}>{sentences(isLate && t("web/since-late"), about)}</span>}
    </>
  );
}

function aboutMinutes({ view }: Here, { id, approval }: SessionSummaryJson): string {
  if (approval?.state === "MINUTES_STATE_CONTESTED") return t("web/since-contested");
  if (approval?.lapse) return t(approval.lapse.denied ? "web/since-lapsed-denied" : "web/since-lapsed-changed");
  return sentences(
    t(approval?.approvedIn ? "web/since-approved" : "web/since-draft"),
    id === view.previousMinutes?.id && rows.noOneDenied(view) && t("web/since-none-denied"),
  );
}

function aboutTask({ all }: Here, task: TaskViewJson): string {
  const who = list(peopleOf(task).map((id) => named(all, id)));
  return sentences(
    who ? t("web/since-task", { who }) : t("web/since-task-free"),
    task.due && t("web/since-task-due", { day: day(task.due) }),
  );
}

function aboutOutcome(point: OpenPointJson, isDenied: boolean): string {
  const { summary, kind, late } = point;
  if (!summary) return "";
  if (!rows.awaitsAnswer(point)) {
    const { label, course, reason, result } = outcomeWords(summary);
    return sentences(!late && !isDenied && !summary.doubted && `${label}.`, course, reason && quoted(reason), result);
  }

  const { toOtherBody, passedOnAt, body, reason: news } = summary.request ?? {};
  const toOthers = body ? t("web/since-what-answer", { body }) : t("web/since-what-others");
  const question = toOtherBody || passedOnAt ? toOthers : t("web/since-what-management");
  const isUnsent = kind === "OPEN_POINT_KIND_UNSENT" && rows.stepsOf(point).every(({ step }) => step === rows.notYet);
  return sentences(
    summary.decidedAt && t("web/since-asked", { day: day(summary.decidedAt) }),
    news && !point.steps?.length && t("web/since-last-news", { news }),
    isUnsent ? t("web/since-unsent") : question,
  );
}

function writtenDown({ point }: rows.Row): ComponentChildren {
  const said = rows.stepsOf(point).flatMap(({ step, reason, decisionDone }) => {
    const name = step && stepNames[step];
    const more = decisionDone ? `${t("web/since-decision-done")}.` : reason && quoted(reason);
    return name ? sentences(`${t(name)}.`, more) : [];
  });
  return said.length > 0 && <p class="since-said">{said.join(" ")}</p>;
}
