// Who is here: one chip for each member. Sides are never shown, because neighbours see the laptop.
import { signal } from "@preact/signals";
import { useRef, useState } from "preact/hooks";
import { now } from "../clock";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import { LeftOrNever } from "../meeting/leftornever";
import { Button } from "../parts/form";
import { MissingSides } from "../parts/missingsides";
import { named } from "../parts/people";
import { hasAgreements } from "../parts/summary";
import { Adding, type Roll } from "../sheets/adding";
import { PeopleChips } from "../sheets/chips";
import { t, time } from "../words";
import { type Book, isPast, presentIn } from "./book";
import { isClosed } from "./phase";
import { RoomQuestion } from "./roomquestion";
import { correct, hasAttended, isJustMarked, leave, seat, seatEarlierGuest, seatNewPerson, seatOf } from "./seating";
import { opens } from "./tool";

// isMarked reports whether attendance has begun: the facilitator alone is no meeting.
export const isMarked = (book: Book): boolean => presentIn(book).some((who) => who !== book.mine);

// listed also has those who are in the room and no longer members, and everyone seated if the group did not load.
export const listed = ({ members, view }: Book): ParticipantViewJson[] => [
  ...members,
  ...(view.seats ?? []).filter((seat) => seat.present && !members.some((m) => m.participant === seat.participant)),
];

// assignable are those who can be given a task: the members, and the guests of this meeting.
export const assignable = (book: Book): ParticipantViewJson[] => [
  ...listed(book).filter(({ participant }) => !book.view.guests?.some((guest) => guest.participant === participant)),
  ...(book.view.guests ?? []).filter((guest) => !guest.forgotten),
];

const settlingIn = 10 * 60_000; // milliseconds

const hasBegun = ({ notes, view }: Book): boolean =>
  [...notes.values()].some((paragraphs) => paragraphs.length > 0) ||
  now() - Date.parse(view.session?.openedAt ?? "") > settlingIn;

const hasLeft = (seat: ParticipantViewJson | undefined): boolean => !!seat && !seat.present && !seat.absent;

function noteOf(book: Book, { participant, guest }: ParticipantViewJson): string {
  const seat = seatOf(book, participant);
  if (guest) return t("web/here-guest");
  if (seat?.excused) return t("web/here-excused");
  if (hasLeft(seat)) return t("web/here-left");
  return seat?.cameAt ? t("web/here-late", { time: time(seat.cameAt) }) : "";
}

// isLate reports whether a person who is marked now has missed something. A roll call is never late, however long after
// the start: it begins with no one marked, and goes on while the taps follow each other.
function isLate(book: Book): boolean {
  if (isPast(book)) return false;
  if (book.view.items?.some((item) => item.decisions?.some(isClosed))) return true;

  const isRollCall = presentIn(book).some((who) => isJustMarked(book, who) && !seatOf(book, who)?.cameAt);
  return hasBegun(book) && isMarked(book) && !isRollCall;
}

// Who was marked present in the middle of the meeting. The tap does not say whether they have just come or were
// overlooked. It lists them from now on, so that a late arrival needs no second tap, and the notebook offers the rest.
const markedLate = signal({ session: "", members: [] as string[] });

function markPresent(book: Book, members: string[]): void {
  const latecomers = isLate(book) ? members.filter((who) => !hasAttended(book, who)) : [];
  const noted = hasAgreements(book.view) ? members : latecomers;
  if (noted.length > 0) markedLate.value = { session: book.session, members: noted };

  const others = members.filter((who) => !latecomers.includes(who));
  seat(book, latecomers, "now");
  seat(book, others);
}

function LateArrivalHint({ book }: { book: Book }) {
  const { session, members } = markedLate.value;
  const [who = "", ...others] = session === book.session ? members.filter((id) => hasAttended(book, id)) : [];
  const askAboutEarlier = () => {
    markedLate.value = { session, members: others };
    if (hasAgreements(book.view)) opens("presence", { changes: who, presence: "came" })();
    else if (seatOf(book, who)?.present) seat(book, [who], "on time");
  };

  return (
    <div role="status">
      {who && (
        <p class="notice know">
          {t("web/here-from-now", { who: named(book.all, who) })}{" "}
          <Button look="small" onClick={askAboutEarlier}>
            {t("web/here-before", { who: named(book.all, who) })}
          </Button>
        </p>
      )}
    </div>
  );
}

// markAbsent lets the sheet say what follows if the person counts in an outcome.
function markAbsent(book: Book, who: string): void {
  const counts = book.view.items?.some((item) => item.decisions?.some((d) => d.correctable?.people?.includes(who)));
  if (counts) opens("presence", { changes: who, presence: "never" })();
  else correct(book, { absent: [who] });
}

