// The facilitator enters ballots for people without a device. Such a ballot names who entered it, and never replaces
// one that the voter cast.
import { useState } from "preact/hooks";
import { type Desk, advisesHere, of, votes } from "../deciding/desk";
import { Listed } from "../deciding/listing";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { Select } from "../parts/form";
import { named, toChoose } from "../parts/people";
import { t } from "../words";
import { type Marks, selectionOf } from "./marks";
import { Picker } from "./picker";

interface Written {
  who: string;
  marks: Marks;
}

export function HandsAmong({ desk }: { desk: Desk }) {
  const [open, setOpen] = useState(false),
    written = useState<Written>({ who: "", marks: {} });
  return (
    <>
      <div class="acts">
        <Act expanded={open} onClick={() => setOpen(!open)}>
          {t("web/hands")}
        </Act>
      </div>
      {open && <Listed desk={desk}>{(whole) => <HandOf desk={whole} written={written} />}</Listed>}
    </>
  );
}

function HandOf({
  desk,
  written: [{ who, marks }, write],
}: {
  desk: Desk;
  written: [Written, (now: Written) => void];
}) {
  const { d, mine } = desk,
    doing = useDoing();
  const theirs = new Set(
    (d.ballots ?? []).filter((b) => b.origin && b.origin !== "BALLOT_ORIGIN_ENTERED").map((b) => b.participant),
  );
  const can = (d.electors ?? []).filter(
      (e) => advisesHere(e) || (votes(e) && (e.present || e.proxy) && !theirs.has(e.participant)),
    ),
    selection = selectionOf(marks);
  const record = async () => {
    const ballot = { participant: who, selection, ...(mine && mine !== who ? { enteredBy: mine } : {}) };
    const isRecorded = can.some((e) => e.participant === who && advisesHere(e))
      ? await doing.tell("DecisionService/GiveAdvice", { ...of(desk), advice: [{ participant: who, selection }] })
      : await doing.tell("DecisionService/CastBallots", { ...of(desk), ballots: [ballot] });
    if (isRecorded) write({ who: "", marks: {} });
  };
  return (
    <form
      noValidate
      class="contribute"
      onSubmit={(e) => {
        e.preventDefault();
        if (who && selection.marks?.length) void record();
      }}
    >
      <Select
        id="hands-who"
        label={t("web/hands-whose")}
        value={who}
        set={(now) => write({ who: now, marks })}
        options={[{ value: "", label: "–" }, ...toChoose(can, (e) => named(desk.all, e.participant))]}
      />
      {who && (
        <Picker
          d={d}
          id="hands-choice"
          marks={marks}
          set={(now) => write({ who, marks: now })}
          options={d.options ?? []}
        />
      )}
      <Trouble of={doing} all={desk.all} />
      <div class="acts">
        <Act look="main" submit busy={doing.busy}>
          {t("web/hands-record")}
        </Act>
      </div>
    </form>
  );
}
