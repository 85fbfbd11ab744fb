// Who is at the table, and how they are called.
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type People, isMember, people } from "../record/people";
import { own } from "../typed";
import type { Option } from "./form";
import { type Key, t } from "../words";

export { type People, isMember, people };

// named gives the name that somebody goes by, or their alias.
export function named(all: People, participant: string | undefined): string {
  const p = all.get(participant ?? "");
  return p ? called(p) : t("web/somebody");
}

// alias returns what stands for a person whose name is not shown. pkg/formats/doc/people.go has the same rule, and explains it.
function alias({ ref = "" }: ParticipantViewJson): string {
  const [, n = ref, hex] = /^(?:t(\d+)|p-([\da-f]{4})[\da-f]{6})$/.exec(ref) ?? [];
  return /^\S+$/.test(ref) ? t("web/participant-n", { n: hex ? String(Number.parseInt(hex, 16)) : n }) : ref || t("web/somebody");
}

// called is the one rule by which people are named where somebody is chosen from a list: two of one name have a number, the same everywhere.
export const called = (p: ParticipantViewJson): string =>
  p.forgotten ? t("web/forgotten") : own(p.name || alias(p)) + (p.name && p.namesake ? ` (${p.namesake})` : "");

// toChoose gives the lines of a list in which one person is chosen. They are in the order in which one looks for a name.
export const toChoose = <T extends { participant?: string }>(list: T[], name: (one: T) => string): Option[] =>
  list.map((p) => ({ value: p.participant ?? "", label: name(p) })).sort((a, b) => a.label.localeCompare(b.label));

// someone gives those lines for participants, after a first line for no one.
export const someone = (list: ParticipantViewJson[], none: Key): Option[] => [{ value: "", label: t(none) }, ...toChoose(list, called)];

// onWall is how people are called where everybody reads: whoever refuses that their name is shown goes by their alias, also on the screen of who leads.
export const onWall = (list: ParticipantViewJson[] | undefined): ParticipantViewJson[] => (list ?? []).map((p) =>
  (p.consents ?? []).some((c) => c.consent === "name_in_minutes" && !c.given && !c.unasked) ? { ...p, name: "" } : p);
