import assert from "node:assert/strict";
import { test } from "node:test";
import { history, redo, undo } from "prosemirror-history";
import type { Node } from "prosemirror-model";
import { AllSelection, type Command, EditorState, TextSelection, type Transaction } from "prosemirror-state";
import { type Paragraph, type Written, editsBetween, withEdits } from "../src/record/paragraphs";
import { insertParagraphs, selectedParagraphs } from "../src/editor/clipboard";
import { applySparing, colleagues } from "../src/editor/colleagues";
import * as commands from "../src/editor/commands";
import { keepCorrectedNames, keepOut, keepShape } from "../src/editor/guards";
import { docOf, isEmpty, linesOf } from "../src/editor/lines";
import { followAddresses } from "../src/editor/links";
import { type Look, lookOf, staysInOneBlock } from "../src/editor/look";
import { asShown, merge } from "../src/editor/merge";
import { Names, type Verdict, pinNames } from "../src/editor/names";
import { giveVerdict, wordsToName } from "../src/editor/naming";
import { linesFor, paragraphsOf } from "../src/editor/record";
import { marks } from "../src/editor/schema";
import * as tables from "../src/editor/tables";
import { nameFinder } from "../src/record/recognise";
import { plainOf } from "../src/record/runs";
import { seededRandom } from "./random";

const members = Object.entries({
  Ada: ["ada"],
  Ida: ["ida"],
  Sara: ["sara"],
  Massimo: ["massimo"],
  Anna: ["costa", "verdi"],
  "Anna Costa": ["costa"],
  "Anna Verdi": ["verdi"],
}).map(([text, participants]) => ({ text, participants }));
const nicknames = [{ text: "Max", participants: ["massimo"] }];
const finders = { findNames: nameFinder(members, nicknames), findMemberNames: nameFinder(members) };

const plain = (...texts: string[]): Paragraph[] => texts.map((text) => ({ id: text.slice(0, 1), version: "v0", text }));

// Field is the editor without a screen, and with a record of its own.
class Field {
  names = new Names(finders);
  base;
  state;
  #ids = 0;

  constructor(public recorded: Paragraph[] = []) {
    this.base = asShown(recorded, this.names);
    const doc = docOf(this.base.flatMap(linesFor));
    this.names.setRecorded(doc);
    const plugins = [history(), colleagues, keepOut, keepCorrectedNames(() => this.names), keepShape, followAddresses];
    this.state = EditorState.create({ doc, plugins, selection: TextSelection.atEnd(doc) });
  }

  apply = (tr: Transaction) => {
    this.state = applySparing(this.state, tr);
  };
  run = (command: Command) => command(this.state, this.apply);
  paragraphs = () => paragraphsOf(linesOf(this.state.doc), this.names).map(({ runs, layout }) => ({ runs, layout }));
  edits = () => editsBetween(this.base, this.paragraphs(), () => `new${this.#ids++}`);

  // type takes "\n" for Enter, "\b" for Backspace and "←" for the arrow.
  type(keys: string): this {
    for (const key of keys) {
      const { from } = this.state.selection;
      if (key === "←") this.select(from - 1);
      else if (key === "\n") this.run(tables.cellBelow) || this.run(commands.newLine);
      else if (key !== "\b") this.apply(commands.deleteSelected(this.state.tr).insertText(key));
      else if (!this.run(tables.stopAtCellStart) && !this.run(commands.deleteBackward))
        this.apply(this.state.tr.delete(from - 1, from));
    }
    return this;
  }

  select(from: number, to = from): this {
    const { doc, tr } = this.state;
    this.apply(tr.setSelection(TextSelection.between(doc.resolve(from), doc.resolve(to))));
    return this;
  }

  say(verdict: Verdict): this {
    const words = wordsToName(this.state, this.names);
    if (words) this.apply(giveVerdict(this.state, this.names, words, verdict));
    return this;
  }

  save(): this {
    this.recorded = withEdits(this.recorded, this.edits(), `v${++this.#ids}`);
    const pinned = pinNames(this.state.tr, this.names);
    this.names.setRecorded(pinned.doc);
    this.apply(pinned.setMeta("addToHistory", false));
    this.base = asShown(this.recorded, this.names);
    return this;
  }

