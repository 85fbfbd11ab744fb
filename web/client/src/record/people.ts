import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";

export type People = Map<string, ParticipantViewJson>;

export const people = (list: ParticipantViewJson[] | undefined): People =>
  new Map((list ?? []).map((p) => [p.participant ?? "", p]));

export const isMember = (p: ParticipantViewJson): boolean => !p.forgotten && !p.mergedInto && !p.membershipEnd;
