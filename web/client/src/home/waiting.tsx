// The one list of what waits for the person here, in the order of the server (docs/rules/ownership.md, 11).
import { GroupCards } from "../entering/cards";
import type { HomeEntryJson, HomeEntryKindJson } from "../gen/tavolo/api/v1/home_pb";
import { runs } from "../me";
import { meetingTitle } from "../notetexts";
import { Button } from "../parts/form";
import { everyMeeting, stopAsking } from "../parts/influence";
import { Loaded } from "../parts/loaded";
import { maxPaperNames, useNeedsPaper } from "../parts/paper";
import { titleOf } from "../parts/summary";
import { dayOf, inDays, weekday } from "../record/weekday";
import { isMeeting } from "../record/sessionkind";
import { initiativeOf } from "../route";
import { type Key, list, t, time, withWords } from "../words";
import { addressOf } from "./address";
import { PrivateQuestions } from "./private";
import { Details, Disc, Row } from "./row";
import type { GroupRef, Start } from "./start";

const acts: Partial<Record<HomeEntryKindJson, [act: Key, icon: string]>> = {
  HOME_ENTRY_KIND_VOTE: ["web/home-vote", "i-vote"],
  HOME_ENTRY_KIND_AGREEMENT: ["web/home-minutes", "i-doc"],
  HOME_ENTRY_KIND_MISSED_MEETING: ["web/home-missed", "i-doc"],
  HOME_ENTRY_KIND_UNSENT_MINUTES: ["web/home-send-minutes", "i-doc"],
  HOME_ENTRY_KIND_PROPOSAL: ["web/home-proposal", "i-pen"],
  HOME_ENTRY_KIND_UNASKED_MEMBERS: ["web/home-ask", "i-person"],
  HOME_ENTRY_KIND_RULE_LACKS_SIDES: ["web/home-rule-unmet", "i-person"],
  HOME_ENTRY_KIND_DATES: ["web/home-dates", "i-calendar"],
  HOME_ENTRY_KIND_QUESTIONNAIRE: ["web/home-questionnaire", "i-ask"],
  HOME_ENTRY_KIND_TASK: ["web/home-task", "i-done"],
  HOME_ENTRY_KIND_IMPLEMENTATION: ["web/home-implement", "i-done"],
  HOME_ENTRY_KIND_CONFIRMATION: ["web/home-confirm", "i-pen"],
  HOME_ENTRY_KIND_REQUEST: ["web/home-request", "i-pen"],
  HOME_ENTRY_KIND_ENDORSEMENT: ["web/home-endorse", "i-pen"],
  HOME_ENTRY_KIND_SETTLEMENT: ["web/home-settlement", "i-doc"],
  HOME_ENTRY_KIND_BALLOT_CLAIM: ["web/home-claim", "i-vote"],
  HOME_ENTRY_KIND_DISPUTE: ["web/home-dispute", "i-doc"],
  HOME_ENTRY_KIND_INQUIRY: ["web/home-inquiry", "i-ask"],
  HOME_ENTRY_KIND_FORGOTTEN_MEETING: ["web/home-forgotten", "i-calendar"],
  HOME_ENTRY_KIND_UNCONFIRMED_END: ["web/home-unconfirmed", "i-calendar"],
  HOME_ENTRY_KIND_COUNT: ["web/home-count", "i-vote"],
  HOME_ENTRY_KIND_INFLUENCE: ["web/home-influence", "i-ask"],
};

const confirming = () => withWords(import("./confirmend"), "preparing");

export const isVote = (entry: HomeEntryJson): boolean => entry.kind === "HOME_ENTRY_KIND_VOTE";

// The cards load by themselves, so home.css hides the section while it is empty.
export function Waiting({ start, group, entries }: { start: Start; group: GroupRef; entries: HomeEntryJson[] }) {
  const firstVote = entries.find(isVote);
  const coming = (start.view.meetings ?? []).map(({ session }) => session).filter(isMeeting);
  const next = coming.find((session) => session?.phase !== "SESSION_PHASE_CALLED_OFF")?.id;

  return (
    <section class="part to-do" aria-labelledby="to-do">
      <h2 id="to-do">{t("web/home-waits")}</h2>
      {runs(group.workspace, group.initiative) && <GroupCards {...group} />}
      <ul class="rows" id="waiting">
        {entries.map((entry) => (
          <li key={`${entry.kind} ${entry.id} ${entry.number}`}>
            <Entry entry={entry} nextMeeting={next} isNextStep={entry === firstVote} />
            <Answers entry={entry} />
          </li>
        ))}
      </ul>
      {!runs(group.workspace, group.initiative) && <PrivateQuestions {...group} />}
    </section>
  );
}

