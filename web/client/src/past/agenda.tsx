// The items of a past meeting, as the notebook shows them, below the decisions that the document suggests.
import { useState } from "preact/hooks";
import { NewItem } from "../console/newitem";
import { Row } from "../console/row";
import { announce } from "../parts/announce";
import { Button, Refused, useSending } from "../parts/form";
import { Many } from "../parts/many";
import { Settle } from "../parts/settle";
import { Fold } from "../preparing/fold";
import { own } from "../typed";
import { type Key, t } from "../words";
import { DecisionRow, Sequel, otherOutcomes } from "./decision";
import type { Draft } from "./draft";
import { type Answer, Guess } from "./guess";
import { kindAnswers } from "./kind";
import { type Decided, type How, type Point, type Unused, decided, notesOf, point, withPoint } from "./meeting";
import { withApprovalAnswer } from "./lastminutes";
import { lastSentence } from "./lastsentence";
import { itemAt, piecesOf, withApproval, withTextAsNotes, withoutOffer } from "./sentence";
import { takeDecision } from "./take";
import { contains } from "./wording";

export function Agenda({ draft }: { draft: Draft }) {
  const { m, put } = draft;
  const [active, activate] = useState("");
  const add = (title: string) => {
    const item = point(title);
    put({ ...m, points: [...m.points, item] });
    activate(item.id);
    requestAnimationFrame(() => document.getElementById(`past-notes-${item.id}`)?.focus());
  };

  return (
    <>
      <Offers draft={draft} />
      {m.text && m.points.length > 0 && <FromDocument draft={draft} />}
      {m.points.map((item, i) => (
        <Item
          key={item.id}
          draft={draft}
          item={item}
          number={i + 1}
          isActive={item.id === active}
          activate={() => activate(item.id)}
        />
      ))}
      <NewItem add={add} />
    </>
  );
}

function Offers({ draft }: { draft: Draft }) {
  const offers = draft.m.unused.filter((u) => u.as === "decision").sort((a, b) => a.line - b.line);
  if (offers.length === 0) return null;

  const weak = offers.filter((u) => u.quiet);
  const list = (all: Unused[]) => (
    <Many all={all} first={6} of="texts">
      {(some) => some.map((u) => <Suggestion key={keyOf(u)} draft={draft} suggestion={u} />)}
    </Many>
  );

  return (
    <section aria-labelledby="past-likely">
      <h2 id="past-likely" tabIndex={-1}>
        {t("web/past-likely")}
      </h2>
      <p class="hint">{t("web/past-likely-what")}</p>
      <Settle by={offers.length}>
        {list(offers.filter((u) => !u.quiet))}
        {weak.length > 0 && (
          <Fold id="past-weak" label={t("web/past-weak", { n: weak.length })}>
            {() => list(weak)}
          </Fold>
        )}
      </Settle>
    </section>
  );
}

const keyOf = (passage: Unused): string => `${passage.line} ${textOf(passage)}`;

// textOf shows the totals of a vote as a list, because they mostly come from lines or cells of their own.
const textOf = (passage: Unused): string =>
  piecesOf(passage)
    .map(({ words, onlyVotes }, i, all) => (onlyVotes && i + 1 < all.length && /\w$/.test(words) ? `${words};` : words))
    .join(" ");

function Suggestion({ draft, suggestion }: { draft: Draft; suggestion: Unused }) {
  const sending = useSending();
  const words = textOf(suggestion);
  const title = suggestion.item?.words ?? itemAt(draft.m, suggestion.line)?.title ?? "";
  const take = (answer: Partial<Decided>) => void sending.send(() => takeDecision(draft, suggestion, answer));
  const dismiss: Answer = [t("web/past-dismiss"), () => draft.put(withoutOffer(draft.m, suggestion))];
  const answers = withApprovalAnswer(
    { answers: kindAnswers(take), others: [...otherOutcomes(take), dismiss] },
    title + words,
    () => draft.put(withApproval(draft.m, suggestion)),
  );

  return (
    <Guess about={words} next="past-likely" {...answers}>
      <p aria-busy={sending.busy}>
        {title && !contains(words, title) && <b>{own(title)}: </b>}
        <q>{own(words)}</q> {suggestion.learnt && t("web/past-like-earlier")}
      </p>
      <Sequel m={draft.m} after={suggestion.pieces?.at(-1) ?? suggestion} />
      {sending.refused && <Refused sending={sending} />}
    </Guess>
  );
}

