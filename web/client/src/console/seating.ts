// The entries that say who is at the meeting. After the close they are corrections of its list.
import type { Commands } from "../api";
import { now } from "../clock";
import { enrolment } from "../meeting/enrolment";
import { write } from "../offline/entries";
import type { Book } from "./book";

const undoWithin = 60_000; // milliseconds
const markedAt = new Map<string, number>();

export const seatOf = ({ view }: Book, who: string | undefined) =>
  view.seats?.find(({ participant }) => participant === who);

export const hasAttended = ({ view }: Book, who: string): boolean =>
  (view.seats ?? []).some((seat) => seat.participant === who && !seat.absent);

// isJustMarked reports whether a second tap on a person takes the first one back.
export const isJustMarked = ({ session }: Book, who: string): boolean =>
  now() - (markedAt.get(session + who) ?? 0) < undoWithin;

export function correct({ workspace, session }: Book, change: Commands["SessionService/CorrectAttendance"]): void {
  write(session, "SessionService/CorrectAttendance", { workspace, session, ...change }, change.reason?.clear);
}

// seat keeps the offices of a person who returns, and her late arrival unless another is given.
export function seat(book: Book, people: string[], came?: "now" | "on time"): void {
  const { workspace, session, all } = book;
  const seats = people.map((participant) => {
    const { offices = [], cameAt } = all.get(participant) ?? {};
    const arrival = came === "now" ? new Date(now()).toISOString() : !came && cameAt;
    markedAt.set(session + participant, now());
    return { participant, offices, ...(arrival && { cameAt: arrival }) };
  });

  if (seats.length === 0) return;
  if (book.closed) correct(book, { present: people });
  else write(session, "SessionService/SeatParticipants", { workspace, session, seats });
}

export function leave({ workspace, session }: Book, participant: string): void {
  write(session, "SessionService/UnseatParticipant", { workspace, session, participant });
}

export function seatNewPerson(book: Book, name: string, asGuest: boolean): void {
  const { participant, request } = enrolment(book, name, asGuest);
  write(book.session, "InitiativeService/EnrolParticipants", request, name);
  seat(book, [participant]);
}

export function seatEarlierGuest(book: Book, participant: string, asGuest: boolean): void {
  const { workspace, initiative, session } = book;
  if (!asGuest) write(session, "InitiativeService/ResumeMembership", { workspace, initiative, participant });
  seat(book, [participant]);
}
