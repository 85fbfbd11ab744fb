// What the client says: its own texts (pkg/text/catalogue/<language>/web-<part>.json) and the texts of codes that a reader can meet. Read by the build, and by the tests.
import { readFileSync, readdirSync } from "node:fs";

export const languages = ["it", "en", "it-x-facile"];

// Areas of the Go catalogue that a reader of the record meets; the others are about commands, files and the inside of the house.
const areas = [
  "account", "act", "area", "base", "bus", "catalogue", "choice", "circle_form", "constituency", "dispute_end", "electorate_rule", "followed", "gateway", "item_purpose", "kind", "method", "office", "outcome", "outcome_reason",
  "ratification", "reply", "role", "scope", "session_kind", "stage", "telling", "tie",
];
const single = ["workspace/unknown", "initiative/unknown", "session/unknown", "decision/unknown", "decision/not-closed"];
// Refusals of these areas that only a program, or whoever installs Tavolo, can meet.
const inside = /^(bus\/(?!internal|timeout|unavailable)|gateway\/(command-id|content-type|cross-origin|demo-|listen|loopback-only|method-not-allowed|no-import|not-a-socket|unreadable))/;

// Refusals that whoever takes part can meet, in voting and in the room, also on a line that breaks just then; the others come when they are met.
const voting = /^decision\/(absent|already-contested|ballot-without-choice|no-ballot|no-vote|not-asked|not-closed|not-contested|not-in-electorate|not-open|overtaken|own-ballot|recused|too-late|unknown)$/;
const room = /^(item\/(amends-nothing|answers-nothing|floor-taken|no-such-contribution|not-on-any-agenda|not-speaking|not-their-words|too-long|turn-too-long|unknown)|session\/(closed|had-no-seat|not-closed|not-in-the-room|not-on-the-agenda|not-open))$/;

// Of coming in, and of the door: seldom met in a meeting, and fetched when they are.
const entering = /^(account\/(?!signed-out)|gateway\/)/;

const folder = new URL("../../pkg/text/catalogue/", import.meta.url);
// cached gives a function that computes its result once for the same arguments. The build asks for the same texts hundreds of times.
const cached = (compute, results = {}) => (...args) => results[args] ??= compute(...args);
const read = cached((path) => JSON.parse(readFileSync(new URL(path, folder), "utf8")));
// bookOf gives the texts of the files <book>-<subject>.json whose subject passes keep.
export const bookOf = (book, language, keep = () => true) => Object.assign({}, ...readdirSync(new URL(language, folder)).sort()
  .filter((file) => file.startsWith(`${book}-`) && keep(file.slice(book.length + 1, -".json".length)))
  .map((file) => read(`${language}/${file}`)));
const codes = cached((language) => Object.entries(bookOf("codes", language)).sort(([a], [b]) => a < b ? -1 : 1));
const pagesOf = cached((language) => bookOf("page", language));
// These parts come with the screens that say them, so that the meeting does not wait for them.
export const partsApart = ["attendance", "behind", "charter", "choosing", "comparing", "correcting", "documents", "entering", "following", "forgetting", "group", "hands", "inquiring", "leading", "passkeys", "past", "preparing", "profile", "refusals", "tasks", "blind", "home", "notebook", "since", "unsent"];
// own gives the client's texts of the parts that pass keep. "@:<key>" stands for a text of the pages; its easy Italian is that of the pages too.
function own(language, keep) {
  const texts = bookOf("web", language, keep), pages = pagesOf(language);
  for (const [key, text] of Object.entries(language === "it-x-facile" ? bookOf("web", "it", keep) : texts)) {
    if (typeof text !== "string" || !text.startsWith("@:")) continue;
    const shared = pages[text.slice(2)];
    if (shared) texts[key] = shared;
    else if (language !== "it-x-facile") throw new Error(`${key} in ${language} refers to a text that does not exist: ${text}`);
  }
  return texts;
}
// Refusals of a command, and what the parts behind the gateway say: fetched when the first of them is met. Areas that only a program meets are left out.
const refused = /^(ballots|capacity|command|decision|id|initiative|item|people|session|vault|workspace)\//;
const refusals = (language) => Object.fromEntries(codes(language).filter(([key]) => (refused.test(key) || entering.test(key)) && !single.includes(key) && !voting.test(key) && !room.test(key)));
// What the feeds refuse, and why an address gets nothing any more: said where subscriptions are managed.
const ofFeeds = /^feeds\/(webhook-|webhooks-|label-|days-|scope-|replay-|unknown$)/;
const feeds = (language) => Object.fromEntries(codes(language).filter(([key]) => ofFeeds.test(key)));
const catalogue = (language) =>
  Object.fromEntries(codes(language)
    .filter(([key]) => single.includes(key) || voting.test(key) || room.test(key) || areas.includes(key.split("/")[0]) && !inside.test(key) && !entering.test(key)));

const overItalian = (language, of) => language === "it-x-facile" ? { ...of("it"), ...of(language) } : of(language);

// Why a document cannot be read: said where one is brought.
const drafts = (language) => Object.fromEntries(codes(language).filter(([key]) => key.startsWith("draft/") || key === "minutes/refused"));

// wordsOf gives all texts of a language; easy Italian falls back to Italian.
export const wordsOf = cached((language) => overItalian(language, (l) => ({ ...catalogue(l), ...refusals(l), ...feeds(l), ...drafts(l), ...own(l) })));

// wordsApart gives those of one part, and without a part those that come at the start.
export const wordsApart = (language, part) => overItalian(language, (l) => part ? { ...(part === "refusals" ? refusals(l) : part === "following" ? feeds(l) : part === "past" ? drafts(l) : {}), ...own(l, (file) => file === part) } : { ...catalogue(l), ...own(l, (file) => !partsApart.includes(file)) });

export const ownWordsOf = own;

// Keys that the client makes from codes of the contract, or that browsers keep while Tavolo is updated: the build leaves them as they are.
export const longKeys = /^web\/(blind-|(session|item|decision)-phase-|error-|older$)/;

// shortKeys gives the client's other keys as built files have them: the letter of their part and their position in it. A fifth of the words were keys.
const parts = [undefined, ...partsApart];
const short = (part) => Object.keys(wordsApart("it", part)).filter((key) => key.startsWith("web/") && !longKeys.test(key));
const letter = (part) => String.fromCharCode(97 + parts.indexOf(part));
export const shortKeys = Object.fromEntries(parts.flatMap((part) => short(part).map((key, i) => [key, letter(part) + i.toString(36)])));

// wordsModule gives the script with the words of one part: those with short keys as a list, in order.
export function wordsModule(language, part) {
  const all = wordsApart(language, part), keys = short(part);
  const others = Object.fromEntries(Object.entries(all).filter(([key]) => !shortKeys[key]));
  return `const all=${JSON.stringify(others)};${JSON.stringify(keys.map((key) => all[key]))}.forEach((text,i)=>{all["${letter(part)}"+i.toString(36)]=text});export default all`;
}