function FromDocument({ draft: { m, put } }: { draft: Draft }) {
  const essential = m.points.filter((p) => p.line === 0 || p.decisions.length > 0 || p.notes);
  const hasNotes = m.points.some((p) => p.line > 0 && p.notes);
  const copy = () => {
    put(withTextAsNotes(m));
    announce({ key: "web/past-notes-copied" });
  };

  return (
    <div>
      <p class="past-acts">
        <Button look="small" onClick={copy}>
          {t("web/past-notes-copy")}
        </Button>
        {essential.length + 1 < m.points.length && (
          <Button look="small" onClick={() => put({ ...m, points: essential })}>
            {t("web/past-dismiss-items")}
          </Button>
        )}
      </p>
      {hasNotes && <p class="hint">{t("web/past-notes-what")}</p>}
    </div>
  );
}

interface ItemProps {
  draft: Draft;
  item: Point;
  number: number;
  isActive: boolean;
  activate: () => void;
}

function Item({ draft, item, number, isActive, activate }: ItemProps) {
  const { m, put, open } = draft;
  const title = own(item.title) || t("web/past-point", { n: number });
  const proposer = m.people.find(({ id }) => id === item.proposedBy);
  const hasOutcome = item.decisions.length > 0 || item.postponed;
  const postpone = (postponed: boolean) => () => put(withPoint(m, { ...item, postponed }));

  const decide = (how: How) => () => {
    const sentence = lastSentence(item.notes);
    const words = item.decisions.some((d) => d.words === sentence) ? "" : sentence;
    open({
      name: "decision",
      item: item.id,
      decision: { ...decided(words), how, outcome: how === "counted" ? "" : "adopted" },
    });
  };
  const ending = (key: Key, run: () => void) => (
    <Button look={isActive ? "plain" : "small"} onClick={run}>
      {t(key)}
    </Button>
  );

  return (
    <article
      class={`topic ${isActive ? "console-stage" : ""} ${hasOutcome ? "is-done" : ""}`}
      aria-labelledby={`title-${item.id}`}
    >
      <header>
        <span class="topic-dot" aria-hidden="true">
          <span data-number={number} />
        </span>
        <h2 id={`title-${item.id}`} tabIndex={-1}>
          {title}
        </h2>
        <Button
          look="small"
          name={t("web/row-change", { what: t("web/past-point", { n: number }) })}
          onClick={() => open({ name: "item", item: item.id })}
        >
          {t("web/sheet-change")}
        </Button>
      </header>
      <div class="pills proposers">
        <Button look="small" onClick={() => open({ name: "proposer", item: item.id })}>
          {proposer ? t("web/proposed-by", { who: own(proposer.name) }) : t("web/item-proposer")}
        </Button>
      </div>
      <div class="past-notes">
        <div aria-hidden="true">{`${notesOf(item)} `}</div>
        <textarea
          id={`past-notes-${item.id}`}
          rows={1}
          value={notesOf(item)}
          aria-label={t("web/notes-of", { title })}
          placeholder={t("web/notes-empty")}
          onClick={activate}
          onKeyUp={activate}
          onInput={({ currentTarget }) => put(withPoint(m, { ...item, notes: currentTarget.value, approval: "" }))}
        />
      </div>
      {hasOutcome && (
        <ul class="topic-outcomes">
          {item.decisions.map((d) => (
            <DecisionRow key={d.id} draft={draft} item={item} d={d} />
          ))}
          {item.postponed && (
            <Row kind={<span class="row-kind i-calendar">{t("web/later")}</span>} title={t("web/later-what")}>
              <Button look="small" onClick={postpone(false)}>
                {t("web/later-undo")}
              </Button>
            </Row>
          )}
        </ul>
      )}
      <div class="endings">
        {ending("web/agree", decide("agreed"))}
        {ending("web/voted", decide("counted"))}
        {ending("web/member", decide("member"))}
        {ending("web/elsewhere-title", decide("elsewhere"))}
        {!item.postponed && ending("web/later", postpone(true))}
      </div>
    </article>
  );
}
