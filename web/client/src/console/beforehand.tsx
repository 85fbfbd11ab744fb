// What members wrote on an item before the meeting reached it (docs/rules/ownership.md, 5).
import { ask, groupOf, useAsked } from "../api";
import { now } from "../clock";
import type { ContributionViewJson, ItemViewJson, SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import type { Here } from "../meeting/here";
import { isGone } from "../meeting/said";
import { named, people } from "../parts/people";
import { moment } from "../parts/sessions";
import { t } from "../words";

const maxOtherMeetings = 4; // each costs a request when an item begins

export const writtenBeforehand = ({
  fromCalledOff = [],
  contributions = [],
}: Pick<ItemViewJson, "fromCalledOff" | "contributions">): ContributionViewJson[] =>
  [...fromCalledOff, ...contributions.filter((c) => c.beforehand)].filter((c) => !isGone(c));

// loadFromOtherMeetings returns what was written on an item for the nearest other meetings, because an item can be
// postponed or brought forward.
async function loadFromOtherMeetings({ workspace, initiative, session }: Here, item: string, signal: AbortSignal) {
  const group = await ask("InitiativeService/GetInitiative", groupOf(workspace, initiative), signal);
  const distance = (s: SessionSummaryJson) => Math.abs(Date.parse(moment(s) ?? "") - now()) || 0;
  const nearest = (group.sessions ?? [])
    .filter((s) => s.id !== session && s.phase !== "SESSION_PHASE_CALLED_OFF")
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, maxOtherMeetings);

  const lists = await Promise.all(
    nearest.map(({ id = "" }) => ask("ItemService/ListContributions", { workspace, item, session: id }, signal)),
  );
  return { written: lists.flatMap(writtenBeforehand), members: people(group.participants) };
}

export function Beforehand({ here, item }: { here: Here; item: ItemViewJson }) {
  const id = item.id ?? "";
  const others = useAsked(`written ${id}`, (signal) => loadFromOtherMeetings(here, id, signal));
  const written = [...(others.data?.written ?? []), ...writtenBeforehand(item)];
  if (written.length === 0) return null;

  const all = new Map([...(others.data?.members ?? []), ...here.all]);
  return (
    <section class="console-written" aria-labelledby="written">
      <h3 id="written">{t("web/console-written")}</h3>
      <ul>
        {written.map((c) => (
          <li key={`${c.sequence} ${c.number}`}>
            <span class="who">{named(all, c.by)}</span>{" "}
            {!here.all.get(c.by ?? "")?.present && <span class="note">{t("web/room-away")}</span>}
            <p class="text">{c.text || t("web/text-left-out")}</p>
          </li>
        ))}
      </ul>
    </section>
  );
}
