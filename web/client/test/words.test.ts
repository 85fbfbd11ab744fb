import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Parser } from "acorn";
import acornJsx from "acorn-jsx";
import { transformSync } from "esbuild";
import { type Text, day, render, spoken } from "../src/words";
// @ts-expect-error: a plain script of the build
import { bookOf, languages, longKeys, ownWordsOf, partsApart, shortKeys, wordsApart, wordsModule, wordsOf } from "../words.mjs";

type Texts = Record<string, Text>;
const root = import.meta.dirname;
const own: Record<string, Texts> = Object.fromEntries(languages.map((l: string) => [l, ownWordsOf(l)]));
const all: Record<string, Texts> = Object.fromEntries(languages.map((l: string) => [l, wordsOf(l)]));
const sources = readdirSync(join(root, "src"), { recursive: true, encoding: "utf8" }).filter((f) => /\.tsx?$/.test(f) && !f.startsWith("gen"));
const contents = new Map(sources.map((file) => [file, readFileSync(join(root, "src", file), "utf8")]));
const read = (file: string) => contents.get(file)!;
const forms = (text: Text) => typeof text === "string" ? [text] : Object.values(text);

test("Italian and English say the same things, easy Italian nothing of its own", () => {
  assert.deepEqual(Object.keys(own.en!).sort(), Object.keys(own.it!).sort());
  for (const key of Object.keys(own["it-x-facile"]!)) assert.ok(key in own.it!, key);
});

test("Only the first of an Italian month is an ordinal", () => {
  const before = spoken.value;
  for (const [language, first, later] of [["it", "1° marzo 2031", "21 marzo 2031"], ["en", "1 March 2031", "21 March 2031"]] as const) {
    spoken.value = { ...before, language };
    assert.deepEqual([day("2031-03-01"), day("2031-03-21")], [first, later]);
  }
  spoken.value = before;
});

test("A key stands in one part only", () => {
  const keys = [undefined, ...partsApart].flatMap((part) => Object.keys(wordsApart("it", part))).filter((key) => key.startsWith("web/"));
  assert.deepEqual(keys.filter((key, i) => keys.indexOf(key) !== i), []);
});

test("A text takes the same arguments in every language", () => {
  const named = (text: Text | undefined) => [...new Set(forms(text ?? "").flatMap((f) => [...f.matchAll(/\{\{\.([a-z_]+)\}\}/g)].map((m) => m[1]!)))].sort();
  for (const key of Object.keys(own.it!)) {
    assert.deepEqual(named(own.en![key]), named(own.it![key]), key);
    if (own["it-x-facile"]![key]) assert.ok(named(own["it-x-facile"]![key]).every((n) => named(own.it![key]).includes(n)), key);
  }
});

test("Every word of ours has a use, and every key in the source has a word", () => {
  const text = sources.map(read).join("\n");
  const used = new Set([...text.matchAll(/"((?:web|why|role|standing|ratification|catalogue)\/[a-z0-9-]+)"/g)].map((m) => m[1]!));
  for (const key of used) for (const l of languages) assert.ok(all[l]![key], `${key} in ${l}`);
  for (const key of Object.keys(own.it!)) {
    if ((longKeys as RegExp).test(key) && !/error-|older/.test(key) || /^web\/(no-script(-link)?|old-browser|unloaded(-again)?)$/.test(key)) continue;
    assert.ok(used.has(key), `${key} is not used`);
  }
});

