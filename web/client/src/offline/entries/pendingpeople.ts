// Shows the entries about people before the server does: who joined, who heard the question, and who is here.
import type { Command, Commands } from "../../api";
import type { NoteNameJson } from "../../gen/tavolo/api/v1/notes_pb";
import type { ParticipantViewJson, SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import type { People } from "../../record/people";
import type { Unsent } from "../outbox";
import type { Group } from "../copy/fields";

type Entry = Pick<Unsent, "name" | "request">;

const requests = <C extends Command>(entries: Entry[], command: C) =>
  entries.filter(({ name }) => name === command).map(({ request }) => request as Commands[C]);

const enrolledIn = (entries: Entry[]): ParticipantViewJson[] =>
  requests(entries, "InitiativeService/EnrolParticipants")
    .flatMap(({ enrolments = [] }) => enrolments)
    .map(({ drawnParticipant = "", name, guest = false }) => ({
      participant: drawnParticipant,
      name: name?.clear ?? "",
      guest,
      awaitsRoomQuestion: true,
    }));

export function groupWith({ members, guests = [], ...rest }: Group, entries: Entry[]) {
  const admitted = requests(entries, "InitiativeService/ResumeMembership").map(({ participant }) => participant);
  const heard = requests(entries, "InitiativeService/AskRoom").flatMap((question) => question.heard ?? []);
  const known = [...members, ...guests];
  const added = enrolledIn(entries).filter((p) => !known.some(({ participant }) => participant === p.participant));

  const all = [...known, ...added].map((p) => ({
    ...p,
    ...(admitted.includes(p.participant) && { guest: false }),
    ...(heard.includes(p.participant ?? "") && { awaitsRoomQuestion: false }),
  }));
  return { ...rest, members: all.filter((p) => !p.guest), guests: all.filter((p) => p.guest) };
}

// namesWith adds the people whom the server does not know yet. It finds the other forms of their names when it does.
export function namesWith(names: NoteNameJson[], entries: Entry[]): NoteNameJson[] {
  const forms = new Map(names.map((form) => [form.text, form]));
  for (const { participant = "", name = "" } of enrolledIn(entries)) {
    if (names.some(({ participants }) => participants?.includes(participant))) continue;

    const words = name.split(/\s+/).filter((word) => /^\p{Lu}\p{L}{2,}$/u.test(word));
    for (const text of new Set([name, ...words])) {
      const form = forms.get(text) ?? { text, needsCapital: words.includes(text) };
      forms.set(text, { ...form, participants: [...(form.participants ?? []), participant] });
    }
  }
  return [...forms.values()];
}

function withSeat(view: SessionViewJson, participant: string, fields: ParticipantViewJson, people: People) {
  const { seats = [], guests = [] } = view;
  const isHers = (seat: ParticipantViewJson) => seat.participant === participant;
  const person = { ...people.get(participant), participant, ...fields };
  const others = guests.filter((guest) => !isHers(guest));

  if (person.guest || (!fields.present && guests.some(isHers))) {
    return { ...view, guests: fields.present ? [...others, person] : others };
  }
  const changed = seats.map((seat) => (isHers(seat) ? { ...seat, ...fields } : seat));
  return { ...view, guests: others, seats: seats.some(isHers) ? changed : [...seats, person] };
}

const came = { present: true, absent: false, excused: false, cameAt: "" };
const missed = { ...came, present: false, absent: true };

export const withSeated = (
  view: SessionViewJson,
  { seats = [] }: Commands["SessionService/SeatParticipants"],
  people: People,
): SessionViewJson =>
  seats.reduce(
    (before, { participant = "", cameAt = "" }) => withSeat(before, participant, { ...came, cameAt }, people),
    view,
  );

export const withLeft = (
  view: SessionViewJson,
  { participant = "" }: Commands["SessionService/UnseatParticipant"],
  people: People,
): SessionViewJson => withSeat(view, participant, { present: false }, people);

export function withCorrected(
  view: SessionViewJson,
  { present = [], absent = [], excused = [], notExcused = [] }: Commands["SessionService/CorrectAttendance"],
  people: People,
): SessionViewJson {
  const changes = [
    ...present.map((who) => [who, came] as const),
    ...[...absent, ...notExcused].map((who) => [who, missed] as const),
    ...excused.map((who) => [who, { ...missed, excused: true }] as const),
  ];
  return changes.reduce((before, [who, fields]) => withSeat(before, who, fields, people), view);
}
