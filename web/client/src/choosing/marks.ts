// The marks of a ballot among several options, before and after it is sent. Pure functions.
import { optionInLanguage } from "../gaps";
import type { DecisionViewJson, OptionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { MarkJson, RuleJson, SelectionJson } from "../gen/tavolo/event/v1/decision_pb";
import { list, t } from "../words";

export const none = "none";

// Marks maps the id of an option to its number: 1 if it is chosen, its number of dots, or its rank from 1.
export type Marks = Record<string, number>;

export const titleOf = (o: OptionViewJson | undefined): string =>
  o?.id === none ? t("web/none-of-these") : optionInLanguage(o?.title) || o?.id || "";

export const titled = (d: DecisionViewJson, id: string | undefined): string =>
  titleOf(d.options?.find((o) => o.id === id) ?? { id: id ?? "" });

export const marksOf = (s: SelectionJson | undefined): Marks =>
  Object.fromEntries((s?.marks ?? []).map((m) => [m.option ?? "", m.number ?? 0]));

export const selectionOf = (marks: Marks): SelectionJson => ({
  marks: Object.entries(marks)
    .filter(([, n]) => n > 0)
    .map(([option, number]): MarkJson => ({ option, number })),
});

// inOrder returns the options that have a rank, the best first.
export const inOrder = (marks: Marks): string[] =>
  Object.keys(marks)
    .filter((id) => (marks[id] ?? 0) > 0)
    .sort((a, b) => (marks[a] ?? 0) - (marks[b] ?? 0));

const placed = (order: string[]): Marks => Object.fromEntries(order.map((id, i) => [id, i + 1]));

// marked returns the marks after a tap on an option. "None of these" excludes every other option, except in a
// ranking, where it has a rank of its own.
export function marked(rule: RuleJson | undefined, marks: Marks, id: string): Marks {
  const on = (marks[id] ?? 0) > 0;
  if (rule?.method === "METHOD_RANKED") {
    const order = inOrder(marks);
    return placed(on ? order.filter((o) => o !== id) : [...order, id]);
  }
  if (rule?.method === "METHOD_ONE" || id === none) return on && rule?.method !== "METHOD_ONE" ? {} : { [id]: 1 };
  const { [none]: _, [id]: was, ...others } = marks;
  return was ? others : { ...others, [id]: 1 };
}

// moved returns the ranking after an option moved by `by` ranks: -1 is up, 1 is down.
export function moved(marks: Marks, id: string, by: number): Marks {
  const order = inOrder(marks),
    at = order.indexOf(id),
    to = Math.min(Math.max(at + by, 0), order.length - 1);
  order.splice(to, 0, ...order.splice(at, 1));
  return placed(order);
}

// dotted adds `by` dots to an option. It changes nothing if the rule does not allow the result.
export function dotted(rule: RuleJson | undefined, marks: Marks, id: string, by: number): Marks {
  const { [none]: _, ...dots } = marks,
    left = (rule?.dots ?? 0) - Object.values(dots).reduce((sum, n) => sum + n, 0),
    now = (dots[id] ?? 0) + by;
  return now < 0 || now > (rule?.most ?? 0) || by > left ? dots : { ...dots, [id]: now };
}

// said describes a selection in words.
export function said(d: DecisionViewJson, s: SelectionJson | undefined): string {
  const marks = marksOf(s),
    method = d.charter?.rule?.method;
  if (method === "METHOD_RANKED")
    return inOrder(marks)
      .map((id) => t("web/option-at", { n: marks[id] ?? 0, what: titled(d, id) }))
      .join(" ");
  return list(
    Object.keys(marks).map((id) =>
      method === "METHOD_DOTS" && id !== none
        ? t("web/option-dots", { what: titled(d, id), n: marks[id] ?? 0 })
        : titled(d, id),
    ),
  );
}

// shuffled returns the options in a random order that stays the same for one person, so that no option profits from
// being first. "None of these" stays last.
export function shuffled(options: OptionViewJson[], own: string): OptionViewJson[] {
  const draw = (id: string): number => {
    let h = 2166136261; // FNV-1a
    for (const c of `${own} ${id}`) h = Math.imul(h ^ (c.codePointAt(0) ?? 0), 16777619);
    return (h ^ (h >>> 15)) >>> 0;
  };
  return [...options].sort(
    (a, b) => Number(a.id === none) - Number(b.id === none) || draw(a.id ?? "") - draw(b.id ?? ""),
  );
}
