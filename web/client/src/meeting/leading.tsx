// Who leads the meeting when whoever usually does is away or hands it over, and what waits for whoever leads. Fetched when there is something of it to show.
import type { LeadAskJson, WaitingJson } from "../gen/tavolo/api/v1/record_pb";
import { ask, useAsked } from "../api";
import { Button, Notice } from "../parts/form";
import { Many, enumerate } from "../parts/many";
import { called, named } from "../parts/people";
import { ArrivalsInMeeting, Double, doubleQuestion } from "../entering/arrivals";
import { A } from "../parts/screen";
import { runs } from "../me";
import { address } from "../route";
import { type Key, t } from "../words";
import { Trouble, useDoing } from "./doing";
import type { Here } from "./here";
import { Settle } from "../parts/settle";
import { Spoken } from "../parts/voice";
import { TurnTo } from "./turnto";
import { Proposed } from "./proposed";
import { together } from "./waiting";

const of = (here: Here) => ({ workspace: here.workspace, session: here.session });

// Leading says who leads when that is not whoever runs the initiative, who asks to, and, to whoever leads, what waits for them.
export const Leading = ({ here }: { here: Here }) => <><Leader here={here} /><Requests here={here} /></>;

export function Leader({ here }: { here: Here }) {
  const doing = useDoing(), who = here.view.lead?.participant, own = who === here.mine;
  const back = () => void doing.tell("SessionService/HandOverLead", { ...of(here), participant: "" });
  if (!who) return null;
  return (
    <Notice look="know">
      <p><Spoken>{own ? t("web/lead-you") : t("web/lead-who", { who: named(here.all, who) })}</Spoken></p>
      {here.facilitates && <Button look="plain" busy={doing.busy} onClick={back}>{t(own && !runs(here.workspace, here.initiative) ? "web/lead-stop" : "web/lead-back")}</Button>}
      <Trouble of={doing} all={here.all} />
    </Notice>
  );
}

export function Requests({ here }: { here: Here }) {
  // Before the meeting, its page lists the proposals itself.
  const waiting = (here.view.waiting ?? []).filter((w) => here.open || w.kind !== "WAITING_KIND_PROPOSAL");
  return <><Asks here={here} />{here.facilitates && waiting.length > 0 && <Waits here={here} list={waiting} />}</>;
}

// Asks shows who asks to lead: those present agree, whoever can lead anyway says that they are here.
function Asks({ here }: { here: Here }) {
  return <>{(here.view.lead?.asks ?? []).map((a) => <Asked key={a.participant} here={here} a={a} />)}</>;
}

function Asked({ here, a }: { here: Here; a: LeadAskJson }) {
  const doing = useDoing(), mine = here.mine ?? "", { agreed = [], among = [] } = a, own = a.participant === mine;
  const agree = (participant: string) => void doing.tell("SessionService/AgreeToLead", { ...of(here), participant: mine, with: participant });
  return (
    <Notice look="know">
      <p><strong><Spoken>{own ? t("web/lead-asks-you") : t("web/lead-asks", { who: named(here.all, a.participant) })}</Spoken></strong></p>
      <p role="status">{t("web/lead-agree-count", { n: agreed.length, needed: a.needed ?? 0, all: among.length })}{!own && agreed.includes(mine) && ` ${t("web/lead-agreed")}`}</p>
      <div class="acts">
        {runs(here.workspace, here.initiative) ? <Button busy={doing.busy} onClick={() => void doing.tell("SessionService/HandOverLead", { ...of(here), participant: "" })}>{t("web/lead-here")}</Button>
          : own ? <Button look="plain" busy={doing.busy} onClick={() => agree("")}>{t("web/lead-ask-back")}</Button>
          : agreed.includes(mine) ? <Button look="plain" busy={doing.busy} onClick={() => agree("")}>{t("web/lead-agree-not")}</Button>
          : among.includes(mine) ? <Button busy={doing.busy} onClick={() => agree(a.participant ?? "")}>{t("web/lead-agree")}</Button>
          : here.present && <p class="quiet">{t("web/lead-late")}</p>}
      </div>
      <Trouble of={doing} all={here.all} />
    </Notice>
  );
}

// AskToLead asks the others, after saying what that means.
export function AskToLead({ here, close }: { here: Here; close: () => void }) {
  const doing = useDoing();
  const put = async () => { if (await doing.tell("SessionService/AskToLead", { ...of(here), participant: here.mine ?? "" })) close(); };
  return (
    <div class="fold-of">
      <p>{t("web/lead-ask-what")}</p>
      <div class="acts"><Button busy={doing.busy} onClick={() => void put()}>{t("web/lead-ask")}</Button></div>
      <Trouble of={doing} all={here.all} />
    </div>
  );
}

