// What an outcome is about. The quick tap makes the modest claim (docs/rules/figures.md, "Matters").
import type { MatterJson } from "../gen/tavolo/event/v1/decision_pb";
import type { Problems } from "../parts/form";
import type { Key } from "../words";
import type { Kind } from "./kind";
import type { RequestTerms } from "../record/requestterms";

export interface About {
  // Only what a person chose, so that the prefilled matter goes when the kind changes.
  matter?: MatterJson | undefined;
  // A person has said that the group's decision on plans needs no one's yes.
  isFinal?: boolean | undefined;
}

// A Claim without a kind is an outside decision, or one whose kind is not chosen yet.
export interface Claim extends About {
  kind?: Kind | undefined;
}

export const matters: [MatterJson, name: Key, examples: Key][] = [
  ["MATTER_GROUP", "web/matter-group", "web/matter-group-what"],
  ["MATTER_SERVICE", "web/matter-service", "web/matter-service-what"],
  ["MATTER_PLANS", "web/matter-plans", "web/matter-plans-what"],
];

// hasMatter is false for a request to another body than the management.
export const hasMatter = ({ kind, terms }: Claim & { terms: Pick<RequestTerms, "body"> }): boolean =>
  kind !== "asked" || terms.body === undefined;

export const matterOf = ({ kind, matter }: Claim): MatterJson | undefined =>
  matter ?? (kind === "decided" ? "MATTER_GROUP" : undefined);

export function matterTerms(claim: Claim): { matter?: MatterJson } {
  const matter = matterOf(claim);
  return matter ? { matter } : {};
}

// recordedAbout returns the answers behind a recorded matter.
export function recordedAbout(kind: Kind | undefined, matter: MatterJson | undefined): About {
  const isChosen = matter !== "MATTER_UNSPECIFIED" && matter !== matterOf({ kind });
  return { matter: isChosen ? matter : undefined, isFinal: kind === "decided" && matter === "MATTER_PLANS" };
}

export const asksIfFinal = ({ kind, matter, isFinal }: Claim): boolean =>
  kind === "decided" && matter === "MATTER_PLANS" && !isFinal;

export function matterProblems(id: string, claim: Claim): Problems {
  if (asksIfFinal(claim)) return { [`${id}-final`]: { key: "web/matter-final" } };
  return matterOf(claim) ? {} : { [`${id}-matter`]: { key: "web/matter-lacks" } };
}
