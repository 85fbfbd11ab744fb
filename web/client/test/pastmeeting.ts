import type { InitiativeViewJson, StandingRuleViewJson } from "../src/gen/tavolo/api/v1/record_pb";
import { fileOf } from "../src/past/file";
import { type Decided, type Meeting, blank, decided, member, person, point } from "../src/past/meeting";

export const sole = { participant: "x2", ref: "Associazione Sole", name: "Bruno Sasso" };
export const monti = { participant: "x3", ref: "p3", name: "Bruno Monti" };
export const ada = { participant: "x1", ref: "u1", name: "Ada Riva", constituency: "user" };
export const view: InitiativeViewJson = {
  initiative: { id: "csm", title: "Orari", scope: "SCOPE_AREA", area: "AREA_OTHER" },
  participants: [ada, sole, monti],
};

interface File {
  session: Record<string, unknown>;
  participants: Record<string, unknown>[];
  items: { contributions?: object[]; decisions?: Record<string, unknown>[] }[];
  initiative: object;
}

export const written = (m: Meeting, standingRules: StandingRuleViewJson[] = []): File =>
  JSON.parse(JSON.stringify(fileOf(m, "dsm", { ...view, standingRules })));

export const meeting = (d: Partial<Decided>, more: Partial<Meeting> = {}): Meeting => ({
  ...blank(),
  day: "2025-01-15",
  from: "16:00",
  people: [member(ada), { ...person("Mirto", "user"), id: "p-1" }],
  points: [{ ...point("Gita"), decisions: [{ ...decided("Al lago?"), kind: "decided", ...d }] }],
  ...more,
});

export const decision = (m: Meeting, ...rules: StandingRuleViewJson[]) =>
  written(m, rules).items[0]?.decisions?.[0] ?? {};

export const agreeing = { rule: { method: "METHOD_AGREEMENT" }, lastWord: "LAST_WORD_GROUP" } as const;
