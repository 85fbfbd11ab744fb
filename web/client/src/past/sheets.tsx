// Opens the sheets of src/sheets for a past meeting, and writes their answers into the draft.
import { useState } from "preact/hooks";
import { finderOfNames } from "../record/names";
import { type FieldText, NamesLine } from "../marks/fields";
import { markNames } from "../record/recognise";
import { withSurnames } from "../marks/surnames";
import { Field, Form, Select } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { AgreementSheet } from "../sheets/agreement";
import { Chip } from "../sheets/chips";
import { Dialog } from "../sheets/dialog";
import { ElsewhereSheet } from "../sheets/elsewhere";
import { MemberRequestSheet } from "../sheets/member";
import { TakeBack, discardWording } from "../sheets/outcome";
import { OutsidersRead } from "../sheets/outsiders";
import { VoteSheet } from "../sheets/vote";
import { own } from "../typed";
import { type Key, t, withWords } from "../words";
import { AttendanceChips, Chips, unlisted } from "./attendance";
import { outcomes } from "./decision";
import { isUnclear } from "./kind";
import type { Draft, Sheet } from "./draft";
import {
  type Decided,
  type How,
  type Person,
  type Point,
  decisionsOf,
  hasSay,
  isVisitor,
  maxTitle,
  maxWords,
  presentIn,
  unnamedIn,
  votersOf,
  withDecided,
  withPerson,
  withPoint,
} from "./meeting";
import { PeopleSheet } from "./people";
import { withDecisionIn, withoutDecision, withoutItem } from "./sentence";
import { howOf } from "./terms";

const usualRule = () => withWords(import("../group/rule"), "group");

export function OpenSheet({
  draft,
  sheet,
  refresh,
}: {
  draft: Draft;
  sheet: Sheet;
  refresh: (sequence: string) => void;
}) {
  const item = "item" in sheet ? draft.m.points.find(({ id }) => id === sheet.item) : undefined;
  if (sheet.name === "people") return <PeopleSheet draft={draft} />;
  if (sheet.name === "rule") return <RuleSheet draft={draft} refresh={refresh} />;
  if (!item) return null;
  if (sheet.name === "proposer") return <ProposerSheet draft={draft} item={item} />;
  return sheet.name === "decision" ? (
    <DecisionSheet draft={draft} item={item} first={sheet.decision} />
  ) : (
    <ItemSheet draft={draft} item={item} />
  );
}

function RuleSheet({
  draft: { workspace, view, open },
  refresh,
}: {
  draft: Draft;
  refresh: (sequence: string) => void;
}) {
  const close = () => open(undefined);
  return (
    <Dialog title={t("web/past-usual")} close={close}>
      <p class="hint">{t("web/past-usual-what")}</p>
      <Loaded file={usualRule}>
        {({ RuleForm }) => (
          <RuleForm
            group={{ workspace, initiative: view.initiative?.id ?? "", view }}
            isPast
            action={t("web/save")}
            done={({ sequence = "0" }) => {
              refresh(sequence);
              close();
            }}
          />
        )}
      </Loaded>
    </Dialog>
  );
}

function ItemSheet({ draft: { m, put, open }, item }: { draft: Draft; item: Point }) {
  const [title, setTitle] = useState(item.title);
  const close = () => open(undefined);
  const finish = async (now: typeof m) => {
    put(now);
    close();
  };

  return (
    <Dialog title={t("web/past-point", { n: m.points.indexOf(item) + 1 })} close={close} focus="past-item-title">
      <Form action={t("web/save")} send={() => finish(withPoint(m, { ...item, title: title.trim() }))}>
        <Field id="past-item-title" label={t("web/past-title")} value={title} set={setTitle} max={maxTitle} />
      </Form>
      <TakeBack run={() => void finish(withoutItem(m, item))} />
    </Dialog>
  );
}

