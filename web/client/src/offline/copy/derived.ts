// What the copy derives from documents that it may not keep whole.
import { now } from "../../clock";
import type { NotebookViewJson } from "../../gen/tavolo/api/v1/notes_pb";
import type { InitiativeViewJson, ParticipantViewJson } from "../../gen/tavolo/api/v1/record_pb";
import { writtenOf } from "../../record/paragraphs";
import { isMember } from "../../record/people";
import { isMeeting } from "../../record/sessionkind";
import { withheldRanges } from "../../record/withheld";
import { notesWith } from "../entries/pending";
import type { Group } from "./fields";

const nameOnly = ({ participant = "", ref = "", name = "", namesake = 0, forgotten = false }: ParticipantViewJson) => ({
  participant,
  ref,
  name,
  namesake,
  forgotten,
});

const personIn = ({ awaitsRoomQuestion = false, guest = false, ...p }: ParticipantViewJson) => ({
  ...nameOnly(p),
  body: p.body ?? "",
  awaitsRoomQuestion,
  guest,
});

export function groupIn({ participants = [], sessions = [], ...view }: InitiativeViewJson): Group {
  const { guests = [], roomIsTold = false, public: isPublic = false, sequence = "0" } = view;
  const members = participants.filter(isMember).map(personIn);
  const [nextMeeting] = sessions
    .filter((s) => s.phase === "SESSION_PHASE_PREPARED" && isMeeting(s) && Date.parse(s.startsAt ?? "") > now())
    .map(({ id = "", startsAt = "" }) => ({ id, startsAt }))
    .sort((a, b) => a.startsAt.localeCompare(b.startsAt));

  return { members, guests: guests.filter(isMember).map(personIn), roomIsTold, isPublic, sequence, nextMeeting };
}

// greyIn returns the ids of the paragraphs of which the minutes leave out more than the writer's own marks say.
export function greyIn({ paragraphs = [], notQuoted = [] }: NotebookViewJson): string[] {
  return [...notesWith(paragraphs, []).values()].flatMap((ofItem) => {
    const written = ofItem.map(writtenOf);
    const [all, keptOut] = [withheldRanges(written, notQuoted), withheldRanges(written, [])];
    return ofItem.filter((_, n) => String(all[n]) !== String(keptOut[n])).map(({ id = "" }) => id);
  });
}