test("The words of a part are said only where they have come along", () => {
  const withThem: Record<string, RegExp> = { correcting: /^console\//, attendance: /^(console|past)\/|^sheets\/adding\./, hands: /^sheets\/hands\.|^console\/outcomesheets\./, since: /^since\/|^console\/since\./, notebook: /^(console|editor|marks|sheets|past)\/|^deciding\/votekind\.|^record\/requestterms\.|^meeting\/wallnotes\./, unsent: /^(offline|notetaker)\/|^pagewaiting\.|^entering\/unsent\.|^console\/(ondevice|laternote)\./, home: /^(home\/|screens\/home)/, blind: /^blind\//, refusals: /^(api|app|console\/correctable|console\/refused|entering\/join|group\/end|deciding\/commonrules)\./, passkeys: /^entering\/(passkeys|login)\./, inquiring: /^deciding\/(inquiries|electorate)\./, behind: /^console\/|^(deciding\/decide|preparing\/(course|plan|prepare))\.|^(meeting\/(turnto|newcomer|agenda|previousagreements|around|begin|behind|contribute|contributions|counts|floor|kinds|minutes|previousminutes|pause|presence|talk)|deciding\/itemdecisions)\./, comparing: /^entering\/kept\./, leading: /^entering\/(arrivals|newcomers|handover)\.|^console\/|^(meeting\/(leading|leader|forms|proposed))\./, tasks: /^(preparing\/texts|meeting\/(questions|perceived|tasks|lasttime|owntasks|summary))\./, documents: /^meeting\/documents\./, choosing: /^deciding\/slips\.|^blind\/ballot\.|^deciding\/outcome\.|^choosing\//, past: /^(past\/|screens\/past)/, forgetting: /^(entering\/forgetting|screens\/me)\./, following: /^(following\/|screens\/following)/, charter: /^(meeting\/leftornever|deciding\/(slips|secretway|markabsent|hiddensides|proxies|posed|ownvote|showofhands|askedagain|cancelled|notcounted|claim|wizard|wizardpeople|decide|commonrules|requestlinks|kindfields|power|lead|secondcall|secondcallplan|posed|after|seen|disputed?|rulenames|someone|hundred)|choosing\/(hands|begin|secretly))\./, entering: /^entering\/question\.|^(home|profile)\/|^meeting\/yourballot\.|^(entering\/(admissions|cards|join|merged|notices|shared|signedout|wait)|deciding\/twice)\.|^(meeting\/(wording|forwhom|inminutes|writing|companion)|entering\/(icon|news|code|leaving|private|seat|whom|left|tutoring|wayback|return|device|login)|screens\/(home|enter|me|initiative)|preparing\/(takeseat|invite|manage|create))/, group: /^(group\/(?!access)|preparing\/(plan|whenandwhere)\.|home\/upkeep\.)/, profile: /^(profile\/|screens\/me\.)/, preparing: /^(preparing\/|group\/|home\/(confirmend|departments|upkeep)|screens\/settings)/ };
  const quoted = new Map(sources.map((file) => [file, new Set(read(file).split('"'))]));
  for (const part of partsApart as string[]) {
    for (const key of Object.keys(wordsApart("it", part))) for (const file of sources) {
      if (quoted.get(file)!.has(key)) assert.match(file, withThem[part]!, `${key} of ${part}`);
    }
  }
});

test("A rule is said in the same words here and on the pages that need no script", () => {
  const pagesOf = (l: string) => bookOf("page", l) as Texts;
  for (const l of languages) for (const what of ["method", "threshold", "quorum", "ratification", "tie", "quorum-none", "quorum-none-now"]) {
    const here = all[l]![what.startsWith("quorum-") ? `web/${what}` : `web/rule-${what}`], there = { ...pagesOf("it"), ...pagesOf(l) }[`page/${what}`];
    assert.ok(here);
    assert.equal(here, there, `${what} in ${l}`);
  }
});

test("The hint for ticking a passage names both results", () => {
  for (const l of languages) assert.match(String(own[l]!["web/passages-hint"]), /approv.*(reject|respin)/, l);
});

test("Nobody is called a patient", () => {
  for (const l of languages) for (const [key, text] of Object.entries(own[l]!)) for (const f of forms(text)) assert.doesNotMatch(f, /pazient|patient|malat/i, key);
});

// Every value of a code list of the contract has a label; every event a name.
test("Every code of the contract has a word in every language", () => {
  const proto = (name: string) => readFileSync(join(root, "../../proto/tavolo", name), "utf8");
  const text = ["event/v1/decision.proto", "event/v1/session.proto", "event/v1/item.proto", "event/v1/initiative.proto", "api/v1/record.proto"].map(proto).join("\n");
  const lists: Record<string, string> = {
    ActKind: "act", Area: "area", Base: "base", Choice: "choice", Followed: "followed", CircleForm: "circle_form", ItemPurpose: "item_purpose", ContributionKind: "kind", Method: "method", Office: "office", Outcome: "outcome",
    OutcomeReason: "outcome_reason", Ratification: "ratification", Reply: "reply", Role: "role", Scope: "scope", SessionKind: "session_kind", Stage: "stage",
    Telling: "telling", Tie: "tie", DisputeEnd: "dispute_end", ElectorateRule: "electorate_rule", SessionPhase: "web", ItemPhase: "web", DecisionPhase: "web", Round: "web", WaitingKind: "web", WordsGone: "web",
  };
  let seen = 0;
  for (const [, name, body] of text.matchAll(/^enum (\w+) \{([^}]*)\}/gm)) {
    if (name === "TaskEnd" || name === "DocumentKind") continue; // the buttons of a task say it, each as what whoever presses it does; what sort a document is one sees
    if (name === "BallotOrigin" || name === "Counting" || name === "Standing") continue; // only the pages name these
    if (name === "CorrectedTotals") continue; // only the server reads it
    if (name === "FollowUp") continue; // the screens show the state of the summary instead
    if (name === "LastWord" || name === "RoomAnswer" || name === "Matter") continue; // each form has its own sentences for it
    const list = lists[name!];
    assert.ok(list, `enum ${name} has no words`);
    const prefix = name!.replace(/\B([A-Z])/g, "_$1").toUpperCase() + "_";
    for (const [, value] of body!.matchAll(/^\s+(\w+) = [1-9]/gm)) {
      if (value === "WAITING_KIND_RETURN") continue; // shown as a card with its own sentences
      if (value === "WORDS_GONE_WITHDRAWN") continue; // reads as refused words do
      assert.ok(value!.startsWith(prefix), value);
      const key: string = list === "web" ? `web/${value!.toLowerCase().replaceAll("_", "-")}` : `${list}/${value!.slice(prefix.length).toLowerCase()}`;
      for (const l of languages) assert.ok(all[l]![key], `${key} in ${l}`);
      if (/Phase$|^FollowUp$/.test(name!)) assert.equal(shortKeys[key], undefined, `the client makes ${key} from the code`);
      seen++;
    }
  }
  assert.ok(seen > 90, `${seen} values`);
  for (const [, event] of proto("event/v1/commit.proto").matchAll(/^ {4}\w+ (\w+) = \d+;/gm)) {
    if (/^(workspace|task|document|dates?)_/.test(event!) || event === "participant_named" || event === "tutor_chosen") continue; // nothing of a role follows from these
    assert.ok((bookOf("codes", "it") as Texts)[`event/${event}`], event);
  }
});

