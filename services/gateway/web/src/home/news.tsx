// What happened recently and asks for nothing: decisions, results, and the answers to one's own proposals.
import type { HomeEntryJson, HomeEntryKindJson } from "../gen/tavolo/api/v1/home_pb";
import { Came } from "../parts/badges";
import { outcomeWords, sentences } from "../parts/outcomewords";
import { Section } from "../parts/screen";
import { titleOf } from "../parts/summary";
import { type Key, day, t } from "../words";
import { addressOf } from "./address";
import { type Start, whichGroup } from "./groups";
import { Details, Row } from "./row";

const reports: Partial<Record<HomeEntryKindJson, Key>> = {
  HOME_ENTRY_KIND_WRITTEN_FOR_MANAGEMENT: "web/home-written",
  HOME_ENTRY_KIND_VOTE_CANCELLED: "web/home-cancelled",
  HOME_ENTRY_KIND_BALLOT_CORRECTED: "web/home-corrected",
  HOME_ENTRY_KIND_ANSWERED: "web/home-answered",
  HOME_ENTRY_KIND_RESULT: "web/home-result",
  HOME_ENTRY_KIND_PROPOSAL_WAITS: "web/home-proposal-waits",
  HOME_ENTRY_KIND_PROPOSAL_ACCEPTED: "web/home-proposal-accepted",
  HOME_ENTRY_KIND_PROPOSAL_REFUSED: "web/home-proposal-refused",
};

export function News({ start }: { start: Start }) {
  const { news = [] } = start.view;
  if (news.length === 0) return null;

  return (
    <Section id="news" title={t("web/home-news")}>
      <ul class="rows">
        {news.map((entry) => (
          <li key={`${entry.kind} ${entry.workspace} ${entry.id}`}>
            <Row href={addressOf(entry)} heading={titleOf(entry)}>
              <Report entry={entry} /> <Details parts={[sentences(outcomeWords(entry.decision?.summary))]} />{" "}
              <Details parts={[whichGroup(start, entry.workspace, entry.id)]} />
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
