// Things that concern the person here but not the current item: a hand still raised on another item, a vote open
// elsewhere, a request to lead the session. They stand below the main button, so that they move nothing above.
import { awaits } from "../deciding/ballots";
import { deskOf, lapsedProxy, ownProxy } from "../deciding/desk";
import { Proxied } from "../deciding/proxied";
import { isPrivate, useUnasked } from "../entering/unasked";
import { outbox } from "../offline/outbox";
import { Loaded } from "../parts/loaded";
import { A } from "../parts/screen";
import { address } from "../route";
import { asks } from "../parts/summary";
import { t, withWords } from "../words";
import { type Here, current } from "./here";
import { KeptHands } from "./kepthands";
import { WhoLeads } from "./lead";

export const forWhom = () => withWords(import("./forwhom"), "entering"),
  ownVote = () => withWords(import("../deciding/ownvote"), "charter", "choosing"),
  companion = () => withWords(import("./companion"), "entering"),
  leftOver = () => withWords(import("../console/leftover"), "notebook");

export function Aside({ here }: { here: Here }) {
  const unsent = outbox().unsent.value,
    unasked = useUnasked(here),
    items = here.view.items ?? [],
    last = (current(here.view)?.decisions ?? []).at(-1);
  const elsewhere = here.takesPart
    ? items
        .filter((i) => i.id !== here.view.currentItem)
        .flatMap((i) => i.decisions ?? [])
        .find((d) => awaits(d, here.mine, unsent))
    : undefined;
  return (
    <div class="aside">
      {items
        .flatMap((i) => i.decisions ?? [])
        .filter((d) => ownProxy(d, here.mine) || lapsedProxy(d, here.mine))
        .map((d) => (
          <Proxied key={d.id} desk={deskOf(here.workspace, d, here.view, [], here.view.sequence ?? "0")} />
        ))}
      {elsewhere && (
        <p>
          <A href={address.liveDecision(here.workspace, elsewhere.id ?? "")}>
            {t("web/hint-vote-elsewhere", { title: asks(elsewhere) })}
          </A>
        </p>
      )}
      <KeptHands here={here} />
      {here.takesPart && (here.view.calls ?? 0) > 0 && (
        <Loaded file={companion}>{(m) => <m.Called here={here} />}</Loaded>
      )}
      {here.present && unasked.some(isPrivate) && <Loaded file={forWhom}>{(m) => <m.Beforehand here={here} />}</Loaded>}
      {!here.facilitates && last?.phase === "DECISION_PHASE_CLOSED" && !last.summary?.way && (
        <Loaded file={ownVote}>
          {(m) => (
            <m.OwnVote
              key={last.id}
              desk={deskOf(here.workspace, last, here.view, [], here.view.sequence ?? "0")}
              room
            />
          )}
        </Loaded>
      )}
      {!here.facilitates && <WhoLeads here={here} />}
      {!here.facilitates && unsent.some((u) => u.written) && (
        <Loaded file={leftOver}>{(m) => <m.LeftOver here={here} />}</Loaded>
      )}
    </div>
  );
}
