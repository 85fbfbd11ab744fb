// What asks for nothing: what came of the group's requests, and what others have done since the last meeting.
import { now } from "../clock";
import type { HomeEntryJson, HomeEntryKindJson } from "../gen/tavolo/api/v1/home_pb";
import type { SummaryJson } from "../gen/tavolo/feed/v1/summary_pb";
import { Came } from "../parts/badges";
import { addressee, partAccepted, sentences, wordsInList } from "../parts/outcomewords";
import { Section } from "../parts/screen";
import { titleOf } from "../parts/summary";
import { type Key, day, t } from "../words";
import { addressOf } from "./address";
import { Details, Row } from "./row";
import { waitLength } from "./waitlength";

const reports: Partial<Record<HomeEntryKindJson, Key>> = {
  HOME_ENTRY_KIND_WRITTEN_FOR_MANAGEMENT: "web/home-written",
  HOME_ENTRY_KIND_VOTE_CANCELLED: "web/home-cancelled",
  HOME_ENTRY_KIND_BALLOT_CORRECTED: "web/home-corrected",
  HOME_ENTRY_KIND_RESULT: "web/home-result",
  HOME_ENTRY_KIND_PROPOSAL_ACCEPTED: "web/home-proposal-accepted",
  HOME_ENTRY_KIND_PROPOSAL_REFUSED: "web/home-proposal-refused",
};

export function News({ entries = [] }: { entries: HomeEntryJson[] | undefined }) {
  if (entries.length === 0) return null;

  return (
    <Section id="news" title={t("web/home-news")}>
      <ul class="rows">
        {entries.map((entry) => (
          <li key={`${entry.kind} ${entry.workspace} ${entry.id}`}>
            <Row href={addressOf(entry)} heading={titleOf(entry)}>
              <Report entry={entry} /> <Details parts={[sentences(wordsInList(entry.decision?.summary))]} />
            </Row>
          </li>
        ))}
      </ul>
    </Section>
  );
}

function Report({ entry: { kind, decision, at, reason } }: { entry: HomeEntryJson }) {
  const key = kind && reports[kind];
  return (
    <span>
      {decision && <Came d={decision} />} {key && t(key, { day: at ? day(at) : "" })} {reason && <q>{reason}</q>}
    </span>
  );
}

export function Requests({ entries = [] }: { entries: HomeEntryJson[] | undefined }) {
  if (entries.length === 0) return null;

  return (
    <Section id="requests" title={t("web/home-requests")}>
      <ul class="rows">
        {entries.map((entry) => (
          <li key={entry.id}>
            <Row href={addressOf(entry)} heading={titleOf(entry)}>
              <span class="facts-line">
                <Came d={entry.decision ?? {}} /> <Details parts={[progress(entry.decision?.summary)]} />
              </span>
            </Row>
          </li>
        ))}
      </ul>
    </Section>
  );
}

// progress adds to a request's label who refused it or how long it has waited, the reason, and the day.
function progress(summary: SummaryJson = {}): string {
  const { answer, sentAt = "", passedOnAt, body } = summary.request ?? {};
  const wait = sentAt && /waiting|passed_on/.test(summary.label ?? "") ? waitLength(Date.parse(sentAt), now()) : null;

  let course = "";
  if (wait && wait.n > 0) course = t(wait.inMonths ? "web/home-waited-months" : "web/home-waited-days", { n: wait.n });
  else if (answer === "no") course = t("web/home-answered-by", { to: (passedOnAt && body) || addressee(summary) });
  else course = partAccepted(summary);
  return sentences({ ...wordsInList(summary), whose: "", course });
}