  receive(recorded: Paragraph[]): this {
    const next = asShown(recorded, this.names);
    const tr = merge(this.state, this.base, next, this.names);
    this.apply(tr.setMeta("addToHistory", false).setMeta("isFromRecord", true));
    this.names.setRecorded(this.state.doc);
    [this.recorded, this.base] = [recorded, next];
    return this;
  }

  withCaret(): string {
    const { doc } = this.state.tr.insertText("|");
    return linesOf(doc)
      .map(({ node }) => node.textContent)
      .join("\n");
  }

  withNames(): string {
    const runs = this.paragraphs().flatMap((paragraph) => paragraph.runs);
    return runs.map(({ text, name }) => (name ? `[${text}=${name.participants ?? ""}]` : text)).join("");
  }

  grey(notQuoted: string[] = []): string[] {
    const { doc } = this.state;
    return lookOf(doc, this.names, { notQuoted, greyTexts: [] }, "").grey.map(([from, to]) =>
      doc.textBetween(from, to),
    );
  }
}

const pasted: Written[] = [
  { runs: [{ text: "da " }, { name: { participants: ["erased"] } }], layout: {} },
  {
    runs: [{ text: "sito", link: "https://example.org" }],
    layout: { kind: "PARAGRAPH_KIND_NUMBER", firstNumber: 4, numbering: "a)" },
  },
  { runs: [{ text: "sotto" }], layout: { kind: "PARAGRAPH_KIND_BULLET", depth: 1 } },
  { runs: [{ text: "\tAda\t" }], layout: { kind: "PARAGRAPH_KIND_ROW", blankLines: 1 } },
];

function act(field: Field, random: (below: number) => number): void {
  const one = <T>(list: T[]) => list[random(list.length)] as T;
  const anywhere = () => random(field.state.doc.content.size + 1);
  const { from, to } = field.state.selection;
  const { shift, toggleList, toggleKeptOut, lineBreak, deleteForward } = commands;
  const { insertTable, addRow, addColumn, removeRow, removeColumn, nextCell, leaveTable } = tables;

  one([
    () => field.type(one(["lago ", "Anna", " Costa", "Ada ", "Max ", "è", ": ", ". "])),
    () => field.type(one(["mare", "Sara ", "\n", "\n", "\n\n", "\b"])),
    () => field.select(anywhere()),
    () => field.select(anywhere(), random(3) ? Math.min(from + 4, field.state.doc.content.size) : anywhere()),
    () => field.run(one([toggleList("bullet"), toggleList("number"), shift(1), shift(1), shift(-1)])),
    () => field.run(one([toggleKeptOut, lineBreak, deleteForward, undo, nextCell, leaveTable])),
    () => field.run(one([insertTable, addRow, addColumn, removeRow, removeColumn, nextCell])),
    () => field.apply(field.state.tr.addMark(from, to, marks.bold.create())),
    () => field.say(one([{ notAName: true }, { name: {} }, { name: { participants: ["ida"], nickname: true } }])),
    () => field.apply(insertParagraphs(field.state.tr, pasted.slice(random(4))).setMeta("isRewrite", true)),
    () => field.type("fine\n"),
  ])();
}

// writtenLines describes each line with words as the screen shows it.
const writtenLines = ({ state }: Field) =>
  linesOf(state.doc)
    .filter((line) => !isEmpty(line))
    .map(({ node, kind }) => `${kind} ${node.attrs.keptOut} ${node.textContent.trimEnd()}`);

test("A document survives saving and loading unchanged", () => {
  for (let seed = 1; seed <= 40; seed++) {
    const random = seededRandom(seed * 7919);
    const [writer, colleague] = [new Field(), new Field()];
    for (let step = 0; step < 40; step++) {
      const where = `seed ${seed}, step ${step}`;
      act(writer, random);
      writer.state.doc.check();
      if (random(4) > 0) continue;

      const shown = writer.paragraphs();
      const loaded = new Field(writer.save().recorded);
      assert.deepEqual(loaded.paragraphs(), shown, where);
      assert.deepEqual(writtenLines(loaded), writtenLines(writer), where);
      assert.deepEqual(colleague.receive(writer.recorded).paragraphs(), shown, where);
      assert.deepEqual([loaded.edits(), writer.edits(), colleague.edits()], [[], [], []], where);
    }
  }
});

