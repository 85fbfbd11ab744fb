// The consents that a person gives or refuses on their profile.
import { useState } from "preact/hooks";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Choice } from "../parts/form";
import { OwnReaders } from "../parts/ownreaders";
import { type Key, t } from "../words";
import { nameInMinutes } from "./answer";
import { besideName, research } from "./unasked";
import { Research, researchFold } from "./whom";

interface Texts {
  label: Key;
  readers: Key;
  missing: Key;
  fold: [Key, Key];
}

const name: Texts = {
  label: "web/consent-name",
  readers: "web/who-reads-name",
  missing: "web/consent-name-missing",
  fold: ["web/consent-name-stays", "web/consent-name-stays-where"],
};
const words: Texts = {
  label: "web/consent-words",
  readers: "web/who-reads-quoted",
  missing: "web/consent-words-missing",
  fold: ["web/consent-words-stay", "web/consent-words-stay-what"],
};

const textsOf = (code: string): Texts => (code === nameInMinutes ? name : words);
export const foldOf = (code: string): [Key, Key] => (code === research ? researchFold : textsOf(code).fold);
export const missingOf = (code: string): Key =>
  code === research ? "web/consent-research-missing" : textsOf(code).missing;

interface Props {
  id: string;
  code: string;
  answer: boolean | undefined;
  set: (answer: boolean) => void;
}

export function Consent({ code, ...props }: Props) {
  if (code === research) return <Research {...props} />;

  const { id, answer, set } = props;
  const { label, readers } = textsOf(code);
  return (
    <>
      <div class="radio-cards">
        <Choice
          id={id}
          label={t(label)}
          hint={t("web/consents-what")}
          options={[
            { value: "true", label: t("web/consent-yes") },
            { value: "false", label: t("web/consent-no") },
          ]}
          value={answer === undefined ? undefined : String(answer)}
          set={(value) => set(value === "true")}
        />
      </div>
      <OwnReaders named line={code !== nameInMinutes && !answer ? "web/who-reads-quoted-no" : readers} />
    </>
  );
}

export const gives = (p: ParticipantViewJson | undefined, consent: string): boolean =>
  (p?.consents ?? []).some((c) => c.consent === consent && c.given);

// useConsents begins with the answers that are recorded. A consent that no one asked for has none.
export const useConsents = (before?: ParticipantViewJson) =>
  useState<Record<string, boolean | undefined>>(
    Object.fromEntries(
      (before?.consents ?? [])
        .filter((c) => c.consent !== besideName && !c.unasked)
        .map((c) => [c.consent ?? "", c.given ?? false]),
    ),
  );