test("Built files have every word under its short key", async () => {
  for (const l of languages as string[]) for (const part of [undefined, ...partsApart as string[]]) {
    const built = (await import(`data:text/javascript,${encodeURIComponent(wordsModule(l, part))}`) as { default: Texts }).default, texts: Texts = wordsApart(l, part);
    assert.equal(Object.keys(built).length, Object.keys(texts).length);
    for (const key in texts) assert.deepEqual(built[shortKeys[key] ?? key], texts[key], `${key} in ${l}`);
  }
});

interface Node { type: string; value?: unknown; name?: { name?: string }; [field: string]: unknown }

const JsxParser = Parser.extend(acornJsx());

// visible finds the literal words of a component: text between tags, strings put there, and what is read aloud.
function visible(code: string): string[] {
  const js = transformSync(code, { loader: "tsx", jsx: "preserve" }).code;
  const found: string[] = [], word = /\p{L}{2,}/u;
  const walk = (node: Node, inside: boolean) => {
    if (node.type === "JSXText" && word.test(String(node.value))) found.push(String(node.value).trim());
    if (inside && (node.type === "Literal" || node.type === "TemplateElement") && typeof (node.type === "Literal" ? node.value : "") === "string") {
      const text = node.type === "Literal" ? String(node.value) : String((node.value as { cooked?: string }).cooked);
      if (word.test(text)) found.push(text);
    }
    let within = inside;
    if (node.type === "JSXAttribute") within = /^(aria-label|aria-description|title|alt|placeholder)$/.test(node.name?.name ?? "");
    if (node.type === "JSXElement" || node.type === "JSXFragment") within = true;
    if (/^(JSXOpeningElement|CallExpression|BinaryExpression|MemberExpression|ArrowFunctionExpression)$/.test(node.type) && node.type !== "JSXOpeningElement") within = false;
    for (const [field, value] of Object.entries(node)) {
      if (node.type === "JSXOpeningElement" && field === "name") continue;
      for (const child of Array.isArray(value) ? value : [value]) {
        if (!child || typeof (child as Node).type !== "string") continue;
        walk(child as Node, node.type === "JSXOpeningElement" ? false : node.type === "ConditionalExpression" && field === "test" || node.type === "LogicalExpression" && field === "left" ? false : within);
      }
    }
  };
  walk(JsxParser.parse(js, { ecmaVersion: "latest", sourceType: "module" }) as unknown as Node, false);
  return found;
}

