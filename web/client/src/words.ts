// The words on the screen. Every visible word comes from a catalogue by its key; what is stored or passed on is a Message (key and arguments), never
// a text, so that a notice that is on the screen changes with the language.
//
// Texts have the form of go-i18n: a text, or {one, other} where a count changes it; the count is the first argument named in "other".
import { signal } from "@preact/signals";
import { own } from "./typed";
import type attendance from "../../../pkg/text/catalogue/it/web-attendance.json";
import type behind from "../../../pkg/text/catalogue/it/web-behind.json";
import type blind from "../../../pkg/text/catalogue/it/web-blind.json";
import type charter from "../../../pkg/text/catalogue/it/web-charter.json";
import type choosing from "../../../pkg/text/catalogue/it/web-choosing.json";
import type comparing from "../../../pkg/text/catalogue/it/web-comparing.json";
import type correcting from "../../../pkg/text/catalogue/it/web-correcting.json";
import type deciding from "../../../pkg/text/catalogue/it/web-deciding.json";
import type documents from "../../../pkg/text/catalogue/it/web-documents.json";
import type group from "../../../pkg/text/catalogue/it/web-group.json";
import type hands from "../../../pkg/text/catalogue/it/web-hands.json";
import type profile from "../../../pkg/text/catalogue/it/web-profile.json";
import type home from "../../../pkg/text/catalogue/it/web-home.json";
import type inquiring from "../../../pkg/text/catalogue/it/web-inquiring.json";
import type following from "../../../pkg/text/catalogue/it/web-following.json";
import type frame from "../../../pkg/text/catalogue/it/web-frame.json";
import type entering from "../../../pkg/text/catalogue/it/web-entering.json";
import type leading from "../../../pkg/text/catalogue/it/web-leading.json";
import type meeting from "../../../pkg/text/catalogue/it/web-meeting.json";
import type notebook from "../../../pkg/text/catalogue/it/web-notebook.json";
import type passkeys from "../../../pkg/text/catalogue/it/web-passkeys.json";
import type past from "../../../pkg/text/catalogue/it/web-past.json";
import type forgetting from "../../../pkg/text/catalogue/it/web-forgetting.json";
import type preparing from "../../../pkg/text/catalogue/it/web-preparing.json";
import type reading from "../../../pkg/text/catalogue/it/web-reading.json";
import type refusals from "../../../pkg/text/catalogue/it/web-refusals.json";
import type since from "../../../pkg/text/catalogue/it/web-since.json";
import type tasks from "../../../pkg/text/catalogue/it/web-tasks.json";
import type unsent from "../../../pkg/text/catalogue/it/web-unsent.json";
import type accountCodes from "../../../pkg/text/catalogue/it/codes-account.json";
import type decisionCodes from "../../../pkg/text/catalogue/it/codes-decision.json";
import type eventCodes from "../../../pkg/text/catalogue/it/codes-event.json";
import type evidenceCodes from "../../../pkg/text/catalogue/it/codes-evidence.json";
import type labelCodes from "../../../pkg/text/catalogue/it/codes-label.json";
import type meetingCodes from "../../../pkg/text/catalogue/it/codes-meeting.json";
import type roleCodes from "../../../pkg/text/catalogue/it/codes-role.json";
import type surveyCodes from "../../../pkg/text/catalogue/it/codes-survey.json";
import type systemCodes from "../../../pkg/text/catalogue/it/codes-system.json";

export type Language = "it" | "en" | "it-x-facile";
export const languages: readonly Language[] = ["it", "en", "it-x-facile"];

type Code = keyof (typeof accountCodes & typeof decisionCodes & typeof eventCodes & typeof evidenceCodes & typeof labelCodes & typeof meetingCodes & typeof roleCodes & typeof surveyCodes & typeof systemCodes);
export type Key = keyof typeof reading | keyof typeof refusals | keyof typeof frame | keyof typeof group | keyof typeof entering | keyof typeof forgetting | keyof typeof profile | keyof typeof preparing | keyof typeof meeting | keyof typeof notebook | keyof typeof behind | keyof typeof blind | keyof typeof leading | keyof typeof deciding | keyof typeof charter | keyof typeof choosing | keyof typeof comparing | keyof typeof correcting | keyof typeof hands | keyof typeof inquiring | keyof typeof following | keyof typeof since | keyof typeof attendance | keyof typeof tasks | keyof typeof documents | keyof typeof passkeys | keyof typeof past | keyof typeof home | keyof typeof unsent | Code;
export type Arguments = Record<string, string | number>;
export type Text = string | { one?: string; other: string };
export type Texts = Record<string, Text>;

