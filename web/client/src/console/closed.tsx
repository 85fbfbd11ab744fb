// What the notebook has only between the close of its meeting and the approval of the minutes.
import { useState } from "preact/hooks";
import type { LateChangeJson } from "../gen/tavolo/api/v1/latechange_pb";
import { aboutWords } from "../parts/about";
import { Button } from "../parts/form";
import { outcomeWords } from "../parts/outcomewords";
import { named } from "../parts/people";
import { address } from "../route";
import { lateSentence } from "../since/changes";
import { day, quoted, t } from "../words";
import type { Book } from "./book";
import { decisionsOf, itemsOf, tasksOn } from "./phase";
import "./closed.css";

export function ToMinutes({ book: { workspace, session } }: { book: Book }) {
  return (
    <a class="btn btn-primary to-minutes" href={`${address.session(workspace, session)}/minutes`}>
      {t("web/late-to-minutes")}
    </a>
  );
}

export const DraftState = () => (
  <p>
    <span class="draft-state i-pen">{t("web/late-draft")}</span>
  </p>
);

const isAddition = ({ kind = "LATE_CHANGE_KIND_UNSPECIFIED" }: LateChangeJson): boolean =>
  kind.endsWith("_ADDED") || kind.endsWith("_REPLACED");

function byAndWhen({ all }: Book, change: LateChangeJson): string {
  if (!change.by) return lateSentence(change);
  const facts = { who: named(all, change.by), day: day(change.at ?? "") };
  return t(isAddition(change) ? "web/late-added-by" : "web/late-corrected-by", facts);
}

// Mark names the last of some changes, and offers what an outcome was before each of them.
function Mark({ book, changes, says }: { book: Book; changes: LateChangeJson[]; says?: string }) {
  const [isOpen, setOpen] = useState(false);
  const last = changes.at(-1);
  const earlier = changes.flatMap(({ before }) => before ?? []).reverse();
  if (!last) return null;

  return (
    <div class="late-mark">
      {says ?? byAndWhen(book, last)}{" "}
      {earlier.length > 0 && (
        <Button look="small" expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {t("web/late-as-before")}
        </Button>
      )}
      {isOpen &&
        earlier.map((before, i) => (
          <p key={String(i)}>
            {quoted(before.wording || t("web/text-gone"))} {outcomeWords(before).whose} {aboutWords(before.matter)}
          </p>
        ))}
    </div>
  );
}

const changesIn = ({ view }: Book, matches: (change: LateChangeJson) => boolean) =>
  (view.lateChanges ?? []).filter(matches);

export const RowMark = ({ book, decision, task }: { book: Book; decision?: string; task?: number }) => (
  <Mark
    book={book}
    changes={changesIn(book, (c) => (c.decision ? c.decision === decision : !!task && c.task === task))}
  />
);

function hasRow({ view }: Book, { decision, task }: LateChangeJson): boolean {
  if (decision) return (view.items ?? []).flatMap(decisionsOf).some(({ id }) => id === decision);
  return tasksOn(view).some(({ number }) => task && number === task);
}

// ItemMarks has the changes of an item that have no row. Without an item, it has those that belong to none on the agenda.
export function ItemMarks({ book, item }: { book: Book; item?: string }) {
  const isHere = (c: LateChangeJson) => (item ? c.item === item : !itemsOf(book).some(({ id }) => id === c.item));
  const changes = changesIn(book, (c) => isHere(c) && !hasRow(book, c) && c.kind !== "LATE_CHANGE_KIND_ATTENDANCE");
  const isInPlace = (c: LateChangeJson) => Boolean(item) && !c.decision && !c.task;
  const gone = changes.filter((c) => !isInPlace(c) && (!c.decision || c.kind?.endsWith("_TAKEN_BACK")));

  return (
    <>
      <Mark book={book} changes={changes.filter(isInPlace)} />
      {gone.map((c) => (
        <Mark
          key={`${c.kind} ${c.at}`}
          book={book}
          changes={[c]}
          says={[!item && c.itemTitle && quoted(c.itemTitle), lateSentence(c)].filter(Boolean).join(" ")}
        />
      ))}
    </>
  );
}

export function AttendanceMarks({ book }: { book: Book }) {
  const { attendanceCorrections: corrections = [] } = book.view;
  const ofGuestsAndApologies = changesIn(
    book,
    (c) => c.kind === "LATE_CHANGE_KIND_ATTENDANCE" && !corrections.some(({ at }) => at === c.at),
  );

  return (
    <div>
      <Mark book={book} changes={ofGuestsAndApologies} />
      {corrections.map(({ participant, present, onlyOutcomes, by, at = "", reason }) => (
        <p key={`${participant} ${at}`} class="late-mark">
          {t(onlyOutcomes ? "web/late-for-which" : present ? "web/late-was-there" : "web/late-was-away", {
            name: named(book.all, participant),
            by: by ? named(book.all, by) : t("web/late-facilitator"),
            day: day(at),
          })}
          {reason && ` ${quoted(reason)}`}
        </p>
      ))}
    </div>
  );
}