export function AttendanceChips({ book }: { book: Book }) {
  const { guests = [] } = book.view;
  const present = [...presentIn(book), ...guests.map(({ participant = "" }) => participant)];
  const [askedAbout, askAbout] = useState("");

  // A guest who is taken off keeps her chip until the page is left, so that the tap can be undone.
  const shownGuests = useRef(new Map<string | undefined, ParticipantViewJson>()).current;
  for (const { participant } of book.view.seats ?? []) shownGuests.delete(participant);
  for (const guest of guests) shownGuests.set(guest.participant, guest);
  const members = listed(book).filter(({ participant }) => !shownGuests.has(participant));

  const left = (who: string) => {
    leave(book, who);
    askAbout("");
  };
  const never = (who: string) => {
    markAbsent(book, who);
    askAbout("");
  };
  const inPart = (who: string) => {
    opens("presence", { changes: who, presence: "left" })();
    askAbout("");
  };
  const mayHaveLeft = (who: string) =>
    !book.closed && !shownGuests.has(who) && (hasAgreements(book.view) || (hasBegun(book) && !isJustMarked(book, who)));
  const toggle = (who: string) => {
    const wasThere = present.includes(who) || hasLeft(seatOf(book, who));
    if (book.closed && !shownGuests.has(who) && hasAgreements(book.view)) {
      opens("presence", { changes: who, presence: "came" })();
    } else if (book.closed && wasThere) never(who);
    else if (!present.includes(who) && shownGuests.has(who)) seat(book, [who]);
    else if (!present.includes(who)) markPresent(book, [who]);
    else if (mayHaveLeft(who)) askAbout(who === askedAbout ? "" : who);
    else never(who);
  };

  return (
    <>
      <PeopleChips
        people={[...members, ...shownGuests.values()]}
        isOn={(who) => present.includes(who) || (book.closed && hasLeft(seatOf(book, who)))}
        press={toggle}
        note={(person) => noteOf(book, person)}
      />
      {present.includes(askedAbout) && (
        <LeftOrNever
          key={askedAbout}
          who={named(book.all, askedAbout)}
          asks={hasAgreements(book.view) ? undefined : "web/absent-ask-meeting"}
          left={() => left(askedAbout)}
          never={() => never(askedAbout)}
          inPart={hasAgreements(book.view) ? () => inPart(askedAbout) : undefined}
        />
      )}
    </>
  );
}

// Everyone passes over those who sent apologies or have left. After the close, each person needs her own sheet.
export function Everyone({ book, isMain }: { book: Book; isMain: boolean }) {
  if (book.closed && hasAgreements(book.view)) return null;

  const isExpected = (seat: ParticipantViewJson | undefined) => !seat || (seat.absent && !seat.excused);
  const absent = book.members.map((m) => m.participant ?? "").filter((who) => isExpected(seatOf(book, who)));
  return (
    <Button look={isMain ? "main" : "small"} class="everyone" onClick={() => markPresent(book, absent)}>
      {t("web/here-everyone")}
    </Button>
  );
}

const rollOf = (book: Book): Roll => ({
  workspace: book.workspace,
  offered: [
    ...(runs(book.workspace, book.initiative) ? (["guest", "member"] as const) : []),
    ...(isPast(book) ? [] : (["late"] as const)),
    "excused",
  ],
  guests: book.guests ?? [],
  missing: book.members.filter(({ participant }) => seatOf(book, participant)?.absent ?? !seatOf(book, participant)),
  is(addition, who) {
    if (addition === "guest") return !!book.view.guests?.some(({ participant }) => participant === who);
    return !!seatOf(book, who)?.[addition === "excused" ? "excused" : "present"];
  },
  set(addition, who, isOn) {
    if (addition === "excused") correct(book, isOn ? { excused: [who] } : { notExcused: [who] });
    else if (!isOn) markAbsent(book, who);
    else if (addition === "late") seat(book, [who], "now");
    else seatEarlierGuest(book, who, addition === "guest");
  },
  addNew: (name, asGuest) => seatNewPerson(book, name, asGuest),
});

// The line stays when enough people have come, because only the server can say that a quorum is met.
function PeopleNeeded({ book: { view, closed } }: { book: Book }) {
  if (!view.peopleNeeded || closed) return null;
  return <p class="hint">{t("web/here-needed", { n: view.peopleNeeded })}</p>;
}

// Attendance starts folded on a phone if it is marked already. It never folds by itself, which would move the notes.
export function Attendance({ book }: { book: Book }) {
  const [isOpen, setOpen] = useState(() => !isMarked(book));
  const count = { n: presentIn(book).length, all: listed(book).length };
  const guests = book.view.guests?.length ?? 0;

  return (
    <section class={isOpen ? "attendance" : "attendance is-folded"} aria-labelledby="there">
      <h2 id="there">
        {t("web/there")}{" "}
        <span class="small">
          {t("web/here-count", count)}
          {guests > 0 && t("web/here-guests", { n: guests })}
        </span>
      </h2>
      <Button look="small" class="to-fold" expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {t(isOpen ? "web/here-hide" : "web/here-show")}
      </Button>
      <PeopleNeeded book={book} />
      <div class="attendance-names">
        <AttendanceChips book={book} />
        <LateArrivalHint book={book} />
      </div>
      <div class="attendance-acts">
        <Everyone book={book} isMain={!isMarked(book)} />
        <Adding roll={rollOf(book)} />
      </div>
      <RoomQuestion book={book} />
      <SidesOfRoom book={book} />
    </section>
  );
}

// The server counts the missing sides for facilitators only.
export function SidesOfRoom({ book: { workspace, initiative, view } }: { book: Book }) {
  if (!view.missingSides) return null;

  const says = `${t("web/sides-missing", { n: view.missingSides })} ${t("web/sides-until")}`;
  return <MissingSides workspace={workspace} initiative={initiative} says={says} link={t("web/sides-ask")} />;
}