// Message is something to say, in whatever language is chosen when it is shown.
export interface Message {
  key: Key;
  with?: Arguments | undefined;
}

// The language that is shown, with its texts. Both change in one step.
export const spoken = signal<{ language: Language; texts: Texts }>({ language: "it", texts: {} });

// Parts of the words that come with the screens that say them. The others every screen may need.
type Part =
  | "attendance" | "behind" | "blind" | "charter" | "choosing" | "comparing" | "correcting" | "documents" | "entering" | "following" | "forgetting" | "group" | "home" | "inquiring" | "leading"
  | "hands" | "notebook" | "passkeys" | "past" | "preparing" | "profile" | "refusals" | "since" | "tasks" | "unsent";

// The build sets wordsVersion, a hash of all words. With it the client can name their files itself: a list of them would weigh more than half a KB.
declare const wordsVersion: string;

function load(language: Language, part?: Part): Promise<{ default: Texts }> {
  const file = `./words-${language}${part ? `-${part}` : ""}-${wordsVersion}.js`;
  return import(file) as Promise<{ default: Texts }>;
}

// Parts that some screen has wanted since the page was loaded.
const wanted = new Set<Part>();

// withWords gives a file of the client once the words that it says are here.
export async function withWords<M>(file: Promise<M>, ...of: Part[]): Promise<M> {
  for (const part of of) wanted.add(part);
  const { language } = spoken.value, more = await Promise.all(of.map((part) => load(language, part)));
  if (spoken.value.language !== language) return withWords(file, ...of); // it was changed meanwhile, perhaps before these were wanted
  if (more.some((m) => !has(Object.keys(m.default)[0]!))) {
    spoken.value = { language, texts: Object.assign({}, spoken.value.texts, ...more.map((m) => m.default)) as Texts };
  }
  return file;
}

// chosen gives the language of the cookie that the server set on an earlier visit, else that of the browser, else Italian.
export function chosen(): Language {
  const wished = [/tavolo-language=([\w-]+)/.exec(document.cookie)?.[1], ...navigator.languages.map((l) => l.slice(0, 2))];
  return wished.find((l): l is Language => languages.includes(l as Language)) ?? "it";
}

// The language that was asked for last: files may come in another order than they were asked for.
let asked: Language | undefined;

// speak changes the language of this page.
export async function speak(language: Language): Promise<void> {
  asked = language;
  const all = await Promise.all([load(language), ...[...wanted].map((part) => load(language, part))]);
  if (asked !== language) return;
  if (all.length <= wanted.size) return speak(language); // a part was wanted meanwhile
  spoken.value = { language, texts: Object.assign({}, ...all.map((m) => m.default)) as Texts };
  document.documentElement.lang = language;
}

// An argument, with the Italian article before it. That is elided before 8 and 11 ("l'8 marzo"), and "a Anna" becomes "ad Anna", as in pkg/text/catalogue/text.go.
const argument = /(\b(?:[Ii]|[Dd]?[Aa]|de)l | a )?\{\{\.([a-z_]+)\}\}/g;

const elided = (article: string): string => article === "Il " ? "L'" : article.replace(/(il)? /, "l'");

// render fills a text with its arguments; one that is not given shows as an ellipsis.
export function render(text: Text, language: Language, args: Arguments = {}): string {
  let form: string;
  if (typeof text === "string") {
    form = text;
  } else {
    const counted = /\{\{\.([a-z_]+)\}\}/.exec(text.other)?.[1] ?? "";
    const plural = new Intl.PluralRules(language).select(Number(args[counted]));
    form = (plural === "one" ? text.one : undefined) ?? text.other;
  }
  return form.replace(argument, (_, article = "", name: string) => {
    const value = args[name];
    const filled = value === undefined ? "…" : typeof value === "number" ? number(value, language) : own(value);
    if (article === " a ") return (/^A(?!d)/.test(filled) ? " ad " : article) + filled;
    return (/^(8|11)\b/.test(filled) ? elided(article) : article) + filled;
  });
}

// t says a key in the language that is shown.
export function t(key: Key, args?: Arguments): string {
  const { language, texts } = spoken.value;
  const text = texts[key] ?? texts["catalogue/missing"];
  return text === undefined ? key : render(text, language, texts[key] === undefined ? { code: key } : args);
}

export const say = (message: Message): string => t(message.key, message.with);

