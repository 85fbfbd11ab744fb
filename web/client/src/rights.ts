// The rights to facilitate and to administer, with which a page may have loaded names that others cannot read.
import type { MeViewJson } from "./gen/tavolo/api/v1/account_pb";

// leadingRights names each right as doc.User.Rights does. An administrator also has a facilitator's.
export function leadingRights({ administers, memberships = [] }: MeViewJson): string[] {
  const held = memberships.flatMap(({ workspace, initiative = "", grant }) => {
    const place = `${workspace}/${initiative}`;
    if (grant === "GRANT_ADMINISTER") return [place, `${place}/administer`];
    return grant === "GRANT_FACILITATE" ? [place] : [];
  });
  return administers ? ["all", ...held] : held;
}

export function hasLostRight(earlier: string[], now: MeViewJson): boolean {
  const held = leadingRights(now);
  return earlier.some((right) => !held.includes(right));
}