test("Redrawing one line gives the look of redrawing all", () => {
  const random = seededRandom(69);
  const field = new Field();
  const draw = (doc: Node, earlier?: Look) =>
    lookOf(doc, field.names, { notQuoted: ["ada"], greyTexts: [] }, "out", earlier);
  const listed = ({ decorations }: Look) =>
    decorations
      .find()
      .map((one) => JSON.stringify(one))
      .sort();

  for (let step = 0; step < 200; step++) {
    act(field, random);
    const before = draw(field.state.doc);
    const tr = field.state.tr.insertText(["Ada", ":", "x"][random(3)] ?? "");
    if (!staysInOneBlock(tr)) continue;

    const moved = { ...before, decorations: before.decorations.map(tr.mapping, tr.doc) };
    assert.deepEqual(listed(draw(tr.doc, moved)), listed(draw(tr.doc)), `step ${step}`);
  }
});

test("Loading sends nothing, whoever wrote the paragraphs", () => {
  const field = new Field([
    ...plain("Ada e Max ", "x".repeat(20_000)),
    { id: "deep", version: "v0", runs: [{ text: "c" }], layout: { kind: "PARAGRAPH_KIND_BULLET", depth: 3 } },
    { id: "wide", version: "v0", runs: [{ text: "a\tb" }], layout: { kind: "PARAGRAPH_KIND_ROW" } },
    { id: "narrow", version: "v0", runs: [{ text: "a" }], layout: { kind: "PARAGRAPH_KIND_ROW" } },
  ]);
  assert.deepEqual(field.edits(), []);
  assert.match(field.withNames(), /^\[Ada=ada\] e Maxx/);
  assert.equal(field.type("Nuovo").edits().length, 1);
});

test("A name follows the keys beside it and inside it", () => {
  const verdi = { name: { participants: ["verdi"] } };
  const cases: [Field, string][] = [
    [new Field().type("Ada").save().type("mo"), "Adamo"],
    [new Field().type("Ada").save().type("m\b"), "[Ada=ada]"],
    [new Field().type("Anna"), "[Anna=costa,verdi]"],
    [new Field().type("Anna").say(verdi).type(" dice"), "[Anna=verdi] dice"],
    [new Field().type("Anna").say(verdi).type(" Costa"), "[Anna Costa=costa]"],
    [new Field().type("Massimo←←←\b"), "[Masimo=massimo]"],
    [new Field().type("Massimo").save().type("\ba"), "[Massima=massimo]"],
    [new Field().type("Massimo").save().type("\b\b\b\b\bre"), "Mare"],
    [new Field().type("Sara").save().type("\bà"), "Sarà"],
    [new Field().type("Ada").save().type("←←\bI"), "[Ida=ida]"],
    [new Field().type("Massimo").say({ notAName: true }).save().type(" 50 euro"), "Massimo 50 euro"],
    [new Field().type("Anna").say(verdi).type(" De").save().type(" Santis va"), "[Anna De Santis=verdi] va"],
    [new Field(plain("Ada Trabucchi")), "[Ada=ada] Trabucchi"],
    [new Field().type("Max"), "[Max=massimo]"],
    [
      new Field()
        .type("Gigi e Gigi")
        .select(1, 3)
        .say({ name: { participants: ["ida"], nickname: true } }),
      "[Gigi=ida] e [Gigi=ida]",
    ],
  ];
  for (const [field, want] of cases) assert.equal(field.withNames(), want);
});

test("A name that the writer cannot read goes back unchanged", () => {
  const hidden = { text: "", name: { participants: ["erased"] } };
  const field = new Field([
    { id: "p", version: "v0", runs: [{ name: hidden.name }, { text: " tace. Ada parla" }], layout: {} },
  ]);
  assert.deepEqual(field.type(".").edits()[0]?.text?.runs?.[0], hidden);
  assert.deepEqual(field.grey(["erased"]), ["[…] tace. "]);
});

