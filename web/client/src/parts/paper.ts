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
    const all = group?.participants ?? [];
    const devices = new Set(grants.filter((line) => line.hasDevice).map((line) => line.participant));
    const reached = new Set(all.filter((p) => devices.has(p.participant)).map((p) => p.mergedInto || p.participant));
    return all
      .filter((p) => !p.forgotten && !p.mergedInto && !p.membershipEnd && !p.body)
      .filter((p) => !reached.has(p.participant))
      .map((p) => own(p.name || p.ref || ""));
  }).data ?? [];
