// What came of an item: one row for each show of thumbs, for each decision, for a postponement, and for each task.
import { useContext } from "preact/hooks";
import type { DecisionViewJson, ItemViewJson, TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import { isFromCopy } from "../offline/copy";
import { aboutWords } from "../parts/about";
import { Phase, RoleName, StateName } from "../parts/badges";
import { Button } from "../parts/form";
import { isAdopted } from "../parts/outcomelabel";
import { wordsInGroup } from "../parts/outcomenames";
import { named } from "../parts/people";
import { tallyWords } from "../parts/result";
import { A } from "../parts/screen";
import { asks, isOutcome } from "../parts/summary";
import { peopleOf } from "../parts/task";
import { hasOwnAnswer } from "../record/answer";
import { nearDay } from "../record/weekday";
import { address } from "../route";
import { taskKey } from "../record/openpoints";
import { handsOf, lacksNames, totalsOf } from "../record/showofhands";
import { own } from "../typed";
import { list, quoted, t } from "../words";
import { postpone } from "./agenda";
import type { Book } from "./book";
import { RowMark } from "./closed";
import { allowedFor } from "./correctable";
import { OfferMiscount } from "./miscount";
import { decisionsOf, isUnderWay, isVote, tasksOn } from "./phase";
import { UsersRoles } from "./roles";
import { Row } from "./row";
import { opens } from "./tool";

interface Of {
  book: Book;
  item: ItemViewJson;
}

export function Outcomes({ book, item, except, activate }: Of & { except: unknown[]; activate: () => void }) {
  const decisions = decisionsOf(item).filter((d) => !except.includes(d.id));
  const tasks = tasksOn(book.view).filter((task) => task.item === item.id);
  const thumbs = (book.view.forms ?? []).filter((form) => form.kind === "thumbs" && form.item === item.id);
  if (decisions.length + tasks.length + thumbs.length === 0 && !item.postponed && !item.miscounts) return null;

  return (
    <ul class="topic-outcomes">
      {thumbs.map(({ at, up = 0, between = 0, down = 0 }) => (
        <Row
          key={at}
          kind={<span class="row-kind i-ask">{t("web/row-thumbs")}</span>}
          title={t("web/row-thumbs-count", { up, between, down })}
          detail={t("web/row-thumbs-what")}
        />
      ))}
      {Boolean(item.miscounts) && (
        <Row kind={<span class="row-kind">{t("outcome/struck")}</span>} title={t("web/miscount-row")} />
      )}
      {decisions.map((d) => (
        <DecisionRow key={d.id} book={book} item={item} d={d} activate={activate} />
      ))}
      {item.postponed && (
        <Row kind={<span class="row-kind i-calendar">{t("web/later")}</span>} title={t("web/later-what")}>
          <Button look="small" onClick={() => postpone(book, item, true)}>
            {t("web/later-undo")}
          </Button>
        </Row>
      )}
      {tasks.map((task) => (
        <TaskRow key={taskKey(task)} book={book} task={task} />
      ))}
    </ul>
  );
}

// countedTwice returns a person whom a show of hands still counts under two ids, although these were merged.
function countedTwice({ mergedInto }: Book, d: DecisionViewJson): string | undefined {
  const voters = handsOf(d) ? (d.correctable?.people ?? []) : [];
  const people = voters.map((id) => mergedInto.get(id) || id);
  return people.find((person, i) => people.indexOf(person) < i);
}

// A row shows no role, because a green mark would reward one of the sheet's answers.
function DecisionRow({ book, item, d, activate }: Of & { d: DecisionViewJson; activate: () => void }) {
  const { whose, course, reason, result } = wordsInGroup(d, book.all);
  const page = address.decision(book.workspace, d.id ?? "");
  const what = asks(d);

  const allowed = allowedFor(book, d);
  const keepsWording = book.closed && isVote(d) && !allowed.change && !d.fromPastMinutes;
  const twice = countedTwice(book, d);
  const lines = [
    reason && quoted(reason),
    result,
    keepsWording ? t("web/row-vote-stays") : "",
    twice ? t("web/row-counted-twice", { who: named(book.all, twice) }) : "",
  ];
  const sheet = d.summary?.way === "elsewhere" ? "elsewhere" : "agreement";
  const votes = lacksNames(d) && !totalsOf(d) ? t("web/row-without-totals") : tallyWords(d);
  const how = d.summary?.way === "agreement" ? t("web/row-agreed") : votes;
  const facts = (
    <>
      {[whose, how, course, aboutWords(d.summary?.matter)].filter(Boolean).join(" ")} {!d.sequence && <NotSaved />}
      {book.closed && <RowMark book={book} decision={d.id ?? ""} />}
    </>
  );

  return (
    <Row
      kind={isOutcome(d) ? <StateName d={d} /> : <Phase phase={d.phase} />}
      title={d.sequence ? <A href={page}>{own(what)}</A> : own(what)}
      lines={lines.filter(Boolean)}
      detail={facts}
    >
      <RequestActs d={d} />
      {twice && allowed.people && allowed.result && (
        <Button look="small" onClick={opens("presence", { changes: twice })}>
          {t("web/row-count-once")}
        </Button>
      )}
      {allowed.change && (
        <Button
          look="small"
          name={t("web/row-change", { what })}
          onClick={opens(sheet, { item: item.id, changes: d.id })}
        >
          {t("web/sheet-change")}
        </Button>
      )}
      {allowed.replacement && (
        <Button
          look="small"
          name={t("web/row-replace-what", { what })}
          onClick={opens(sheet, { item: item.id, inPlaceOf: d.id })}
        >
          {t("web/row-replace")}
        </Button>
      )}
      {d.fromPastMinutes && runs(book.workspace, book.initiative) && (
        <a class="act" href={`${page}/correct`} aria-label={t("web/row-correct-what", { what })}>
          {t("web/row-correct")}
        </a>
      )}
      <OfferMiscount here={book} d={d} />
      {!allowed.change && isOutcome(d) && (
        <a class="act" href={page} aria-label={t("web/row-open-what", { what })}>
          {t("web/row-open")}
        </a>
      )}
      {isUnderWay(d) && !isFromCopy(book.view) && (
        <Button look="small" onClick={activate}>
          {t("web/row-show-vote")}
        </Button>
      )}
    </Row>
  );
}

// RequestActs lead to the next step of a request.
export function RequestActs({ d }: { d: DecisionViewJson }) {
  if (!d.summary?.request || !isAdopted(d.summary) || hasOwnAnswer(d)) return null;

  const about = { item: d.item, changes: d.id };
  const what = asks(d);
  return (
    <>
      {(d.summary.label === "unsent" || d.summary.request.sendAgain) && (
        <Button look="small" name={t("web/request-send", { what })} onClick={opens("send", about)}>
          {t("web/row-send")}
        </Button>
      )}
      {isVote(d) && (
        <Button look="small" name={t("web/row-answer-what", { what })} onClick={opens("answer", about)}>
          {t("web/spot-title")}
        </Button>
      )}
    </>
  );
}

const NotSaved = () => <span class="state on">{t("web/row-not-saved")}</span>;

export function UsersRole({ decision = "" }: { decision: string | undefined }) {
  const role = useContext(UsersRoles).get(decision);
  if (!role) return null;
  return (
    <>
      {t("web/console-users-role")} <RoleName role={role} />
    </>
  );
}

function assignment(book: Book, task: TaskViewJson): string {
  const who = list(peopleOf(task).map((id) => named(book.all, id))) || t("web/duty-free");
  return task.due ? t("web/duty-by", { who, day: nearDay(task.due) }) : who;
}

function TaskRow({ book, task }: { book: Book; task: TaskViewJson }) {
  const kind = <span class="row-kind i-done">{t("web/duty")}</span>;
  if (task.erased) return <Row kind={kind} title={t("web/wording-erased")} />;

  const text = task.text || t("web/text-gone");
  const outcome = book.view.items?.flatMap(decisionsOf).find((d) => d.id === task.decision);
  const facts = (
    <>
      {assignment(book, task)}. {outcome && asks(outcome) !== text && t("web/row-task-for", { what: asks(outcome) })}{" "}
      {!task.number && <NotSaved />}
      {book.closed && <RowMark book={book} task={task.number ?? 0} />}
    </>
  );

  return (
    <Row kind={kind} title={own(text)} detail={facts}>
      <Button
        look="small"
        name={t("web/row-change", { what: text })}
        onClick={opens("task", { item: task.item, changes: taskKey(task) })}
      >
        {t("web/sheet-change")}
      </Button>
    </Row>
  );
}
