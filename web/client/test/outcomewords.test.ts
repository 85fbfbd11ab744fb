import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { outcomeWords, sentences } from "../src/parts/outcomewords";
import { type Language, spoken } from "../src/words";
// @ts-expect-error: a plain script of the build
import { wordsOf } from "../words.mjs";

function speak(language: Language): void {
  spoken.value = { language, texts: wordsOf(language) };
}

test("Outcomes are worded as the server words them", () => {
  const file = join(import.meta.dirname, "../../pkg/wording/outcometext/testdata/cases.json");
  for (const { lang, summary, names, ...want } of JSON.parse(readFileSync(file, "utf8"))) {
    speak(lang);
    const words = outcomeWords(summary, names);
    assert.deepEqual({ label: words.label, tone: words.tone, sentences: sentences(words) }, want);
  }
});
