// Silent writing for participants. The text stays on the phone; the server only counts that one was written. Authors
// read it out in the round that follows, and can publish it in the minutes under their name.
import { useEffect, useState } from "preact/hooks";
import { send } from "../offline/outbox";
import { announce } from "../parts/announce";
import { Button, Field, since } from "../parts/form";
import { Readers } from "../parts/readers";
import { t } from "../words";
import { Trouble, useDoing } from "./doing";
import { useDraft, writingKey } from "./draft";
import { type Here, current, where } from "./here";

export function Writing({ here }: { here: Here }) {
  const doing = useDoing();
  const item = current(here.view);
  const [{ text, counted }, change, discard, latest] = useDraft(writingKey(here, item), { text: "", counted: false });
  const [open, setOpen] = useState(text !== "");
  const isSilent = here.view.writing !== undefined;
  useEffect(() => {
    if (!isSilent && counted) change({ counted: false });
  }, [isSilent]);

  const count = async () => {
    if (counted || !isSilent) return true;
    const sent = await doing.tell("SessionService/WriteNote", { workspace: here.workspace, session: here.session });
    if (sent) change({ counted: true });
    return sent;
  };
  const finish = async () => {
    if (await count()) announce({ key: "web/writing-noted" });
  };
  const publish = async () => {
    if (!item || !(await count())) return;
    const said = { by: here.mine ?? "", kind: "CONTRIBUTION_KIND_STATEMENT" as const, text: { clear: text.trim() } };
    const request = { ...where(here, item), contributions: [said] };
    let arrived = false;
    const put = async () => {
      arrived = await send("ItemService/RecordContributions", request, `item:${item.id}`, said.text.clear);
    };
    if (!(await doing.work(put))) return;

    change({ text: since(text, latest().text) });
    if (arrived) announce({ key: "web/writing-released" });
  };

  if (!isSilent && !text) return null;
  if (!open) {
    // The field opens by a tap, not by itself, because it would move the buttons.
    return (
      <>
        <p>{t("web/writing-now")}</p>
        <Button look="plain" onClick={() => setOpen(true)}>
          {t("web/writing-open")}
        </Button>
      </>
    );
  }
  return (
    <div>
      <Field
        id="note"
        label={t("web/writing")}
        lines={3}
        draft={false}
        max={2000}
        value={text}
        set={(text) => change({ text })}
      />
      <Readers says={t("web/writing-what")} />
      <div class="acts">
        {isSilent && (
          <Button busy={doing.busy} disabled={!text.trim() || counted} onClick={() => void finish()}>
            {t("web/writing-done")}
          </Button>
        )}
        {item && (
          <Button look="small" busy={doing.busy} disabled={!text.trim()} onClick={() => void publish()}>
            {t("web/writing-release")}
          </Button>
        )}
        {!isSilent && (
          <Button look="small" onClick={discard}>
            {t("web/writing-discard")}
          </Button>
        )}
      </div>
      <Trouble of={doing} all={here.all} />
    </div>
  );
}
