// A member says that they have seen a decision carried out. Every member is asked, so the answer reveals no side.
import { Act, Trouble, useDoing } from "../meeting/doing";
import { t } from "../words";
import { type Desk, of } from "./desk";

const witnessing = ["ACT_KIND_IMPLEMENTED", "ACT_KIND_IMPLEMENTATION_SEEN"];

export function Seen({ desk }: { desk: Desk }) {
  const doing = useDoing();
  const { d, mine } = desk;
  const hasSaidSo = d.acts?.some(({ act }) => act?.by === mine && witnessing.includes(String(act?.kind)));
  if (!mine || !desk.takesPart || d.summary?.state !== "done" || hasSaidSo) return null;

  const send = () =>
    doing.tell("DecisionService/RecordAct", { ...of(desk), act: { kind: "ACT_KIND_IMPLEMENTATION_SEEN", by: mine } });
  return (
    <>
      <div class="acts">
        <Act onClick={send}>{t("web/seen-yes")}</Act>
      </div>
      <Trouble of={doing} all={desk.all} />
    </>
  );
}
