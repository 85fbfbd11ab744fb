// The device draws a new person's pseudonym, so that the next entry can name her without a connection.
import type { EnrolParticipantsJson } from "../gen/tavolo/command/v1/command_pb";
import { newId, uuid } from "../uuid";
import type { Here } from "./here";

export function enrolment({ workspace, initiative }: Here, name: string, guest: boolean) {
  const participant = uuid();
  const enrolments = [{ drawnParticipant: participant, ref: { clear: newId("p") }, name: { clear: name }, guest }];
  const request: EnrolParticipantsJson = { workspace, initiative, byName: true, enrolments };
  return { participant, request };
}
