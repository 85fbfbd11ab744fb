// The status line of the live session: who speaks and who is next. A notice replaces it for a while instead of
// pushing the content down.
import type { ComponentChildren } from "preact";
import { state } from "../live";
import { type Unsent, isSecret, outbox } from "../offline/outbox";
import { Announcer, said } from "../parts/announce";
import { connectionWords } from "../parts/connection";
import { named } from "../parts/people";
import { useIsSending } from "../parts/sending";
import { Shown, isOld } from "../parts/shown";
import { useSpoken } from "../parts/voice";
import { t } from "../words";
import { type Doing, Trouble } from "./doing";
import { type Here, current } from "./here";
import { hintOf } from "./hint";
import type { Vote } from "./one";

interface Props {
  here: Here;
  doing: Doing;
  vote: Vote | undefined;
  // What the line says while there is no notice, instead of who speaks.
  children?: ComponentChildren;
}

export function Line({ here, doing, vote, children }: Props) {
  const { floor = {} } = here.view,
    place = (floor.hands ?? []).indexOf(here.mine ?? "") + 1;
  const isSending = useIsSending(vote?.unsent),
    ballot = vote?.unsent && (isSending ? t("web/vote-sending") : waitsFor(vote.unsent));
  useSpoken(!isSending && ballot);

  const trouble = doing.problem !== undefined,
    broken = state.value === "broken" || state.value === "behind";
  const news = trouble || (said.value !== undefined && !ballot), // the notice may name an earlier choice
    old = !news && !ballot && (isOld() || broken); // an unsent ballot matters more
  return (
    <div class="line">
      <Trouble of={doing} all={here.all} />
      {!trouble && !ballot && <Announcer />}
      {old && (isOld() ? <Shown /> : <p>{t(connectionWords[state.value])}</p>)}
      {!news && !old && <p>{children ?? ballot ?? speaksNow(here, vote)}</p>}
      <p role="status" class={news || old || place === 0 ? "visually-hidden" : ""}>
        {place > 0 && t("web/room-hand-place", { place })}
      </p>
    </div>
  );
}

const waitsFor = (ballot: Unsent): string =>
  `${t("web/vote-unsent")}. ${t(isSecret(ballot) ? "web/secret-waits" : "web/room-unsent-what")}`;

// speaksNow names the speaker and the next two in one or two sentences, such as "Parla Mino. Poi Hanna, poi tu." If
// there is no speaker, it says what the person can do.
function speaksNow(here: Here, vote: Vote | undefined): string {
  const { speaking, hands = [] } = here.view.floor ?? {},
    mine = here.mine ?? "",
    next = hands.slice(0, 2).map((who) => named(here.all, who));
  const called = here.view.circle?.next?.[0];
  if (called && !vote?.owes)
    return called === mine ? t("web/circle-you") : t("web/circle-called", { who: named(here.all, called) });
  if (speaking === mine && mine) return t("web/room-you-speak");
  const then =
    next.length > 0 && !hands.includes(mine) ? ` ${t("web/line-next", { who: next.join(t("web/line-then")) })}` : "";
  if (!vote?.owes && here.present && speaking)
    return `${t("web/room-speaks", { who: named(here.all, speaking) })}.${then}`;
  if (vote && !here.present) return ""; // the main button votes, so there is none to take a seat with
  const hint = hintOf(here, outbox().unsent.value);
  return hint ? `${t("web/hint-now")} ${t(hint)}` : current(here.view) ? then.trim() : t("web/room-no-current");
}
