// One item of the notebook: its title, what prepared it, its notes, its outcomes, and the five ways to add one.
import { lastSentenceIn } from "../editor/typing";
import type { DecisionViewJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { isFromCopy } from "../offline/copy";
import { plainOf } from "../record/runs";
import { isRoundOn } from "../meeting/forms";
import { Button } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { named } from "../parts/people";
import { Settle } from "../parts/settle";
import { asks, titleOf } from "../parts/summary";
import { Chip } from "../sheets/chips";
import { type Key, label, t, withWords } from "../words";
import { advanceTo, postpone, setProposer, turnTo } from "./agenda";
import { isMarked } from "./attendance";
import { Beforehand, writtenBeforehand } from "./beforehand";
import { type Book, isPast } from "./book";
import { ItemMarks } from "./closed";
import type { DrawerState } from "./drawer";
import { LastTime } from "./lasttime";
import { isShownAs } from "../record/names";
import { Notes } from "./notes";
import { Outcomes } from "./outcomes";
import { decisionsOf, hasOutcome, hasRecord, isUnderWay, openVoteOf, tasksOn, votesInFull } from "./phase";
import { Sources } from "./sources";
import { type OutcomeName, opens, posing, suggest } from "./tool";

export const loadVotes = () => withWords(import("./decisions"), "charter", "choosing");

const maxProposers = 2; // chips that fit beside the question on a phone

interface Of {
  book: Book;
  item: ItemViewJson;
}

interface Props extends Of {
  number: number;
  // The note-taker works on this item. It need not be the current one, which the members' phones show.
  isActive: boolean;
  activate: () => void;
  details: DrawerState;
}

export function Item({ book, item, number, isActive, activate, details }: Props) {
  const isCurrent = item.id === book.view.currentItem;
  const isShownInFull = (d: DecisionViewJson) => d.id !== posing.value && (!book.closed || isUnderWay(d));
  const votes = isActive && !isFromCopy(book.view) ? votesInFull(item).filter(isShownInFull) : [];
  const use = (moves: boolean) => {
    activate();
    if (moves) advanceTo(book, item);
  };
  const turn = () => {
    activate();
    turnTo(book, item);
  };

  return (
    <article
      class={`topic ${isActive ? "console-stage" : ""} ${hasRecord(book, item) ? "is-done" : ""}`}
      aria-labelledby={`title-${item.id}`}
      aria-current={isCurrent ? "step" : undefined}
    >
      <header>
        <button
          type="button"
          class="topic-dot"
          aria-label={t("web/room-next-item", { title: titleOf(item) })}
          onClick={turn}
        >
          {hasRecord(book, item) && !isCurrent ? <span class="i-check" /> : <span data-number={number} />}
        </button>
        <h2 id={`title-${item.id}`}>{titleOf(item)}</h2>
        <Facts book={book} item={item} isActive={isActive} />
      </header>
      <Sources book={book} item={item} isActive={isActive && !book.closed} />
      <LastTime book={book} item={item} />
      {isActive && <Beforehand here={book} item={item} />}
      <Notes book={book} item={item} isActive={isActive} use={use} />
      {book.closed && <ItemMarks book={book} item={item.id ?? ""} />}
      <Outcomes book={book} item={item} except={[...votes.map((d) => d.id), posing.value]} activate={activate} />
      <Settle by={String(votes.some(isUnderWay))}>
        {votes.length > 0 && (
          <Loaded file={loadVotes}>
            {(m) => <m.Decisions here={book} item={item} votes={votes} details={details} />}
          </Loaded>
        )}
        {(isActive || !book.closed) && <Endings book={book} item={item} isActive={isActive} use={use} turn={turn} />}
      </Settle>
    </article>
  );
}

// Facts asks the active item for its proposer, and offers the first people whom its notes name.
function Facts({ book, item, isActive }: Of & { isActive: boolean }) {
  const written = isActive ? 0 : writtenBeforehand(item).length;
  const facts = [
    label("item_purpose", item.purpose),
    item.proposedBy && t("web/proposed-by", { who: named(book.all, item.proposedBy) }),
    written > 0 && t("web/console-written-n", { n: written }),
  ].filter(Boolean);
  if (item.proposedBy || !isActive || !item.title) return <p class="small">{facts.join(" · ")}</p>;

  const mentioned = (book.notes.get(item.id ?? "") ?? [])
    .flatMap((paragraph) => paragraph.runs ?? [])
    .flatMap(({ name: { participants = [] } = {} }) => (participants.length === 1 ? participants : []));
  const offered = [...new Set(mentioned)].filter((who) => !book.all.get(who)?.forgotten).slice(0, maxProposers);

  return (
    <div class="pills proposers">
      <span class="small">{[...facts, t("web/item-proposer")].join(" · ")}</span>
      {offered.map((who) => (
        <Chip key={who} on={false} press={() => setProposer(book, item, who)}>
          {named(book.all, who)}
        </Chip>
      ))}
      <Button look="small" onClick={opens("proposer", { item: item.id })}>
        {t(offered.length > 0 ? "web/item-proposer-others" : "web/item-proposer-choose")}
      </Button>
    </div>
  );
}

// suggestedWording returns the last sentence of the notes, unless it is a decision or a task already.
function suggestedWording({ book, item }: Of): string {
  const runs = lastSentenceIn(book, item.id ?? "");
  const sentence = plainOf(runs);
  const recorded = [...decisionsOf(item).map(asks), ...tasksOn(book.view).map((task) => task.text)];
  return recorded.some((text) => isShownAs(sentence, text)) ? "" : suggest(runs);
}

function Endings({
  book,
  item,
  isActive,
  use,
  turn,
}: Of & { isActive: boolean; use: (moves: boolean) => void; turn: () => void }) {
  const isVoting = openVoteOf(item) !== undefined;
  const isNextStep =
    isMarked(book) && !hasOutcome(book.view, item) && !decisionsOf(item).some(isUnderWay) && !isRoundOn(book);

  const ask = (name: OutcomeName) => () => {
    use(true);
    opens(name, { item: item.id, wording: suggestedWording({ book, item }) })();
  };
  const vote = () => {
    turn();
    opens("vote", { item: item.id })();
  };
  const ending = (key: Key, run: () => void, isMain = false) => (
    <Button look={!isActive ? "small" : isMain ? "main" : "plain"} onClick={run}>
      {t(key)}
    </Button>
  );

  return (
    <div class={isVoting ? "endings is-voting" : "endings"}>
      {!isVoting && (
        <>
          {ending("web/agree", ask("agreement"), isNextStep && !book.closed)}
          {!isPast(book) && ending("web/decide-new", vote)}
          {ending("web/elsewhere-title", ask("elsewhere"))}
          {!item.postponed && ending("web/later", () => postpone(book, item))}
        </>
      )}
      {ending("web/duty", ask("task"))}
    </div>
  );
}
