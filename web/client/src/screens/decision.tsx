// What changes while people look at a decision: its ballot and its count, and the acts on it. The server has the page
// that people read, with the history, the rule and the roles.
import { ask, roomOf, useAsked, useSlowly } from "../api";
import { deskOf } from "../deciding/desk";
import { After } from "../deciding/later";
import { decisionNews } from "../deciding/news";
import { Standing } from "../deciding/stands";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { useLive } from "../live";
import { GroupNames } from "../marks/ofgroup";
import { evaluates } from "../me";
import { Phase } from "../parts/badges";
import { closes } from "../parts/closes";
import { Above } from "../parts/heading";
import { LiveNote } from "../parts/livenote";
import { Loaded } from "../parts/loaded";
import { A, Loading, Problem, Screen, Section } from "../parts/screen";
import { sourceLinks } from "../parts/sourcelinks";
import { speakNews, useChange } from "../parts/news";
import { asks, isOutcome } from "../parts/summary";
import { address, initiativeOf, sessionOf } from "../route";
import { dayAndTime, t, withWords } from "../words";

const inquiries = () => withWords(import("../deciding/inquiries"), "inquiring");

export function Decision({ workspace, id }: { workspace: string; id: string }) {
  const asked = useLive("DecisionService/GetDecision", { workspace, decision: id }, workspace, `decision:${id}`);
  const d = asked.data;
  useChange(evaluates(workspace, initiativeOf(id)) ? undefined : d, (before, after) => speakNews(decisionNews(before, after)));
  return (
    <Screen kind={t("web/decision")} title={d && asks(d)} asked={asked}>
      {d && <Content workspace={workspace} id={id} d={d} />}
    </Screen>
  );
}

// The record of an initiative says who everyone is, that of the session who is in the room.
function Content({ workspace, id, d }: { workspace: string; id: string; d: DecisionViewJson }) {
  const initiative = initiativeOf(id), session = sessionOf(id);
  // While people vote nothing of this changes but who came in; three hundred ballots are no reason to ask again.
  const slow = useSlowly(d.sequence), moved = d.phase === "DECISION_PHASE_OPEN" ? `${d.electors?.length} ${d.stopped}` : slow;
  const roll = useAsked(`${initiative} ${d.phase}`, (signal) => ask("GroupService/GetGroup", { workspace, initiative }, signal));
  const room = useAsked(`${session} ${d.phase} ${moved}`, async (signal) => [await ask("SessionService/GetSession", { ...roomOf(workspace, session), fewSeats: false }, signal).catch(() => undefined)]);
  if (roll.problem) return <Problem asked={roll} />;
  if (!roll.data || !room.data) return <Loading />;

  const desk = deskOf(workspace, d, room.data[0], roll.data.group?.participants ?? [], d.sequence ?? "0"), closed = d.phase === "DECISION_PHASE_CLOSED";
  return (
    <GroupNames workspace={workspace} initiative={initiative} session={session}>
      <p class="under">{!d.summary?.way && <Phase phase={d.phase} />} {d.closedAt ? t("web/closed-at", { when: dayAndTime(d.closedAt) }) : closes(d)}</p>
      <LiveNote />
      {sourceLinks(workspace, d.sources)}
      {!evaluates(workspace, initiative) && <Section id="result" title={t(d.phase === "DECISION_PHASE_OPEN" ? "web/voting-now" : "web/what-came-out")}><Above.Provider value={2}><Standing desk={desk} page /></Above.Provider></Section>}
      {isOutcome(d) && (desk.takesPart || desk.facilitates) && <Section id="acts" title={t("web/what-became")}><After desk={desk} /></Section>}
      {closed && ((d.inquiries ?? []).length > 0 || !desk.takesPart) && <Loaded file={inquiries}>{(m) => <m.Inquiries desk={desk} />}</Loaded>}
      <p><A class="link" href={address.decision(workspace, id)}>{t("web/decision-page")}</A></p>
    </GroupNames>
  );
}
