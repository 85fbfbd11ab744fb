// The ballot, which replaces the main button while it is open: the question, what the person's constituency can do,
// the choices, and the button that confirms them.
import { useEffect, useState } from "preact/hooks";
import { Choosing, Secret, several } from "../choosing/later";
import { Ballot, useOwn } from "../deciding/voting";
import { asks } from "../parts/summary";
import { boxed } from "../deciding/box";
import { besideName, postponed, useUnasked } from "../entering/unasked";
import { own } from "../typed";
import { t, withWords } from "../words";
import { Button } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { forWhom } from "./aside";
import { type Here, current } from "./here";
import type { Vote } from "./one";

const sides = () => import("../deciding/ownside"),
  terms = () => import("../deciding/terms"),
  again = () => withWords(import("../deciding/askedagain"), "charter");
const soon = 700; // milliseconds that the choices wait for the text above them

export function Sheet({ here, vote, close }: { here: Here; vote: Vote; close: () => void }) {
  const { d, desk, e } = vote,
    unasked = useUnasked(here),
    who = e.participant ?? "",
    ballots = useOwn(desk);
  // The text about the constituency stands above the choices if it loads in time, and otherwise below them, so that
  // nothing moves under a finger about to vote.
  const [begun, begin] = useState<"above" | "below" | undefined>(undefined);
  useEffect(() => {
    const late = setTimeout(() => begin((now) => now ?? "below"), soon);
    return () => clearTimeout(late);
  }, []);
  const [read, setRead] = useState(false);
  if (vote.owes && who === here.mine && unasked.includes(besideName) && !postponed.value.includes(who)) {
    return (
      <div class="sheet">
        <Loaded file={forWhom}>
          {(m) => <m.ForWhom here={here} sidesCount={d.ruleNotes?.includes("RULE_NOTE_ONLY_SHOWN_SIDES") ?? false} />}
        </Loaded>
      </div>
    );
  }
  if (d.askedAgain && !read) {
    return (
      <div class="sheet">
        <Loaded file={again}>{(m) => <m.AskedAgain d={d} all={here.all} />}</Loaded>
        <p class="note d-block">{t("web/proposal-changed")}</p>
        <blockquote class="text">{own(d.proposal || d.question || "")}</blockquote>
        <p class="buttons">
          <Button onClick={() => setRead(true)}>{t("web/again-answer")}</Button>
          <Button look="plain" onClick={close}>
            {t("web/room-back")}
          </Button>
        </p>
      </div>
    );
  }
  const rule = <Loaded file={terms}>{(m) => <m.Terms d={d} all={here.all} />}</Loaded>;
  const secret = boxed(d) && e.standing !== "STANDING_CONSULTED";
  if (secret || several(d)) {
    return (
      <div class="sheet">
        <p class="asks">{own(asks(d))}</p>
        {rule}
        {secret ? (
          <Secret desk={desk} at={e.participant} />
        ) : (
          <Choosing desk={desk} at={vote.owes ? e.participant : undefined} />
        )}
        <p class="buttons">
          <Button look="plain" onClick={close}>
            {t("web/room-back")}
          </Button>
        </p>
      </div>
    );
  }
  const side = (
    <Loaded file={sides}>{(m) => <m.OwnSide here={here} d={d} there={() => begin((now) => now ?? "above")} />}</Loaded>
  );
  return (
    <div class="sheet">
      {(d.proposal || d.question) !== current(here.view)?.title && (
        <p class="asks">{own(d.proposal || d.question || d.id || "")}</p>
      )}
      {rule}
      {begun !== "below" && side}
      {begun && <Ballot desk={desk} e={e} ballots={ballots} done={close} />}
      {begun === "below" && side}
    </div>
  );
}