test("No word stands in a component", () => {
  for (const [bad, why] of [["<p>Ciao</p>", "text"], ["<p>{'Ciao'}</p>", "string"], ["<p>{a ? 'Ciao' : b}</p>", "choice"], ["<p>{`Ciao ${a}`}</p>", "template"], ["<p aria-label=\"Ciao\"/>", "label"], ["<p title={`Ciao`}/>", "title"]] as const) {
    assert.equal(visible(`const x = ${bad}`).length, 1, why);
  }
  assert.deepEqual(visible("const x = <p class=\"mb-1\" role='status'>{t('web/home')} · {a === 'decisive' && <A href={'/x'}/>}</p>"), []);
  for (const file of sources.filter((f) => f.endsWith(".tsx"))) assert.deepEqual(visible(read(file)), [], file);
});

// A person who uses voice control says the words that she sees (WCAG 2.5.3). Axe finds this only in the states that it visits.
test("A button's spoken name contains its visible words", () => {
  const control = /<(Button|button|a|summary)\b(?:(?!<\/?\1\b).)*?<\/\1>/gs;
  const spokenKey = /\b(?:name|aria-label)=\{t\("([^"]+)"/;
  const shownKey = />\s*\{t\("([^"]+)"[^<>]*\}\s*<\/\w+>$/;
  const pairs = [...contents.values()]
    .flatMap((source) => source.match(control) ?? [])
    .map((element) => ({ spoken: spokenKey.exec(element)?.[1] ?? "", shown: shownKey.exec(element)?.[1] ?? "" }))
    .filter(({ spoken, shown }) => spoken && shown);
  assert.ok(pairs.length >= 20, `got ${pairs.length} buttons with a name of their own, want at least 20`);

  for (const l of languages) {
    const wordsIn = (key: string) => render(all[l]![key]!, l, {}).toLowerCase().match(/\p{L}+/gu)?.join(" ") ?? "";
    const mismatched = pairs.filter(({ spoken, shown }) => !wordsIn(spoken).includes(wordsIn(shown)));
    assert.deepEqual(mismatched, [], `in ${l}`);
  }
});

test("A count chooses the form, and a missing argument shows as an ellipsis", () => {
  const people = { one: "{{.n}} persona", other: "{{.n}} persone" };
  assert.equal(render(people, "it", { n: 1 }), "1 persona");
  assert.equal(render(people, "it-x-facile", { n: 0 }), "0 persone");
  assert.equal(render(people, "it", { n: 12345 }), "12.345 persone");
  assert.equal(render("{{.who}} e {{.other}}", "it", { who: "Ada {{.other}}" }), "Ada {{.other}} e …");
});

test("Italian says ad Anna, but a Ada", () => {
  assert.equal(render("Tocca a {{.who}} e a {{.other}}", "it", { who: "Anna", other: "Ada" }), "Tocca ad Anna e a Ada");
});

test("An Italian article is elided before 8 and 11", () => {
  const text = "Il {{.day}}, il {{.day}}, dal {{.day}}, per {{.day}}";
  assert.equal(render(text, "it", { day: "8 marzo" }), "L'8 marzo, l'8 marzo, dall'8 marzo, per 8 marzo");
  assert.equal(render("Fino al {{.day}}", "it", { day: "11 marzo" }), "Fino all'11 marzo");
  assert.equal(render("Fino al {{.day}}", "it", { day: "18 marzo" }), "Fino al 18 marzo");
});
