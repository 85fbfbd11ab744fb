// What was said on an item in the meeting that postponed it, as its minutes show it.
import { ask, useAsked } from "../api";
import type { NoteParagraphJson } from "../gen/tavolo/api/v1/notes_pb";
import type { ItemViewJson, SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import { eveningsAround, isFromCopy, keptMeetingOf } from "../offline/copy";
import { entriesAfter, notesWith, viewWith } from "../offline/entries";
import { withGaps } from "../marks/titles";
import { markNames } from "../record/recognise";
import { withheldRanges } from "../record/withheld";
import { shownNotes } from "../meeting/wallnotes";
import { address } from "../route";
import { day, t } from "../words";
import type { Book } from "./book";
import { writtenOf } from "../record/paragraphs";

interface Of {
  book: Book;
  item: ItemViewJson;
}

// postponedOnDevice finds the postponement in a meeting that Tavolo may not have yet.
function postponedOnDevice({ book: { workspace, session, view, all }, item }: Of): SessionSummaryJson | undefined {
  const openedAt = ({ openedAt = "" }: SessionSummaryJson = {}) => Date.parse(openedAt);
  const last = eveningsAround(workspace, session)
    .filter((evening) => openedAt(evening.view.session) < openedAt(view.session))
    .map((evening) => viewWith(evening.view, entriesAfter(evening.id), all))
    .sort((a, b) => openedAt(a.session) - openedAt(b.session))
    .findLast(({ items = [] }) => items.some(({ id }) => id === item.id));
  return last?.items?.find(({ id }) => id === item.id)?.postponed ? last.session : undefined;
}

// saidOnDevice shows less than the minutes, because the copy has no consents: no name, and no grey paragraph.
function saidOnDevice({ book, item }: Of, session: string): NoteParagraphJson[] {
  const { notebook, grey = [] } = keptMeetingOf(book.workspace, session) ?? {};
  const entries = entriesAfter(session, notebook?.sequence);
  const paragraphs = notesWith(notebook?.paragraphs ?? [], entries).get(item.id ?? "") ?? [];
  const keptOut = withheldRanges(paragraphs.map(writtenOf), []);

  return paragraphs
    .filter(({ id = "" }, n) => !grey.includes(id) && !keptOut[n]?.length)
    .map(writtenOf)
    .map(({ runs, layout }) => ({
      layout,
      parts: withGaps(markNames(runs, book.findNames), book.findNames).map(({ name, text = "", bold = false }) =>
        name ? { gap: "NOTE_GAP_NAME" } : { text, bold },
      ),
    }));
}

export function LastTime(of: Of) {
  const meeting = of.item.postponedIn ?? (isFromCopy(of.book.view) ? postponedOnDevice(of) : undefined);
  return meeting ? <Said {...of} meeting={meeting} /> : null;
}

function Said({ meeting: { id: session = "", openedAt = "" }, ...of }: Of & { meeting: SessionSummaryJson }) {
  const { workspace, view } = of.book;
  const { data, problem } = useAsked(`notes ${session} ${isFromCopy(view)}`, (signal) =>
    ask("SessionService/GetNotes", { workspace, session, forMinutes: true }, signal),
  );
  const said = problem ? saidOnDevice(of, session) : (data?.paragraphs ?? []).filter((p) => p.item === of.item.id);

  return (
    <div class="heard last-time">
      <p>
        <a href={`${address.session(workspace, session)}/minutes`}>{t("web/last-time", { day: day(openedAt) })}</a>
      </p>
      {shownNotes(said)}
    </div>
  );
}