function ProposerSheet({ draft, item }: { draft: Draft; item: Point }) {
  const { m, put, open } = draft;
  const members = [...m.people.filter((p) => !isVisitor(m, p)), ...unlisted(draft).map((p) => ({ ...p, away: true }))];
  const isProposer = (p: Person) => p.id === item.proposedBy;
  const choose = (p: Person) => {
    put(withPoint(withPerson(m, p), { ...item, proposedBy: isProposer(p) ? "" : p.id }));
    open(undefined);
  };

  return (
    <Dialog title={t("web/item-proposer")} close={() => open(undefined)}>
      <Chips draft={draft} people={members} isOn={isProposer} press={choose} />
    </Dialog>
  );
}

const ways: [How, Key][] = [
  ["agreed", "web/agree"],
  ["counted", "web/voted"],
  ["member", "web/member"],
  ["elsewhere", "web/elsewhere-title"],
];

interface DecisionProps {
  draft: Draft;
  item: Point;
  first: Decided;
}

function DecisionSheet(props: DecisionProps) {
  // A minutes file carries no marks, so there are none to correct.
  const findNames = finderOfNames(props.draft.m.people.map((p) => p.name));
  const line = ({ text, isPublished }: FieldText) =>
    isPublished && (
      <OutsidersRead
        runs={withSurnames(markNames([{ text: text.trim() }], findNames))}
        findNames={findNames}
        groupIsPublic={!!props.draft.view.public}
      />
    );
  return (
    <NamesLine.Provider value={line}>
      <SheetOfWay {...props} />
    </NamesLine.Provider>
  );
}

function SheetOfWay({ draft, item, first }: DecisionProps) {
  const { m, terms, put, open } = draft;
  const [d, setDecided] = useState(first);
  const [itemId, setItemId] = useState(item.id);
  const [asksAttendance] = useState(() => presentIn(m).length + unnamedIn(m) === 0);
  const change = (changed: Partial<Decided>) => setDecided((before) => ({ ...before, ...changed }));
  const isNew = !decisionsOf(m).some(({ id }) => id === d.id);
  // The button that opens a new outcome has chosen its way. Whoever left that way needs a way back.
  const offersWays = !isNew || d.how !== first.how;
  const how = howOf(d, terms);
  const way = how === "agreed" || how === "elsewhere" || how === "member" ? how : "counted";
  // The same id in all sheets keeps the typed wording when a person changes between them.
  const id = `decided-${isNew ? item.id : d.id}`;

  const save = (answers: Partial<Decided>) => {
    const line = isUnclear(d) && !(answers.outcome ?? d.outcome) ? d.line : 0;
    const now = { ...d, ...answers, line };
    const saved = isNew ? withPoint(m, { ...item, decisions: [...item.decisions, now] }) : withDecided(m, now);
    put(itemId === item.id ? saved : withDecisionIn(saved, now, itemId));
    open(undefined);
  };
  const takeBack = () => {
    discardWording(id);
    put(withoutDecision(m, d));
    open(undefined);
  };
  const common = {
    id,
    maxWording: maxWords,
    close: () => open(undefined),
    takeBack: isNew ? undefined : takeBack,
    children: (
      <>
        {offersWays && (
          <fieldset class="ask">
            <legend>{t("web/past-how")}</legend>
            <div class="pills">
              {ways.map(([one, says]) => (
                <Chip key={one} on={one === way} press={() => one !== way && change({ how: one })}>
                  {t(says)}
                </Chip>
              ))}
            </div>
          </fieldset>
        )}
        {asksAttendance && (
          <fieldset class="ask" id="sheet-present" tabIndex={-1}>
            <legend>{t("web/past-missing-people")}</legend>
            <AttendanceChips draft={draft} />
          </fieldset>
        )}
      </>
    ),
    more: (
      <>
        {way === "counted" && <OutcomeField d={d} change={change} />}
        <details class="fold">
          <summary>{t("web/past-more")}</summary>
          {way !== "member" && <OwnSay draft={draft} d={d} change={change} />}
          {way === "agreed" && <OutcomeField d={{ ...d, outcome: d.outcome || "adopted" }} change={change} />}
          <Afterwards d={d} change={change} />
          {m.points.length > 1 && (
            <Select
              id="past-in-item"
              label={t("web/past-in-item")}
              value={itemId}
              set={setItemId}
              options={m.points.map((p, i) => ({ value: p.id, label: `${i + 1}. ${p.title}` }))}
            />
          )}
        </details>
      </>
    ),
  };
  const start = { wording: d.words, kind: d.kind, matter: d.matter, isFinal: d.isFinal };
  const otherBody = d.body?.trim() || undefined;

  if (way === "agreed") {
    return (
      <AgreementSheet
        {...common}
        isPast
        otherBody={otherBody}
        first={start}
        toElsewhere={(words) => change({ how: "elsewhere", words })}
        present={votersOf(m, d).length + unnamedIn(m)}
        save={({ wording, ...claim }) =>
          save({
            ...claim,
            words: wording,
            how: !d.how && terms.way === "agreed" ? "" : "agreed",
            outcome: d.outcome || "adopted",
          })
        }
      />
    );
  }

  if (way === "member") {
    return (
      <MemberRequestSheet
        {...common}
        first={{ wording: d.words, askedBy: d.askedBy ?? "" }}
        people={presentIn(m).map(({ id, name }) => ({ participant: id, name }))}
        save={({ wording, askedBy }) => save({ words: wording, askedBy, kind: "asked", outcome: "adopted" })}
      />
    );
  }

  if (way === "elsewhere") {
    return (
      <ElsewhereSheet
        {...common}
        first={{ ...d, wording: d.words }}
        present={presentIn(m).length}
        save={({ wording, by, hearing, followed, matter }) =>
          save({ by, hearing, followed, matter, words: wording, outcome: "adopted" } as Partial<Decided>)
        }
      />
    );
  }

  return (
    <VoteSheet
      {...common}
      first={{
        ...start,
        known: how === "all" || how === "named" ? how : "counted",
        tally: d.tally,
        ballots: d.ballots,
      }}
      toElsewhere={(words) => change({ how: "elsewhere", words })}
      voters={votersOf(m, d).map(({ id, name }) => ({ id, name: own(name) }))}
      otherBody={otherBody}
      save={({ wording, known, ...vote }) => save({ ...vote, words: wording, how: known })}
    />
  );
}