// has tells whether there are words for a key that came from outside.
export const has = (key: string): key is Key => spoken.value.texts[key] !== undefined;

// The code lists of the contract, and the prefix that protobuf gives their values.
const lists = {
  circle_form: "CIRCLE_FORM_", item_purpose: "ITEM_PURPOSE_",
  act: "ACT_KIND_", area: "AREA_", base: "BASE_", choice: "CHOICE_", followed: "FOLLOWED_", kind: "CONTRIBUTION_KIND_", method: "METHOD_", office: "OFFICE_",
  outcome: "OUTCOME_", outcome_reason: "OUTCOME_REASON_", ratification: "RATIFICATION_", reply: "REPLY_", role: "ROLE_", scope: "SCOPE_",
  dispute_end: "DISPUTE_END_", session_kind: "SESSION_KIND_", stage: "STAGE_", telling: "TELLING_", tie: "TIE_", electorate_rule: "ELECTORATE_RULE_",
  phase: "", // the client's own words: phases of session, item and decision
} as const;

// label says a value of a code list, such as METHOD_MAJORITY of "method". Undefined when it is not stated.
export function label(list: keyof typeof lists, value: string | number | undefined): string | undefined {
  if (typeof value !== "string" || value.endsWith("_UNSPECIFIED")) return undefined;
  if (list === "phase") return t(`web/${value.toLowerCase().replaceAll("_", "-")}` as Key);
  const prefix = lists[list];
  const code = (value.startsWith(prefix) ? value.slice(prefix.length) : value).toLowerCase();
  return t(`${list}/${code}` as Key);
}

// constituency says whom somebody sits for; a code that a department added is shown as it is.
export function constituency(code: string | undefined): string {
  if (!code) return t("constituency/undeclared");
  const key = `constituency/${code}`;
  return has(key) ? t(key) : code;
}

// The meetings are in Italy, and so are their clocks. Whoever reads English there reads the day before the month.
export const zone = "Europe/Rome";
const region = (language: Language): string => language === "en" ? "en-GB" : language;

export const number = (n: number, language: Language = spoken.value.language): string =>
  new Intl.NumberFormat(region(language), { maximumFractionDigits: 2 }).format(n);

// capitalized is for a date that begins a line. With ::first-letter, screen readers would say that letter by itself.
export const capitalized = (text: string): string => text.replace(/^./, (first) => first.toUpperCase());

export const quoted = (text: string): string => spoken.value.language === "en" ? `“${own(text)}”` : `«${own(text)}»`;

export const list = (parts: string[]): string => new Intl.ListFormat(region(spoken.value.language), { type: "conjunction" }).format(parts);

// formatDate writes the first of an Italian month as "1°", which Intl does not.
export function formatDate(at: number | Date, how: Intl.DateTimeFormatOptions): string {
  const { language } = spoken.value, text = new Intl.DateTimeFormat(region(language), how).format(at);
  return language === "en" ? text : text.replace(/\b1 /, "1° ");
}

// day also takes yyyy-mm-dd, which Date reads as an early hour of that day in Italy.
export const day = (moment: string): string => formatDate(new Date(moment), { dateStyle: "long", timeZone: zone });

export const dayAndTime = (moment: string): string => italian(moment, { dateStyle: "long", timeStyle: "short" });
// weekdayAndTime is how people agree on a day that is near.
export const weekdayAndTime = (moment: string): string => italian(moment, { weekday: "long", day: "numeric", month: "long", hour: "2-digit", minute: "2-digit" });
export const time = (moment: string): string => italian(moment, { timeStyle: "short" });

// italian says an hour as it is in Italy, and that it is that of Italy where the device's own clock shows another one.
function italian(moment: string, how: Intl.DateTimeFormatOptions): string {
  const at = new Date(moment), say = (timeZone?: string) => formatDate(at, { ...how, ...timeZone && { timeZone } });
  const there = say(zone);
  return there === say() ? there : t("web/hour-italian", { when: there });
}

// duration says seconds as minutes and seconds.
export function duration(seconds: number): string {
  const unit = (n: number, unit: "minute" | "second") =>
    new Intl.NumberFormat(region(spoken.value.language), { style: "unit", unit, unitDisplay: "short" }).format(n);
  const minutes = Math.floor(seconds / 60), rest = seconds % 60;
  return [minutes > 0 ? unit(minutes, "minute") : "", rest > 0 || minutes === 0 ? unit(rest, "second") : ""].filter(Boolean).join(" ");
}
