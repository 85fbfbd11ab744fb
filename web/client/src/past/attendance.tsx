// Who was there: one chip for each member, and for each other person whom the minutes name.
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Button, Refused, useSending } from "../parts/form";
import { enumerate } from "../parts/many";
import { Settle } from "../parts/settle";
import { Adding, type Roll } from "../sheets/adding";
import { PeopleChips } from "../sheets/chips";
import { own } from "../typed";
import { type Key, t } from "../words";
import { aboutPeople, guessesAboutPeople, without } from "./asked";
import type { Draft } from "./draft";
import { type Answer, Guess } from "./guess";
import {
  type ListedAs,
  type Person,
  type Unused,
  isVisitor,
  knownIn,
  mayStateSide,
  member,
  person,
  presentIn,
  unnamedIn,
  withPerson,
  withoutPerson,
} from "./meeting";
import { suggestedLists, withoutOffer } from "./sentence";
import { presences, takePeople } from "./take";

// unlisted returns the members whom the draft does not mention, under an id that stays the same between renderings.
export const unlisted = ({ view, m }: Draft): Person[] =>
  (view.participants ?? [])
    .filter((one) => !one.forgotten && !one.mergedInto && !m.people.some((p) => p.known === one.participant))
    .map((one) => ({ ...member(one), id: one.participant ?? "" }));

interface ChipsProps {
  draft: Draft;
  people: Person[];
  isOn: (p: Person) => boolean;
  press: (p: Person) => void;
}

function viewsOf({ view, m }: Draft, people: Person[]): ParticipantViewJson[] {
  const known = new Map(knownIn(view).map((one) => [one.participant, one]));
  return people.map((p) => ({
    ...(known.get(p.known) ?? { name: p.name }),
    participant: p.id,
    guest: isVisitor(m, p),
  }));
}

export function Chips({ draft, people, isOn, press }: ChipsProps) {
  const byId = (id = "") => people.find((p) => p.id === id) as Person;
  const note = ({ participant, guest }: ParticipantViewJson) =>
    guest ? t("web/here-guest") : byId(participant).excused ? t("web/here-excused") : "";

  return (
    <PeopleChips
      people={viewsOf(draft, people)}
      isOn={(id) => isOn(byId(id))}
      press={(id) => press(byId(id))}
      note={note}
    />
  );
}

const attending = { away: false, excused: false, proxy: false };

// rollOf offers no late arrival, like the notebook of any meeting that is over.
function rollOf(draft: Draft): Roll {
  const { workspace, view, m, put } = draft;
  const guests = (view.guests ?? []).filter((one) => !one.forgotten && !one.mergedInto);
  const find = (people: Person[], who: string) => people.find(({ id, known }) => id === who || known === who);

  return {
    workspace,
    offered: ["guest", "member", "excused"],
    guests,
    missing: viewsOf(draft, [...m.people.filter((p) => p.away && !isVisitor(m, p)), ...unlisted(draft)]),
    namesHint: t("web/past-name-hint"),
    is: (addition, who) => !!(addition === "excused" ? find(m.people, who)?.excused : find(presentIn(m), who)),
    set(addition, who, isOn) {
      const p = find([...m.people, ...unlisted(draft), ...guests.map(member)], who);
      const change =
        addition === "excused" ? { away: true, excused: isOn } : { ...attending, guest: addition === "guest" };
      if (p) put(withPerson(m, { ...p, ...change }));
    },
    addNew(names, guest) {
      const added = names.split(/[,;]/).flatMap((name) => (name.trim() ? [{ ...person(name.trim()), guest }] : []));
      put({ ...m, people: [...m.people, ...added] });
    },
  };
}

export function AttendanceChips({ draft }: { draft: Draft }) {
  const { m, put } = draft;
  const isThere = (p: Person) => m.people.includes(p) && !p.away;
  const toggle = (p: Person) => {
    if (!isThere(p)) put(withPerson(m, { ...p, ...attending }));
    else
      put(
        p.known && !m.points.some(({ proposedBy }) => proposedBy === p.id)
          ? withoutPerson(m, p)
          : withPerson(m, { ...p, away: true }),
      );
  };

  return <Chips draft={draft} people={[...m.people, ...unlisted(draft)]} isOn={isThere} press={toggle} />;
}

export function Attendance({ draft }: { draft: Draft }) {
  const { view, m, put, open } = draft;
  const present = presentIn(m);
  const guesses = guessesAboutPeople(m);
  const lists = suggestedLists(m);
  const withoutSide = present.filter((p) => !p.side && mayStateSide(p) && !isVisitor(m, p));
  const isCurrent = (p: Person) => view.participants?.some((one) => one.participant === p.known && !one.membershipEnd);
  const everyone = () => put({ ...m, people: [...m.people, ...unlisted(draft).filter(isCurrent)] });
  const openPeople = () => open({ name: "people" });

  return (
    <section class="attendance" aria-labelledby="past-who">
      <h2 id="past-who" tabIndex={-1}>
        {t("web/past-there")} <span class="small">{present.length + unnamedIn(m)}</span>
      </h2>
      <div class="attendance-names">
        <AttendanceChips draft={draft} />
      </div>
      <div class="attendance-acts">
        <Button look="small" onClick={everyone}>
          {t("web/past-everyone")}
        </Button>
        <Button look="small" onClick={openPeople}>
          {t("web/past-people")}
        </Button>
        <Adding roll={rollOf(draft)} />
      </div>
      <Settle by={lists.map((list) => list[0]?.words).join()}>
        {lists.map((list) => (
          <SuggestedPeople key={`${list[0]?.line} ${list[0]?.words}`} draft={draft} list={list} />
        ))}
      </Settle>
      {guesses.length > 0 && (
        <Guess
          isUnseen
          about={t("web/past-there")}
          next="past-who"
          answers={[[t("web/past-guess-ok"), () => put({ ...m, lines: without(m.lines, aboutPeople(m)) })]]}
        >
          <ul>
            {guesses.map((guess) => (
              <li key={guess}>{guess}</li>
            ))}
          </ul>
          <p>{t("web/past-if-here")}</p>
        </Guess>
      )}
      {withoutSide.length > 0 && (
        <p class="past-missing">
          {t("web/past-without-side", { who: enumerate(withoutSide.map((p) => own(p.name))) })}{" "}
          <Button look="small" onClick={openPeople}>
            {t("web/past-give-sides")}
          </Button>
        </p>
      )}
    </section>
  );
}

const guessedLists: Record<ListedAs, Key> = {
  present: "web/past-maybe-present",
  absent: "web/past-maybe-absent",
  excused: "web/past-maybe-excused",
  proxy: "web/past-maybe-proxy",
  guests: "web/past-maybe-guests",
};

function SuggestedPeople({ draft, list }: { draft: Draft; list: Unused[] }) {
  const sending = useSending();
  const words = list.map((sentence) => sentence.words).join(" · ");
  const listedAs = list[0]?.listedAs;
  const answers: Answer[] = [
    ...presences.map(
      ([presence, says]): Answer => [t(says), () => void sending.send(() => takePeople(draft, list, presence))],
    ),
    [t("web/past-dismiss"), () => draft.put(list.reduce(withoutOffer, draft.m))],
  ];

  return (
    <Guess isUnseen about={words} next="past-who" answers={answers}>
      <p aria-busy={sending.busy}>
        {t(listedAs ? guessedLists[listedAs] : "web/past-maybe-people")} <q>{own(words)}</q>
      </p>
      {sending.refused && <Refused sending={sending} />}
    </Guess>
  );
}
