// The members whom no message reaches. Only a facilitator may ask.
import { ask, useAsked } from "../api";
import { own } from "../typed";

export const maxPaperNames = 8; // more people are only counted

export const useNeedsPaper = (workspace: string, initiative: string): string[] =>
  useAsked(`paper ${initiative}`, async (signal) => {
    const [{ group }, { grants = [] }] = await Promise.all([
      ask("GroupService/GetGroup", { workspace, initiative }, signal),
      ask("AccountService/ListGrants", { workspace, initiative }, signal),
    ]);
    return (group?.participants ?? [])
      .filter((p) => !p.forgotten && !p.mergedInto && !p.membershipEnd && !p.body)
      .filter((p) => !grants.some((line) => line.participant === p.participant && line.hasDevice))
      .map((p) => own(p.name || p.ref || ""));
  }).data ?? [];
