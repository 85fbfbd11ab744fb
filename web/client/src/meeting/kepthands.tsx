// Raised hands on items that the session has left.
import { Button } from "../parts/form";
import { t } from "../words";
import { Trouble, useDoing } from "./doing";
import { type Here, where } from "./here";

// KeptHands shows a person that their hand is still raised on such an item.
export function KeptHands({ here }: { here: Here }) {
  const doing = useDoing(),
    kept = (here.view.waiting ?? []).filter((w) => w.kind === "WAITING_KIND_HAND" && w.participant === here.mine);
  return (
    <>
      {kept.map((w) => {
        const item = (here.view.items ?? []).find((i) => i.id === w.item);
        return (
          item && (
            <p key={w.item} class="quiet">
              {t("web/hand-kept", { title: item.title ?? "" })}{" "}
              <Button
                look="small"
                busy={doing.busy}
                onClick={() =>
                  void doing.tell("ItemService/LowerHand", { ...where(here, item), participant: here.mine ?? "" })
                }
              >
                {t("web/hand-kept-lower")}
              </Button>
            </p>
          )
        );
      })}
      <Trouble of={doing} all={here.all} />
    </>
  );
}
