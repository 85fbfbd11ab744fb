// Compares and shortens texts that name members. recognise.ts finds the names.
import { articles } from "../../../../pkg/text/markedtext/titles.json";
import { type NameFinder, nameFinder } from "./recognise";

const word = /[\p{L}\p{N}\p{M}]+/gu;

// A hidden title takes its article along, so that "al sig. Bassi" is shown as "a […]".
const withoutArticles = (text: string): string =>
  text.replace(/(\p{L}+['’]?)\s*/gu, (whole, typed: string) => {
    const form = typed.toLowerCase().replace("’", "'");
    const [preposition] = Object.entries(articles).find((row) => row.flat().includes(form)) ?? [];
    return preposition ? `${preposition} ` : whole;
  });

// isShownAs reports whether the server shows a typed text as `shown`, which has a gap for each hidden name.
export function isShownAs(typed = "", shown = ""): boolean {
  if (!shown.includes("[…]")) return typed === shown;

  const pieces = withoutArticles(shown)
    .split("[…]")
    .map((piece) => piece.replace(/[^\p{L}\p{N}]/gu, (sign) => `\\u{${hex(sign)}}`));
  return new RegExp(`^${pieces.join(".+")}$`, "u").test(withoutArticles(typed));
}

const hex = (sign: string): string => (sign.codePointAt(0) ?? 0).toString(16);

// finderOfNames is for a draft, whose people the server does not know yet. It finds whole names and their longer words.
export function finderOfNames(names: string[]): NameFinder {
  const words = names.flatMap((name) => name.match(word) ?? []).filter((text) => /\p{L}{3}/u.test(text));
  const forms = [...names.map((text) => ({ text })), ...words.map((text) => ({ text, needsCapital: true }))];
  return nameFinder(forms.map((form) => ({ ...form, participants: [form.text] })));
}
