// The ballot of a blind vote: take the paper, wait until the box is unlocked, and cast it. From the unlocking on, a
// voter with a paper sends no request with a cookie here, because its time would tell whose ballot follows.
import type { ComponentChildren } from "preact";
import { useEffect, useId, useState } from "preact/hooks";
import { useAsked } from "../api";
import { OwnReceipt } from "../choosing/receipt";
import { Choose } from "../choosing/secretchoice";
import { BallotStatus } from "../deciding/ballotstatus";
import { noteInBox } from "../deciding/box";
import type { Desk } from "../deciding/desk";
import { forgetChoice } from "../deciding/unconfirmed";
import { state } from "../live";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { Heading } from "../parts/heading";
import { named } from "../parts/people";
import { Loading, Problem } from "../parts/screen";
import { t } from "../words";
import { askPapers, castPaper, takePaper } from "./requests";
import { canHoldPaper, isSigned, paperIn, type Signed, slotOf } from "./wallet";

interface Props {
  desk: Desk;
  who: string;
  // The choices open at once, because the button for this ballot was pressed elsewhere.
  now: boolean;
  // The ballot of an ordinary secret vote, for a person without a paper.
  children: ComponentChildren;
}

export function BlindBallot({ desk, who, now, children }: Props) {
  const slot = slotOf(desk.d, who, desk.mine),
    paper = paperIn(slot),
    signed = isSigned(paper),
    unlocked = desk.d.box?.blind?.unlocked === true,
    heading = useId();
  const papers = useAsked(JSON.stringify([signed, unlocked, state.value]), async (signal) =>
    signed ? undefined : { unlocked, taken: (await askPapers(desk, signal)).taken?.includes(who) === true },
  );
  const known = papers.data?.unlocked === unlocked ? papers.data : undefined;
  if (!signed && unlocked && known && !known.taken) return <>{children}</>;
  return (
    <article class={`ballot ${who === desk.mine ? "" : "for-another"}`} aria-labelledby={heading}>
      <Heading id={heading}>
        {t(who === desk.mine ? "web/vote-yours" : "web/vote-for-other", { who: named(desk.all, who) })}
      </Heading>
      {signed ? (
        <Cast desk={desk} who={who} slot={slot} paper={paper} now={now} />
      ) : known ? (
        <Take desk={desk} who={who} slot={slot} taken={known.taken} />
      ) : papers.problem ? (
        <Problem asked={papers} />
      ) : (
        <Loading />
      )}
    </article>
  );
}

interface PaperProps {
  desk: Desk;
  who: string;
  slot: string;
}

// `taken` means that the record has a paper of this voter.
function Take({ desk, who, slot, taken }: PaperProps & { taken: boolean }) {
  const doing = useDoing(),
    begun = paperIn(slot) !== undefined,
    take = () => void doing.work(() => takePaper(desk, who, slot));
  useEffect(() => {
    if (begun && taken) take(); // the response was lost
  }, [taken]);
  if (taken && !begun) return <p class="notice">{t("web/blind-elsewhere")}</p>;
  if (!canHoldPaper()) return <p class="notice">{t("web/blind-not-here")}</p>;
  return (
    <>
      <p>{t("web/blind-take-what")}</p>
      <Act look="main" class="wide" busy={doing.busy} onClick={take}>
        {t("web/blind-take")}
      </Act>
      <Trouble of={doing} all={desk.all} />
    </>
  );
}

function Cast({ desk, who, slot, paper, now }: PaperProps & { paper: Signed; now: boolean }) {
  const { receipt } = paper,
    unlocked = desk.d.box?.blind?.unlocked === true,
    [changing, setChanging] = useState(now && !receipt),
    [moves, setMoves] = useState(unlocked ? 0 : 1), // the button that was pressed is gone, so the focus moves here
    doing = useDoing({ holdsInput: true });
  const status = receipt
    ? t(who === desk.mine ? "web/secret-in" : "web/secret-in-other", { who: named(desk.all, who) })
    : t(unlocked ? "web/blind-vote-now" : "web/blind-wait");
  useEffect(() => {
    if (receipt) noteInBox(desk.id, who);
  }, [receipt]);
  const leave = () => {
    forgetChoice(desk.id);
    setChanging(false);
    setMoves(moves + 1);
  };
  const cast = async (choice: object) => {
    if (await doing.work(() => castPaper(desk, slot, paper, choice))) leave();
  };
  return (
    <>
      <BallotStatus class={unlocked ? `given ${receipt ? "sent" : "none"}` : "notice"} text={status} moves={moves} />
      {unlocked && changing && (
        <Choose
          desk={desk}
          who={who}
          voted={receipt !== undefined}
          busy={doing.busy}
          limit={t("web/blind-limit")}
          trouble={<Trouble of={doing} all={desk.all} />}
          cast={cast}
          leave={leave}
        />
      )}
      {unlocked && !changing && (
        <Act look={receipt ? "plain" : "main"} class="wide" onClick={() => setChanging(true)}>
          {t(receipt ? "web/vote-change" : "web/vote-now")}
        </Act>
      )}
      {receipt && !changing && <OwnReceipt receipt={receipt} />}
    </>
  );
}
