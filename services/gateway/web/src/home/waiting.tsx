// The one list of what waits for the person here, in the order of the server (docs/rules/ownership.md, 11).
import { now } from "../clock";
import type { OwnAgreementJson } from "../gen/tavolo/api/v1/agreement_pb";
import type { HomeEntryJson, HomeEntryKindJson } from "../gen/tavolo/api/v1/home_pb";
import { seat } from "../me";
import { Button } from "../parts/form";
import { everyMeeting, isAsked, stopAsking } from "../parts/influence";
import { Loaded } from "../parts/loaded";
import { dayLength, weekday } from "../parts/weekday";
import { titleOf } from "../parts/summary";
import { address, initiativeOf } from "../route";
import { own } from "../typed";
import { type Key, t, time, withWords } from "../words";
import { addressOf } from "./address";
import { type Start, whichGroup } from "./groups";
import { Details, Row } from "./row";

const vouching = () => withWords(import("../meeting/vouching"), "vouching");

const acts: Partial<Record<HomeEntryKindJson, [act: Key, icon: string]>> = {
  HOME_ENTRY_KIND_VOTE: ["web/home-vote", "i-vote"],
  HOME_ENTRY_KIND_MINUTES: ["web/home-minutes", "i-doc"],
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

const isInfluence = (entry: HomeEntryJson): boolean => entry.kind === "HOME_ENTRY_KIND_INFLUENCE";

const Disc = ({ icon }: { icon: string }) => <span class={`disc ${icon}`} />;

// Waiting also lists the meetings in progress. The first vote has the filled button, or else the first such meeting.
export function Waiting({ start }: { start: Start }) {
  const { meetings = [] } = start.view;
  const waiting = (start.view.waiting ?? [])
    .filter((entry) => !isInfluence(entry) || isAsked(entry.id ?? ""))
    .filter((entry) => entry.kind !== "HOME_ENTRY_KIND_REQUEST" || entry.letterRequests);
  const running = meetings.filter((m) => m.session?.phase === "SESSION_PHASE_OPEN");
  const firstVote = waiting.find((entry) => entry.kind === "HOME_ENTRY_KIND_VOTE");

  return (
    <ul class="rows" id="waiting">
      {running.map(({ workspace = "", session: { id = "", title, place } = {} }, i) => (
        <li key={`${workspace} ${id}`} class="next">
          <Row
            href={address.session(workspace, id)}
            mark={<Disc icon="i-calendar" />}
            heading={t("web/home-running")}
            button={i === 0 && !firstVote ? t("web/next-go") : undefined}
          >
            <span>{titleOf({ title })}</span>{" "}
            <Details parts={[whichGroup(start, workspace, id), place && own(place)]} />
          </Row>
        </li>
      ))}
      {waiting.map((entry) => (
        <li key={`${entry.kind} ${entry.workspace} ${entry.id} ${entry.number}`}>
          {entry.agreement ? (
            <Agreement start={start} entry={entry} agreement={entry.agreement} />
          ) : (
            <Entry start={start} entry={entry} button={entry === firstVote ? t("web/home-go-vote") : undefined} />
          )}
          {entry.kind === "HOME_ENTRY_KIND_UNCONFIRMED_END" && (
            <Loaded file={confirming}>{(m) => <m.ConfirmEnd entry={entry} />}</Loaded>
          )}
          {isInfluence(entry) && (
            <p class="text-buttons">
              <Button look="plain" onClick={() => stopAsking(entry.id ?? "")}>
                {t("web/home-not-now")}
              </Button>
              <Button look="plain" onClick={() => stopAsking(everyMeeting)}>
                {t("web/home-never")}
              </Button>
            </p>
          )}
        </li>
      ))}
      {running.length + waiting.length === 0 && (
        <li class="row nothing-waits">
          <Disc icon="i-check" />
          <div>
            <b>{t("web/home-nothing")}</b> <span>{t("web/home-nothing-what")}</span>
          </div>
        </li>
      )}
    </ul>
  );
}

function Entry({ start, entry, button }: { start: Start; entry: HomeEntryJson; button: string | undefined }) {
  const [act, icon] = acts[entry.kind ?? "HOME_ENTRY_KIND_UNSPECIFIED"] ?? ["web/home-look", "i-doc"];
  const n = entry.letterRequests || (entry.number ?? 1);
  return (
    <Row href={addressOf(entry)} mark={<Disc icon={icon} />} heading={t(act, { n })} button={button}>
      <span>{titleOf(entry)}</span> {entry.late && <span class="status stop i-warn">{t("web/home-late")}</span>}{" "}
      <Details parts={[deadline(entry), whichGroup(start, entry.workspace, entry.id)]} />
    </Row>
  );
}

function Agreement({ start, entry, agreement }: { start: Start; entry: HomeEntryJson; agreement: OwnAgreementJson }) {
  const { workspace = "", id = "" } = entry;
  const participant = seat(workspace, initiativeOf(id)) ?? "";
  const day = agreement.decidedAt && weekday(Date.parse(agreement.decidedAt));
  return (
    <div class="pt-3">
      <Details parts={[day, deadline(entry), whichGroup(start, workspace, id)]} />
      <Loaded file={vouching}>
        {(m) => (
          <m.Vouch key={agreement.version} workspace={workspace} participant={participant} agreement={agreement} />
        )}
      </Loaded>
    </div>
  );
}

// deadline names the last day, and the hour if the entry ends today or tomorrow.
export function deadline({ at, wholeDay }: HomeEntryJson): string | undefined {
  if (!at) return undefined;

  const day = weekday(Date.parse(at));
  const near = [now(), now() + dayLength].map(weekday).indexOf(day);
  if (near < 0) return t("web/home-by", { day });

  const name = t(near === 0 ? "web/home-today" : "web/home-tomorrow");
  return wholeDay ? t("web/home-by", { day: name }) : t("web/home-by-hour", { day: name, time: time(at) });
}
