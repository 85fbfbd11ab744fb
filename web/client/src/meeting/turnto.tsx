// The button with which the facilitator makes an item the current one.
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Button } from "../parts/form";
import { own } from "../typed";
import { t } from "../words";
import { Trouble, useDoing } from "./doing";
import { type Here, where } from "./here";

export function TurnTo({ here, item }: { here: Here; item: ItemViewJson }) {
  const doing = useDoing();
  if (!here.facilitates || !here.open || item.id === here.view.currentItem) return null;

  const turn = () => void doing.tell("SessionService/SetCurrentItem", where(here, item));
  return (
    <>
      <Button look="plain" busy={doing.busy} onClick={turn}>
        {t("web/room-turn-to")}
        <span class="visually-hidden"> {own(item.title ?? "")}</span>
      </Button>
      <Trouble of={doing} all={here.all} />
    </>
  );
}