interface FieldProps {
  d: Decided;
  change: (changed: Partial<Decided>) => void;
}

function OutcomeField({ d, change }: FieldProps) {
  return (
    <Select
      id="past-outcome"
      label={t("web/past-outcome")}
      value={d.outcome}
      set={(outcome) => change({ outcome: outcome as Decided["outcome"] })}
      options={outcomes.map(([value, says]) => ({ value, label: t(says) }))}
    />
  );
}

function OwnSay({ draft, d, change }: FieldProps & { draft: Draft }) {
  const present = presentIn(draft.m);
  const withoutSay = present.filter((p) => !hasSay(p, d));
  const hear = (id: string) => (d.heard.includes(id) ? d.heard.filter((other) => other !== id) : [...d.heard, id]);

  return (
    <>
      <fieldset class="ask">
        <legend>{t("web/past-say")}</legend>
        <Chips
          draft={draft}
          people={present}
          isOn={(p) => hasSay(p, d)}
          press={(p) => change({ say: { ...d.say, [p.id]: !hasSay(p, d) } })}
        />
      </fieldset>
      {withoutSay.length > 0 && (
        <fieldset class="ask">
          <legend>{t("web/past-heard")}</legend>
          <Chips
            draft={draft}
            people={withoutSay}
            isOn={(p) => d.heard.includes(p.id)}
            press={(p) => change({ heard: hear(p.id) })}
          />
        </fieldset>
      )}
    </>
  );
}

const afterwards: [Decided["became"], Key][] = [
  ["", "web/past-unknown"],
  ["implemented", "web/past-became-done"],
  ["implementation_due", "web/past-became-due"],
  ["implementation_refused", "web/past-became-refused"],
];

function Afterwards({ d, change }: FieldProps) {
  if (d.outcome === "rejected" || d.outcome === "no_decision") return null;
  return (
    <>
      <Select
        id="past-became"
        label={t("web/past-became")}
        value={d.became}
        set={(became) => change({ became: became as Decided["became"] })}
        options={afterwards.map(([value, says]) => ({ value, label: t(says) }))}
      />
      {d.became === "implementation_due" && (
        <Field id="past-due" type="date" label={t("web/past-due")} value={d.due} set={(due) => change({ due })} />
      )}
    </>
  );
}
