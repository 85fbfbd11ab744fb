import assert from "node:assert/strict";
import { test } from "node:test";
import { laterParagraphs } from "../src/console/laterwords";
import type { Unsent } from "../src/offline/outbox";

const entries = (...list: [Unsent["name"], object, string?][]) =>
  list.map(([name, request, text = ""], i) => ({ id: `c${i}`, name, request, text }));

test("a later note has the last wording of everything, with its marks", () => {
  const keptOut = { runs: [{ text: "In confidenza", keptOut: true }] };
  const layout = { kind: "PARAGRAPH_KIND_BULLET" };
  const notes = (...edits: object[]): [Unsent["name"], object] => ["SessionService/TakeNotes", { edits }];

  const paragraphs = laterParagraphs(
    entries(
      ["ItemService/ProposeItem", { title: { clear: "Gita" } }, "Gita"],
      ["ItemService/AdmitItem", {}, "Gita"],
      ["SessionService/SetCurrentItem", {}],
      notes({ paragraph: "a", text: { clear: "In confi" }, layout }, { paragraph: "b", text: { clear: "Tolto" } }),
      notes({ paragraph: "a", text: keptOut }, { paragraph: "b" }),
      ["DecisionService/RecordAgreement", { decision: "d1", wording: { clear: "Al mare" } }],
      ["DecisionService/RecordAgreement", { decision: "d1", wording: { clear: "Al lago" } }],
      ["DecisionService/RecordAgreement", { decision: "d2", wording: { clear: "Per errore" } }],
      ["DecisionService/TakeBackOutcome", { decision: "d2" }, "Per errore"],
      [
        "DecisionService/RecordAgreement",
        { wording: { clear: "Quota." }, present: [..."abc"], hands: { against: [..."ab"] } },
      ],
    ),
    (counts) => Object.values(counts).join("-"),
  );
  assert.deepEqual(paragraphs, [
    { text: { clear: "Gita" } },
    { text: keptOut, layout },
    { text: { clear: "Al lago" } },
    { text: { clear: "Quota. 1-2-0" } },
  ]);
});
