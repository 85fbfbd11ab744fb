// The consents that a person gives or refuses on their profile.
import { useState } from "preact/hooks";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Choice, type Problems } from "../parts/form";
import { besideName, research } from "./unasked";
import { Research } from "./whom";
import { type Key, t } from "../words";

const yesNo = (id: string, yes: Key, no: Key) => ({ id, options: [{ value: "yes", label: t(yes) }, { value: "no", label: t(no) }] });
const shown = (answer: boolean | undefined) => answer === undefined ? undefined : answer ? "yes" : "no";

const consents = [
  { code: "name_in_minutes", label: "web/consent-name", what: "web/consent-name-what", missing: "web/consent-name-missing" },
  { code: "words_in_minutes", label: "web/consent-words", what: "web/consent-words-what", missing: "web/consent-words-missing" },
  { code: "research", label: "web/consent-research", what: "web/consent-research-what", missing: "web/consent-research-missing" },
] as const;

export type ConsentAnswers = Record<string, boolean | undefined>;

export function Consents({ id, codes, answers, set }: { id: string; codes: string[]; answers: ConsentAnswers; set: (answers: ConsentAnswers) => void }) {
  if (codes.includes(research)) return <Research id={`${id}-${research}`} answer={answers[research]} set={(given) => set({ [research]: given })} />;
  return (
    <>
      <p class="know notice">{t("web/consents-what")}</p>
      {consents.filter((c) => codes.includes(c.code)).map((c) => (
        <Choice key={c.code} {...yesNo(`${id}-${c.code}`, "web/consent-yes", "web/consent-no")} label={t(c.label)} hint={t(c.what)} value={shown(answers[c.code])}
          set={(v) => set({ ...answers, [c.code]: v === "yes" })} />
      ))}
    </>
  );
}

export function consentProblems(id: string, codes: string[], answers: ConsentAnswers): Problems {
  const open = consents.filter((c) => codes.includes(c.code) && answers[c.code] === undefined);
  return Object.fromEntries(open.map((c) => [`${id}-${c.code}`, { key: c.missing }]));
}

export const gives = (p: ParticipantViewJson | undefined, consent: string): boolean => (p?.consents ?? []).some((c) => c.consent === consent && c.given);

// useConsents holds the answers; what somebody said before stands there already, and what nobody asked is open.
export function useConsents(before?: ParticipantViewJson): [ConsentAnswers, (answers: ConsentAnswers) => void] {
  return useState<ConsentAnswers>(Object.fromEntries((before?.consents ?? []).filter((c) => c.consent !== besideName && !c.unasked).map((c) => [c.consent ?? "", c.given ?? false])));
}
