// The two questions that a person answers in private: their side, and the consent to research. A facilitator asks them
// in the same words (web/pages/membership/ask.go).
import { useState } from "preact/hooks";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Check, Choice, type Problems, Select } from "../parts/form";
import { OwnReaders } from "../parts/ownreaders";
import { type Key, t } from "../words";
import "../parts/radiocards.css";

const unsaid = "unsaid";
const other = "other";
const mayBeEmployed = ["user", "family", "psw"];

const common: Record<string, Key> = {
  user: "web/capacity-user",
  family: "web/capacity-family",
  psw: "web/capacity-psw",
  professional: "web/capacity-professional",
  [other]: "web/capacity-others",
  [unsaid]: "web/capacity-unsaid",
};
const others: Record<string, Key> = {
  director: "web/capacity-director",
  researcher: "web/capacity-researcher",
  association: "web/capacity-association",
  institution: "web/capacity-institution",
  citizen: "web/capacity-citizen",
};

// sideAnswer returns the words with which a person names a side. A side that the department added has none.
export const sideAnswer = (side: string): Key | undefined => common[side] ?? others[side];

// `side` is empty until the person chooses.
interface WhomAnswer {
  side: string;
  employed: boolean;
}

// sitsFor returns the choice as the record states it.
export const sitsFor = ({ side, employed }: WhomAnswer) => ({
  constituency: side === unsaid ? "" : side,
  employedByDepartment: employed,
});

export const whomProblems = (id: string, { side }: WhomAnswer): Problems =>
  side === other ? { [`${id}-which`]: { key: "web/capacity-missing" } } : {};

// useWhom holds the choice, and begins with the one already recorded.
export const useWhom = (before?: ParticipantViewJson) =>
  useState<WhomAnswer>({ side: before?.constituency ?? "", employed: before?.employedByDepartment ?? false });

const options = (sides: Record<string, Key>) => Object.entries(sides).map(([value, key]) => ({ value, label: t(key) }));

interface Props<Answer> {
  id: string;
  answer: Answer;
  set: (answer: Answer) => void;
}

export function Whom({ id, answer: { side, employed }, set }: Props<WhomAnswer>) {
  const card = side && !common[side] ? other : side;
  const choose = (value: string) => set({ side: value, employed: employed && mayBeEmployed.includes(value) });
  return (
    <>
      <div class="radio-cards">
        <Choice
          id={id}
          label={t("web/capacity")}
          hint={t("web/capacity-use")}
          options={options(common)}
          value={card}
          set={choose}
        />
      </div>
      {card === other && (
        <Select
          id={`${id}-which`}
          label={t("web/capacity-which")}
          options={[{ value: other, label: "" }, ...options(others)]}
          value={side}
          set={choose}
        />
      )}
      {mayBeEmployed.includes(side) && (
        <Check
          id={`${id}-employed`}
          label={t("web/capacity-employed")}
          value={employed}
          set={(value) => set({ side, employed: value })}
        />
      )}
    </>
  );
}

export const SideReaders = () => <OwnReaders line="web/who-reads-side" />;
export const sideFold: [Key, Key] = ["web/side-in-group", "web/side-in-group-what"];
export const researchFold: [Key, Key] = ["web/research-if-no", "web/research-if-no-what"];

const seenByResearch: Key[] = ["web/research-side", "web/research-came", "web/research-spoke", "web/research-role"];

export function Research({ id, answer, set }: Omit<Props<boolean>, "answer"> & { answer: boolean | undefined }) {
  return (
    <div class="radio-cards in-row">
      <Choice
        id={id}
        label={t("web/consent-research")}
        hint={t("web/consent-research-what")}
        above={
          <>
            <ul>
              {seenByResearch.map((key) => (
                <li key={key}>{t(key)}</li>
              ))}
            </ul>
            <OwnReaders line="web/who-reads-research" />
          </>
        }
        options={options({ yes: "web/yes", no: "web/no" })}
        value={answer === undefined ? undefined : answer ? "yes" : "no"}
        set={(value) => set(value === "yes")}
      />
      <p class="hint">{t("web/consent-research-free")}</p>
    </div>
  );
}

export function ShowSide(props: { id: string; value: boolean; set: (shows: boolean) => void }) {
  return <Check {...props} label={t("web/capacity-beside")} hint={t("web/capacity-beside-hint")} />;
}