// useCanSignIn gives undefined until the answer arrives. Only a facilitator may read who has an account, so for a member
// who leads, and after an error, everyone passes.
function useCanSignIn({ workspace, initiative }: Here): ((participant?: string) => boolean) | undefined {
  const mayAsk = runs(workspace, initiative);
  const { data, problem } = useAsked(`accounts ${workspace} ${initiative} ${mayAsk}`, async (signal) => {
    if (!mayAsk) return undefined;
    const [{ group }, { grants = [] }] = await Promise.all([
      ask("GroupService/GetGroup", { workspace, initiative }, signal),
      ask("AccountService/ListGrants", { workspace, initiative }, signal),
    ]);
    const accounts = new Set(grants.filter((line) => line.grant).map((line) => line.participant));
    return new Set(group?.participants?.filter((p) => accounts.has(p.participant)).map((p) => p.mergedInto || p.participant));
  });

  if (!mayAsk || problem) return () => true;
  return data && ((participant) => data.has(participant));
}

// HandOver hands the lead to somebody in the room: the second of two taps.
export function HandOver({ here, close, asks = "web/lead-to", means = "web/lead-to-what" }: { here: Here; close: () => void; asks?: Key; means?: Key }) {
  const doing = useDoing(), canSignIn = useCanSignIn(here);
  const others = (here.view.seats ?? []).filter((s) => s.present && s.participant !== here.mine && s.participant !== here.view.lead?.participant && canSignIn?.(s.participant));
  const give = async (participant: string) => { if (await doing.tell("SessionService/HandOverLead", { ...of(here), participant })) close(); };
  return (
    <div class="fold-of" role="group" aria-labelledby="lead-to">
      <p id="lead-to"><strong>{t(asks)}</strong> {t(means)}</p>
      {others.length === 0 ? canSignIn && <p class="quiet">{t("web/lead-nobody")}</p> : (
        <Many all={others} name={called}>
          {(some) => <div class="acts">{some.map((s) => <Button key={s.participant} look="plain" busy={doing.busy} onClick={() => void give(s.participant ?? "")}>{called(s)}</Button>)}</div>}
        </Many>
      )}
      <Trouble of={doing} all={here.all} />
    </div>
  );
}

// Waits lists what waits for whoever leads, each with the way to it.
function Waits({ here, list }: { here: Here; list: WaitingJson[] }) {
  const { workspace, initiative } = here;
  const arriving = runs(workspace, initiative) ? list.filter((w) => w.returnId) : []; // a stand-in can let no one in
  const others = together(list.filter((w) => !arriving.includes(w)));
  return (
    <ul class="lines">
      {arriving.length > 0 && <li><ArrivalsInMeeting group={{ workspace, initiative }} waiting={JSON.stringify(arriving)} /></li>}
      {others.map(({ w, who }, i) => <li key={`${w.kind} ${w.item} ${w.decision} ${w.participant} ${w.returnId}`}><Settle by={arriving.length + i}><One here={here} w={w} all={who} /></Settle></li>)}
    </ul>
  );
}

function One({ here, w, all }: { here: Here; w: WaitingJson; all: string[] }) {
  const item = (here.view.items ?? []).find((i) => i.id === w.item), n = all.length, who = enumerate(all.map((p) => named(here.all, p))), title = item?.title ?? "";
  const group = { workspace: here.workspace, initiative: here.initiative };
  const decision = <A href={address.liveDecision(here.workspace, w.decision ?? "")}>{t("web/waits-look")}</A>;
  switch (w.kind) {
    case "WAITING_KIND_TWICE": return runs(here.workspace, here.initiative) ? <Double group={group} double={w} all={here.all} /> : <p>{doubleQuestion({ double: w, all: here.all })}</p>;
    case "WAITING_KIND_RETURN": return <p>{t("web/waiting-return-ask", { name: w.name ?? "" })}</p>;
    case "WAITING_KIND_HAND": return <>{t("web/waiting-kind-hand", { n, who, title })} {item && <TurnTo here={here} item={item} />}</>;
    case "WAITING_KIND_WITHOUT_VOTE": return <>{t("web/waiting-kind-without-vote", { n, who })} {w.decision && decision}</>;
    case "WAITING_KIND_ENTERED_REFUSED": return <>{t("web/waiting-kind-entered-refused", { who })} {w.decision && decision}</>;
    case "WAITING_KIND_DISPUTE": return <>{t("web/waiting-kind-dispute")} {decision}</>;
    default: return <Proposed here={here} w={w} />;
  }
}
