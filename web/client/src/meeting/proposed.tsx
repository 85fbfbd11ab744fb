// A proposed item that waits for the facilitator. One tap accepts it, puts it after the current item and moves on to
// it. Declining takes one tap more, because it needs a reason.
import { tell } from "../api";
import { opens } from "../console/tool";
import type { WaitingJson } from "../gen/tavolo/api/v1/record_pb";
import { announce } from "../parts/announce";
import { Button } from "../parts/form";
import { spliced } from "../record/lists";
import { own } from "../typed";
import { t } from "../words";
import { Trouble, useDoing } from "./doing";
import type { Here } from "./here";

export function Proposed({ here, w: { name: title = "", item = "" } }: { here: Here; w: WaitingJson }) {
  const doing = useDoing();
  const { workspace, session, view } = here;

  const accept = async () => {
    const agenda = (view.items ?? []).map((i) => i.id ?? "").filter((id) => id !== item);
    const after = agenda.indexOf(view.currentItem ?? "") + 1 || agenda.length;
    await tell("ItemService/AdmitItem", { workspace, item, reason: { clear: t("web/waits-accept-reason") } });
    await tell("SessionService/SetAgenda", { workspace, session, items: spliced(agenda, after, 0, item) });
    await tell("SessionService/SetCurrentItem", { workspace, session, item });
    announce({ key: "web/waits-accepted", with: { title } });
  };

  return (
    <>
      {t("web/waiting-kind-proposal", { title })}
      <div class="acts">
        <Button look="plain" busy={doing.busy} onClick={() => void doing.work(accept)}>
          {t("web/waits-accept-go")}
          <span class="visually-hidden"> {own(title)}</span>
        </Button>
        <Button look="small" onClick={opens("items")}>
          {t("web/waits-look")}
        </Button>
      </div>
      <Trouble of={doing} all={here.all} />
    </>
  );
}