interface EntryProps {
  entry: HomeEntryJson;
  nextMeeting?: string | undefined;
  isNextStep?: boolean;
}

export function Entry({ entry, nextMeeting, isNextStep }: EntryProps) {
  const [key, icon] = acts[entry.kind ?? "HOME_ENTRY_KIND_UNSPECIFIED"] ?? ["web/home-look", "i-doc"];
  const n = entry.letterRequests || entry.number || 1;
  const act = t(key, { n, name: entry.proposer || t("web/outcome-one-member") });
  const [heading, subject] = entry.kind === "HOME_ENTRY_KIND_TASK" ? [titleOf(entry), act] : [act, subjectOf(entry)];
  const lacksMeeting = entry.kind === "HOME_ENTRY_KIND_PROPOSAL" && !nextMeeting;

  return (
    <Row
      href={addressOf(entry, nextMeeting)}
      mark={<Disc icon={icon} />}
      heading={heading}
      button={isNextStep ? t("web/home-go-vote") : undefined}
    >
      <Details parts={[subject, deadline(entry), lacksMeeting && t("web/home-plan-first")]} />{" "}
      {entry.late && <span class="status stop i-warn">{t("web/home-late")}</span>}
      {entry.kind === "HOME_ENTRY_KIND_UNSENT_MINUTES" && <OnPaper entry={entry} />}
    </Row>
  );
}

function subjectOf(entry: HomeEntryJson): string {
  if (entry.agreement) return meetingTitle({ openedAt: entry.agreement.decidedAt ?? "" });
  if (entry.kind === "HOME_ENTRY_KIND_RULE_LACKS_SIDES") return t("web/home-rule-unmet-why");
  return entry.kind === "HOME_ENTRY_KIND_UNASKED_MEMBERS"
    ? t("web/home-unasked", { n: entry.number ?? 0 })
    : titleOf(entry);
}

function OnPaper({ entry: { workspace = "", id = "" } }: { entry: HomeEntryJson }) {
  const names = useNeedsPaper(workspace, initiativeOf(id));
  const key = names.length > maxPaperNames ? "web/home-paper-n" : "web/home-paper";
  return <Details parts={[names.length > 0 && t(key, { n: names.length, names: list(names) })]} />;
}

// Answers has the buttons that settle an entry without opening it.
function Answers({ entry }: { entry: HomeEntryJson }) {
  const putOff = (label: Key, id = entry.id ?? "") => (
    <Button look="plain" onClick={() => stopAsking(id)}>
      {t(label)}
    </Button>
  );

  switch (entry.kind) {
    case "HOME_ENTRY_KIND_UNCONFIRMED_END":
      return <Loaded file={confirming}>{(m) => <m.ConfirmEnd entry={entry} />}</Loaded>;
    case "HOME_ENTRY_KIND_UNASKED_MEMBERS":
      return <p class="text-buttons">{putOff("web/home-never")}</p>;
    case "HOME_ENTRY_KIND_INFLUENCE":
      return (
        <p class="text-buttons">
          {putOff("web/home-not-now")}
          {putOff("web/home-never", everyMeeting)}
        </p>
      );
    default:
      return null;
  }
}

// deadline names the last day, and the hour if the entry ends today or tomorrow.
function deadline({ at, wholeDay }: HomeEntryJson): string | undefined {
  if (!at) return undefined;

  const day = weekday(Date.parse(at));
  const near = [0, 1].map(inDays).indexOf(dayOf(Date.parse(at)));
  if (near < 0) return t("web/home-by", { day });

  const name = t(near === 0 ? "web/home-today" : "web/home-tomorrow");
  return wholeDay ? t("web/home-by", { day: name }) : t("web/home-by-hour", { day: name, time: time(at) });
}
