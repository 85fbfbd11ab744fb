// Beginning a decision on an item: the two steps for the common rules, the guide for all others, or a vote among options.
import { useState } from "preact/hooks";
import { Begin } from "../choosing/later";
import type { DecisionViewJson, ItemViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { recordedAbout } from "../sheets/matter";
import { Decide, Wizard } from "./later";
import type { Begun } from "./plan";
import { runs } from "../me";
import { initiativeOf } from "../route";
import { hasShownUsers } from "./totals";
import { type ChosenKind, kindIn, usualKind } from "./votekind";

// tiedAmong returns the item's last decision if its options were tied and no lot will decide.
export function tiedAmong(item: ItemViewJson): DecisionViewJson | undefined {
  const last = item.decisions?.findLast((d) => d.phase !== "DECISION_PHASE_STRUCK");
  const isTied = last?.outcome === "OUTCOME_NO_DECISION" && !last.lot?.awaited && last.options?.some((o) => o.tied);
  return isTied ? last : undefined;
}

interface Props {
  workspace: string;
  view: SessionViewJson;
  item: ItemViewJson;
  // People choose among several options.
  among: boolean;
  chosen?: ChosenKind | undefined;
  // The vote begins as a secret one.
  isSecret?: boolean;
  // posing names the decision that is being written, which the caller must not show as well.
  posing?: (decision: string | undefined) => void;
  toElsewhere?: (wording: string) => void;
  close: () => void;
}

export function NewDecision(props: Props) {
  const { workspace, view, item, among, chosen, isSecret = false, posing = () => {}, toElsewhere, close } = props;
  const [begun, setBegun] = useState<Begun>();
  const { seats = [] } = view;
  const of = { workspace, session: view.session?.id ?? "", item: item.id ?? "", close };
  const firstKind = { ...usualKind(view), ...chosen };

  if (among) {
    const again = tiedAmong(item);
    const users = hasShownUsers(seats, runs(workspace, initiativeOf(of.session)));
    const voters = seats.filter((s) => s.present).length;
    const usual = { ...firstKind, ...(again && recordedAbout(kindIn(again.charter), again.charter?.matter)) };
    return <Begin {...of} voters={voters} users={users} usual={usual} posing={posing} {...(again && { again })} />;
  }
  if (begun) {
    return <Wizard {...of} seats={seats} said={item.contributions ?? []} begun={begun} posing={posing} />;
  }

  return (
    <Decide
      workspace={workspace}
      view={view}
      item={item}
      firstKind={firstKind}
      isSecret={isSecret}
      more={setBegun}
      toElsewhere={toElsewhere}
      posing={posing}
      close={close}
    />
  );
}
