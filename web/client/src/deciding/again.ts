// Repeats an earlier vote with its question, text, charter, electorate and options. Proxies end with the earlier vote,
// because a member gives them for one question. The new wording replaces the text to be decided, if there is one.
import { ask, tell } from "../api";
import { optionsAgain } from "../choosing/later";
import type { CharterJson } from "../gen/tavolo/event/v1/decision_pb";
import { textOf } from "../marks/fields";
import type { Desk } from "./desk";

export async function putAgain(
  desk: Desk,
  decision: string,
  wording: string,
  charter: CharterJson | undefined,
): Promise<void> {
  const { d, workspace } = desk,
    again = { workspace, decision };
  await tell("DecisionService/PoseDecision", {
    ...again,
    item: d.item ?? "",
    question: textOf(d.summary?.amended ? d.question || wording : wording),
    repeats: desk.id,
  });
  if (d.summary?.amended) await tell("DecisionService/AmendProposal", { ...again, text: textOf(wording) });
  const { electors = [] } = await ask("DecisionService/GetDecision", { workspace, decision: desk.id });
  if (charter)
    await tell("DecisionService/WriteCharter", {
      ...again,
      charter,
      electors: electors.map(({ proxy: _, ...elector }) => elector),
      ...(d.ratifier ? { ratifier: { clear: d.ratifier } } : {}),
      options: optionsAgain(d),
    });
}
