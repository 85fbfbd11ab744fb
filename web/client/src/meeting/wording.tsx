// Words belong to whoever said them: they correct them or take them back, at any time. Whoever typed them mends the typing until the minutes are approved, and
// whoever leads hides words that harm somebody. The gateway decides; this offers what will be accepted, and says what became of words that are not shown.
import { useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { announce } from "../parts/announce";
import { Button, Field, Form } from "../parts/form";
import { type Key, dayAndTime, t } from "../words";
import { Trouble, useDoing } from "./doing";
import { type Here, where } from "./here";
import type { Said } from "./said";

const gone: Record<string, Key> = { WORDS_GONE_WITHDRAWN: "web/words-gone-withheld", WORDS_GONE_HIDDEN: "web/words-gone-hidden", WORDS_GONE_WITHHELD: "web/words-gone-withheld", WORDS_GONE_OF_GROUP: "web/words-gone-of-group", WORDS_GONE_FORGOTTEN: "web/words-gone-forgotten" };

// wordsGone says why words that there were are not shown. Undefined: they are, or there were none.
const wordsGone = (c: Said): Key | undefined => gone[String(c.wordsGone ?? "")];

// mayMend tells whether somebody here may change the words of a contribution.
const mayMend = (here: Here, c: Said): boolean => here.takesPart && (c.by === here.mine || c.enteredBy === here.mine && (here.view.approvedBy ?? []).length === 0);

type Props = { here: Here; item: ItemViewJson; c: Said; mend: () => void; mending: boolean };

export function Wording({ here, item, c, mend, mending }: Props) {
  const says = wordsGone(c);
  return (
    <>
      {says && <Gone here={here} item={item} c={c} says={says} />}
      {!says && <Corrected c={c} />}
      <Own here={here} item={item} c={c} mend={mend} mending={mending} />
    </>
  );
}

function Gone({ here, item, c, says }: { here: Here; item: ItemViewJson; c: Said; says: Key }) {
  const own = c.by === here.mine, hidden = c.wordsGone === "WORDS_GONE_HIDDEN" || c.wordsGone === "WORDS_GONE_FORGOTTEN";
  return (
    <>
      <p class="note">{t(own && c.wordsGone === "WORDS_GONE_WITHHELD" ? "web/words-withheld-own" : says)}</p>
      {hidden && (own || here.facilitates) && <Reason here={here} item={item} c={c} />}
    </>
  );
}

// Reason is why words were hidden. An open screen is the same for many; so whoever said them asks for it.
function Reason({ here, item, c }: { here: Here; item: ItemViewJson; c: Said }) {
  const asked = useAsked(`hidden ${item.id} ${c.number} ${here.view.sequence}`, (signal) => ask("ItemService/ListContributions", { workspace: here.workspace, item: item.id ?? "", session: here.session, from: c.number ?? 0, most: 1 }, signal));
  const reason = asked.data?.contributions?.[0]?.hiddenReason;
  return reason ? <p class="notice">{t("web/words-hidden-why")} <span class="text">{reason}</span></p> : null;
}

function Corrected({ c }: { c: Said }) {
  return (c.corrections ?? 0) > 0 ? <p class="note">{t("web/words-corrected", { when: dayAndTime(c.correctedAt ?? "") })}</p> : null;
}

// Own are the buttons of whoever's words these are, and of whoever leads.
function Own({ here, item, c, mend, mending }: Props) {
  const doing = useDoing(), [asks, setAsks] = useState<"withdraw" | "hide" | undefined>(undefined), [reason, setReason] = useState("");
  const words = Boolean(c.text) || c.textLeftOut === true, own = here.takesPart && c.by === here.mine, hidden = c.wordsGone === "WORDS_GONE_HIDDEN";
  const of = { ...where(here, item), number: c.number ?? 0 }, n = <span class="visually-hidden"> {t("web/room-number", { n: String(c.number ?? 0) })}</span>;
  const withdraw = async () => {
    if (await doing.tell("ItemService/WithdrawContribution", { ...of, by: here.mine ?? "" })) { setAsks(undefined); announce({ key: "web/words-withdrawn-done" }); }
  };
  const hide = async () => {
    if (await doing.tell("ItemService/HideContribution", { ...of, reason: { clear: reason.trim() } })) { setAsks(undefined); setReason(""); }
  };
  const turn = (what: typeof asks) => setAsks(asks === what ? undefined : what);
  if (!(words && mayMend(here, c)) && !((words || hidden) && (own || here.facilitates))) return null;
  return (
    <>
      <div class="acts">
        {words && mayMend(here, c) && <Button look="small" expanded={mending} onClick={mend}>{t(own ? "web/words-correct" : "web/words-mend")}{n}</Button>}
        {own && <Button look="small" expanded={asks === "withdraw"} onClick={() => turn("withdraw")}>{t("web/words-withdraw")}{n}</Button>}
        {here.facilitates && !own && words && <Button look="small" expanded={asks === "hide"} onClick={() => turn("hide")}>{t("web/words-hide")}{n}</Button>}
        {here.facilitates && hidden && <Button look="small" busy={doing.busy} onClick={() => void doing.tell("ItemService/HideContribution", { ...of, show: true })}>{t("web/words-show")}{n}</Button>}
      </div>
      {asks === "withdraw" && (
        <div class="notice">
          <p>{t("web/words-withdraw-what")}</p>
          <p class="buttons"><Button busy={doing.busy} onClick={() => void withdraw()}>{t("web/words-withdraw-yes")}</Button><Button look="plain" onClick={() => setAsks(undefined)}>{t("web/form-cancel")}</Button></p>
        </div>
      )}
      {asks === "hide" && (
        <Form label={t("web/words-hide")} action={t("web/words-hide")} cancel={() => setAsks(undefined)} send={hide} check={() => reason.trim() ? {} : { [`hide-${c.number}`]: { key: "web/words-hide-missing" } }}>
          <Field id={`hide-${c.number}`} label={t("web/words-hide-reason")} hint={t("web/words-hide-what")} lines={2} max={1000} value={reason} set={setReason} />
        </Form>
      )}
      <Trouble of={doing} all={here.all} />
    </>
  );
}