test("Words that are kept out stay out when they are split, joined or copied", () => {
  const keptOut = () => {
    const field = new Field().type("Prima\nSegreto");
    field.run(commands.toggleKeptOut);
    return field;
  };
  assert.deepEqual(keptOut().type("←←←\n").grey(), ["Segr", "eto"]);
  assert.deepEqual(keptOut().type("\nDopo").grey(), ["Segreto"]);
  assert.deepEqual(keptOut().select(8).type("\b").grey(), ["Segreto"]);
  assert.deepEqual(keptOut().select(3, 10).type("\b").grey(), ["greto"]);

  const source = keptOut().select(9, 12);
  const target = new Field();
  target.apply(insertParagraphs(target.state.tr, selectedParagraphs(source.state, source.names)));
  assert.deepEqual(target.grey(), ["egr"]);
});

test("A selection across cells empties them, and moves no column", () => {
  const field = new Field([
    { id: "r", version: "v0", runs: [{ text: "aa\tbb\tcc" }], layout: { kind: "PARAGRAPH_KIND_ROW" } },
  ]);
  assert.equal(plainOf(field.select(4, 8).type("\b").paragraphs()[0]?.runs ?? []), "a\tb\tcc");
});

test("The caret stays with its paragraph when others write", () => {
  const after = (before: string[], keys: string, others: string[]) =>
    new Field(plain(...before))
      .type(keys)
      .save()
      .receive(plain(...others))
      .withCaret();

  assert.equal(after(["one", "two"], "←", ["zero", "one", "two", "end"]), "zero\none\ntw|o\nend");
  assert.equal(after(["one"], " ", ["one", "two"]), "one |\ntwo");
  assert.equal(after(["one"], "\n", ["one", "two"]), "one\ntwo\n|");
  assert.equal(after(["one", "two"], "←", ["zero", "one", "then two"]), "zero\none\nthen tw|o");
  assert.equal(after(["one"], "←", []), "|");
});

test("Undo spares a colleague's words", () => {
  const beside = new Field(plain("one")).type(" mine").save();
  beside.receive([...beside.recorded, ...plain("theirs")]).run(undo);
  assert.equal(beside.withCaret(), "one|\ntheirs");

  const inside = new Field(plain("one")).type(" my words").save();
  inside.receive(plain("one my, their words")).run(undo);
  assert.match(inside.withCaret(), /their/);
});

test("Undo brings back overwritten notes around a colleague's paragraph", () => {
  const texts = (field: Field) => field.paragraphs().map(({ runs }) => plainOf(runs));
  const layouts: Written["layout"][] = [{}, { kind: "PARAGRAPH_KIND_BULLET" }];
  const cases = ["la", "\b", "la\n", "x\ny"].flatMap((keys) =>
    layouts.flatMap((mine) =>
      layouts.flatMap((layout) => [0, 1, 2, 3].map((n) => ({ keys, mine, layout, at: n % 2, isAll: n > 1 }))),
    ),
  );

  for (const one of cases) {
    const field = new Field().receive(plain("la gita", "in treno").map((p) => ({ ...p, layout: one.mine })));
    if (one.isAll) field.apply(field.state.tr.setSelection(new AllSelection(field.state.doc)));
    else field.select(0, field.state.doc.content.size);
    const recorded = [...field.type(one.keys).save().recorded];
    recorded.splice(one.at, 0, { id: "theirs", version: "v0", text: "la sede", layout: one.layout });
    const overwritten = texts(field.receive(recorded));

    while (field.run(undo));
    assert.deepEqual(texts(field).sort(), ["in treno", "la gita", "la sede"], JSON.stringify(one));
    while (field.run(redo));
    assert.deepEqual(texts(field).sort(), overwritten.sort(), JSON.stringify(one));
  }
});

test("A corrected address leads where it says, and other words keep their link", () => {
  const link = "https://example.org/sede";
  const after = (text: string, keys: string) =>
    new Field([{ id: "p", version: "v0", runs: [{ text, link }], layout: {} }])
      .type(keys)
      .paragraphs()
      .flatMap(({ runs }) => runs.flatMap((run) => run.link ?? []))
      .join();

  assert.equal(after(link, "←←\ba"), "https://example.org/sade");
  assert.equal(after(link, "\bi/2, poi"), "https://example.org/sedi/2");
  assert.equal(after(link, "←←\n"), "https://example.org/se");
  assert.equal(after(link, `${"←".repeat(22)}\b`), "");
  assert.equal(after("example.org/sede", "\b"), "https://example.org/sed");
  assert.equal(after("la sede", "←←\ba"), link);
});
