// The text under discussion in three lines, or, after the vote, the result and the person's own role in it. It shows
// no numbers; they are one tap away.
import { useState } from "preact/hooks";
import { votesAgain } from "../deciding/desk";
import { asks, isOutcome } from "../parts/summary";
import { AskedAs } from "../deciding/askedas";
import type { DecisionViewJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Button } from "../parts/form";
import { kept } from "../parts/kept";
import { Loaded } from "../parts/loaded";
import { Spoken } from "../parts/voice";
import { own } from "../typed";
import { t, withWords } from "../words";
import { writingKey } from "./draft";
import type { Here } from "./here";
import { standing } from "./said";

const told = () => import("../deciding/told"),
  since = () => withWords(import("../since/block"), "since"),
  cancelled = () => withWords(import("../deciding/cancelled"), "charter"),
  terms = () => import("../deciding/terms"),
  writing = () => withWords(import("./writing"), "entering");

export function OnTable({ here, item }: { here: Here; item: ItemViewJson | undefined }) {
  const all = (item?.decisions ?? []).filter((one) => one.phase !== "DECISION_PHASE_STRUCK"),
    d = all.filter((one) => one.phase !== "DECISION_PHASE_CANCELLED").at(-1),
    last = all.at(-1),
    off = last?.phase === "DECISION_PHASE_CANCELLED" ? last : all.find((one) => one.id === last?.repeats);
  const hasWritten = d?.phase !== "DECISION_PHASE_OPEN" && kept<{ text: string }>(writingKey(here, item))?.text;
  const writes = here.present && here.takesPart && here.view.writing;
  return (
    <div class="on-table">
      {off?.phase === "DECISION_PHASE_CANCELLED" && last?.phase !== "DECISION_PHASE_CLOSED" && (
        <Loaded file={cancelled}>
          {(m) => <m.Cancelled workspace={here.workspace} d={off} again={votesAgain(all, off.id ?? "", here.mine)} />}
        </Loaded>
      )}
      {here.view.paused ? (
        <Paused />
      ) : writes ? null : d && isOutcome(d) ? (
        <Loaded file={told}>{(m) => <m.Told here={here} d={d} />}</Loaded>
      ) : (
        <Text item={item} d={d} />
      )}
      {d?.phase === "DECISION_PHASE_POSED" && <Loaded file={terms}>{(m) => <m.Announced d={d} here={here} />}</Loaded>}
      {!here.view.paused && (writes || hasWritten) && (
        <Loaded file={writing}>{(m) => <m.Writing here={here} />}</Loaded>
      )}
      {/* Also without objections: the ballot then has its terms before it opens, and its buttons do not move. */}
      {d?.phase === "DECISION_PHASE_OPEN" && (
        <Loaded file={terms}>{(m) => <m.OpenObjections d={d} all={here.all} />}</Loaded>
      )}
      {!item &&
        !here.closed &&
        !here.facilitates &&
        (here.view.previousMinutes || here.view.laterNotes?.[0] || here.view.openPoints?.[0]) && (
          <Loaded file={since}>{(m) => <m.SinceLastTime here={here} />}</Loaded>
        )}
    </div>
  );
}

function Paused() {
  return (
    <section class="paused" aria-labelledby="paused">
      <h3 id="paused">{t("web/room-paused")}</h3>
      <p>{t("web/room-paused-what")}</p>
    </section>
  );
}

const short = 110; // characters: three lines on a phone

// longText returns what the table shows in a few lines, until the reader opens it.
function longText(item: ItemViewJson | undefined, d: DecisionViewJson | undefined): string {
  if (d?.summary?.amended) return asks(d).length > short ? asks(d) : "";
  return d?.proposal || standing(item?.contributions ?? []).at(-1)?.text || "";
}

function Text({ item, d }: { item: ItemViewJson | undefined; d: DecisionViewJson | undefined }) {
  const [whole, show] = useState(""),
    text = longText(item, d);
  return (
    <>
      {d && <AskedAs d={d} />}
      {d && asks(d) !== text && <p class="asks">{own(asks(d))}</p>}
      {d?.reworded && (
        <p>
          <Spoken>{t("web/reworded")}</Spoken>
        </p>
      )}
      {text && <p class={whole === text ? "text" : "text clipped"}>{text}</p>}
      {text.length > short && (
        <Button look="small" expanded={whole === text} onClick={() => show(whole === text ? "" : text)}>
          {t(whole === text ? "web/text-less" : "web/text-whole")}
        </Button>
      )}
    </>
  );
}
