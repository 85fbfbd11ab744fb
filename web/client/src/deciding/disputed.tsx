// What a decision has to say first when it went otherwise: its vote was stopped, cancelled or repeated, or somebody contests the minutes. What one can do about that
// is in dispute.tsx and lead.tsx.
import type { ComponentChildren } from "preact";
import { Loaded } from "../parts/loaded";
import { named } from "../parts/people";
import { A } from "../parts/screen";
import { address } from "../route";
import { day, label, t, withWords } from "../words";
import { Cancelled } from "./cancelled";
import type { Desk } from "./desk";

const claims = () => withWords(import("./claim"), "charter", "choosing");
// Claims are counted ballots that are said to be wrong, or were corrected.
const Claims = ({ children }: { children: (m: typeof import("./claim")) => ComponentChildren }) => <Loaded file={claims}>{children}</Loaded>;

// Disputed shows what somebody says is wrong in the minutes beside what is proposed to settle it.
export function Disputed({ desk }: { desk: Desk }) {
  const { d } = desk;
  return (
    <>
      {d.stopped && <p class="notice">{t("web/vote-stopped")}</p>}
      {d.cancelledAt && <Cancelled workspace={desk.workspace} d={d} again={desk.again} />}
      {d.repeats && <p class="note d-block">{t("web/vote-repeats")} <A href={address.decision(desk.workspace, d.repeats)}>{t("web/vote-repeats-which")}</A></p>}
      <Contested desk={desk} />
      {(d.correctedBallots ?? []).length > 0 && <Claims>{(m) => <m.Corrections desk={desk} d={d} />}</Claims>}
      {(d.disputes ?? []).map((x) => <p key={x.at} class="note d-block">{t("web/was-contested", { who: named(desk.all, x.by) })} {x.text && <q class="text">{x.text}</q>} {x.end !== "DISPUTE_END_TAKEN_BACK" && <>{t("web/was-settled")} {x.how && <q class="text">{x.how}</q>}</>} {label("dispute_end", x.end)}</p>)}
    </>
  );
}

function Contested({ desk }: { desk: Desk }) {
  const open = desk.d.openDisputes ?? [];
  if (open.length === 0) return desk.d.contested ? <p class="notice">{t("web/contested")}</p> : null;
  return (
    <div class="notice">
      <p>{t("web/contested")}</p>
      {open.map((x) => (
        <div key={x.by} class="side disputed">
          {x.text && <p>{t("web/dispute-by", { who: named(desk.all, x.by) })} <q class="text d-block">{x.text}</q></p>}
          {x.ballot && <Claims>{(m) => <m.Claim desk={desk} dispute={x} />}</Claims>}
          {x.proposedAt && (
            <p>
              {t("web/dispute-proposed")} <q class="text d-block">{x.proposal}</q>
              {x.declined ? <>{t("web/dispute-declined", { who: named(desk.all, x.by) })} {x.answer && <q class="text d-block">{x.answer}</q>}</> : x.lapsesAt && <span class="d-block">{t("web/dispute-lapses", { day: day(x.lapsesAt) })}</span>}
            </p>
          )}
        </div>
      ))}
    </div>
  );
}
