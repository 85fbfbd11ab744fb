// Who can be in the electorate of a vote.
import { besideName } from "../entering/unasked";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";

// shownSide returns the side for which a rule counts a person. A reader of all sides also gets those that are hidden.
export function shownSide({ constituency = "", consents = [] }: ParticipantViewJson, readsAll: boolean): string {
  const isShown = consents.length > 0 ? consents.some((c) => c.consent === besideName && c.given) : !readsAll;
  return isShown ? constituency : "";
}

export const hasShownUsers = (seats: ParticipantViewJson[], readsAll: boolean): boolean =>
  seats.some((seat) => shownSide(seat, readsAll) === "user");

// withShownSides leaves people only the side that they show, so that no plan of a vote follows from a hidden one. The
// reader, mine, always gets her own.
export function withShownSides(people: ParticipantViewJson[], readsAll: boolean, mine?: string): ParticipantViewJson[] {
  const isShown = (p: ParticipantViewJson) => shownSide(p, readsAll || p.participant === mine) !== "";
  return people.map((p) => (isShown(p) ? p : { ...p, constituency: "", employedByDepartment: false }));
}

// rollOf returns the seats of the session, and the other members as absent. Like the ledger, it omits former members,
// and organisations without a seat.
export function rollOf(seats: ParticipantViewJson[], enrolled: ParticipantViewJson[]): ParticipantViewJson[] {
  const seated = new Set(seats.map((s) => s.participant));
  const absent = enrolled.filter((p) => !seated.has(p.participant) && !p.forgotten && !p.mergedInto && !p.body);

  // A seat keeps the side with which its person arrived, but a vote takes today's.
  const today = new Map(enrolled.map((p) => [p.participant, p]));
  const present = seats.map((seat) => {
    const { constituency, consents } = today.get(seat.participant) ?? {};
    return constituency ? { ...seat, constituency, ...(consents && { consents }) } : seat;
  });
  return [...present, ...absent.map((p) => ({ ...p, present: false }))].filter((p) => !p.membershipEnd);
}
