// Everything that the notebook shows: the meeting, its group and its notes, with the entries that are not recorded yet.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Asked } from "../api";
import { now } from "../clock";
import type { InitiativeViewJson } from "../gen/tavolo/api/v1/record_pb";
import { useGroup, useLive } from "../live";
import type { Here } from "../meeting/here";
import { isMember, people } from "../parts/people";
import { dayOf } from "../parts/weekday";
import { entriesAfter } from "./entries";
import { type NameFinder, nameFinder } from "./names";
import { type Documents, type Group, nameOnly, takeCopy } from "./offline";
import type { Paragraph } from "./paragraphs";
import { notesWith, viewWith } from "./pending";

export interface Book extends Here, Group {
  // The paragraphs of each item.
  notes: Map<string, Paragraph[]>;
  findNames: NameFinder;
}

const retryAfter = 3_000; // milliseconds

// useLatest returns the last answer that arrived, and asks again by itself while the server does not respond.
function useLatest<T>({ data, problem, again }: Asked<T>): { data: T | undefined; isSettled: boolean } {
  const latest = useRef({ data, isSettled: false });
  latest.current = { data: data ?? latest.current.data, isSettled: latest.current.isSettled || !!(data ?? problem) };

  useEffect(() => {
    const timer = problem?.passes ? setTimeout(again, retryAfter) : undefined;
    return () => clearTimeout(timer);
  }, [problem]);

  return latest.current;
}

function groupIn({ participants = [], sessions = [] }: InitiativeViewJson): Group {
  const members = participants.filter(isMember).map((p) => ({ ...nameOnly(p), openQuestions: p.openQuestions ?? 0 }));
  const [nextMeeting] = sessions
    .filter((s) => s.phase === "SESSION_PHASE_PREPARED" && Date.parse(s.startsAt ?? "") > now())
    .map(({ id = "", startsAt = "" }) => ({ id, startsAt }))
    .sort((a, b) => a.startsAt.localeCompare(b.startsAt));

  return { members, nextMeeting };
}

// useBook returns no book while the documents are loading. If they cannot be loaded, new notes can still be written.
export function useBook(here: Here): { book: Book | undefined; documents: Documents } {
  const { workspace, session } = here;
  const [copy] = useState(() => takeCopy(session));
  const initiative = useLatest(useGroup(workspace, here.initiative));
  const typed = useLatest(
    useLive("SessionService/GetNotebook", { workspace, session }, workspace, `notebook:${session}`),
  );

  const group = useMemo(() => (initiative.data ? groupIn(initiative.data) : copy?.group), [initiative.data]);
  const notebook = typed.data ?? copy?.notebook;
  const findNames = useMemo(() => nameFinder(notebook?.names ?? []), [JSON.stringify(notebook?.names)]);
  const documents = { group, notebook };
  if (!copy && !(initiative.isSettled && typed.isSettled)) return { book: undefined, documents };

  const { members = [], nextMeeting } = group ?? {};
  const view = viewWith(here.view, entriesAfter(session, here.view.sequence), people(members));
  const all = people([...members, ...here.all.values(), ...(view.seats ?? [])]);
  const notes = notesWith(notebook?.paragraphs ?? [], entriesAfter(session, notebook?.sequence));

  return { book: { ...here, view, all, members, nextMeeting, notes, findNames }, documents };
}

// nextMeetingDay returns yyyy-mm-dd, or "" if no later meeting has a day.
export const nextMeetingDay = ({ nextMeeting }: Book): string =>
  nextMeeting ? dayOf(Date.parse(nextMeeting.startsAt)) : "";

export const presentIn = ({ view }: Here): string[] =>
  (view.seats ?? []).filter((seat) => seat.present).map((seat) => seat.participant ?? "");
