// Everything that the notebook shows: the meeting, its group and its notes, with the entries that are not recorded yet.
import { useEffect, useMemo, useRef } from "preact/hooks";
import type { Asked } from "../api";
import type { MarkedTextJson } from "../gen/tavolo/api/v1/notes_pb";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { useGroup, useLive } from "../live";
import { recognise } from "../me";
import { type Documents, type Group, groupIn, nextOnDevice, useKept } from "../offline/copy";
import { entriesAfter, entriesOfGroup, groupWith, namesWith, notesWith, viewWith } from "../offline/entries";
import { type NameFinder, nameFinder } from "../record/recognise";
import type { Here } from "../meeting/here";
import { people } from "../parts/people";
import { dayOf } from "../record/weekday";
import type { Paragraph } from "../record/paragraphs";
import { takeFirstAnswers } from "./firstanswers";

export interface Book extends Here, Group {
  // The paragraphs of each item.
  notes: Map<string, Paragraph[]>;
  // findNames also finds nicknames, which the server does not recognise by itself.
  findNames: NameFinder;
  findMemberNames: NameFinder;
  // The members who refuse to be quoted. Only a facilitator is told, and the offline copy never.
  notQuoted: string[];
  markedTexts: MarkedTextJson[];
  // The ids of the paragraphs that the offline copy knows as grey. Empty once the server has sent the names.
  greyInCopy: string[];
  // The first seat of each merged duplicate. The offline copy has none.
  mergedInto: Map<string | undefined, string | undefined>;
}

const retryAfter = 3_000; // milliseconds

// useLatest returns the last answer that arrived, and asks again by itself while the server does not respond.
function useLatest<T>({ data, problem, again }: Asked<T>): { data: T | undefined; isSettled: boolean } {
  const latest = useRef({ data, isSettled: false });
  latest.current = { data: data ?? latest.current.data, isSettled: latest.current.isSettled || !!(data ?? problem) };

  useEffect(() => {
    // A page from the offline copy learns here that its person may no longer write.
    if (problem && !problem.passes) recognise().catch(() => {});

    // A meeting that was planned on this device is unknown until its entries arrive.
    const timer = problem?.passes || problem?.code === "session/unknown" ? setTimeout(again, retryAfter) : undefined;
    return () => clearTimeout(timer);
  }, [problem]);

  return latest.current;
}

// useBook returns no book while the documents are loading. If they cannot be loaded, new notes can still be written.
export function useBook(here: Here): { book: Book | undefined; documents: Documents } {
  const { workspace, session } = here;
  takeFirstAnswers(here);
  const copy = useKept(here);
  const initiative = useLatest(useGroup(workspace, here.initiative));
  const typed = useLatest(
    useLive("SessionService/GetNotebook", { workspace, session }, workspace, `notebook:${session}`),
  );

  const group = useMemo(() => (initiative.data ? groupIn(initiative.data) : copy?.group), [initiative.data, copy]);
  const notebook = typed.data ?? copy?.notebook;
  const groupEntriesAfter = (seen = "0") =>
    entriesOfGroup(workspace, here.initiative).filter(({ sequence = Infinity }) => sequence > Number(seen));
  const names = namesWith(notebook?.names ?? [], groupEntriesAfter(notebook?.sequence));
  const { nicknames = [], notQuoted = [] } = notebook ?? {};
  const finders = useMemo(
    () => ({ findNames: nameFinder(names, nicknames), findMemberNames: nameFinder(names) }),
    [JSON.stringify([names, nicknames])],
  );
  const greyInCopy = typed.data ? [] : (copy?.grey ?? []);
  const notes = notesWith(notebook?.paragraphs ?? [], entriesAfter(session, notebook?.sequence));
  const documents = { group: initiative.data && group, notebook: typed.data };
  if (!copy && !(initiative.isSettled && typed.isSettled)) return { book: undefined, documents };

  const roll = groupWith(group ?? { members: [] }, groupEntriesAfter(group?.sequence));
  const nextMeeting = nextOnDevice(here, group?.nextMeeting);
  const known = [...roll.members, ...roll.guests];
  const view = viewWith(here.view, entriesAfter(session, here.view.sequence), people(known));
  const all = people([...known, ...here.all.values(), ...(view.seats ?? [])]);
  const markedTexts = notebook?.markedTexts ?? [];

  const marks = { ...finders, markedTexts, notQuoted };
  const mergedInto = new Map(initiative.data?.participants?.map((p) => [p.participant, p.mergedInto]));
  return { book: { ...here, ...roll, nextMeeting, view, all, notes, ...marks, greyInCopy, mergedInto }, documents };
}

// nextMeetingDay returns yyyy-mm-dd, or "" if no later meeting has a day.
export const nextMeetingDay = ({ nextMeeting }: Book): string =>
  nextMeeting ? dayOf(Date.parse(nextMeeting.startsAt)) : "";

// isPast reports whether the meeting is over while it is written, so that no one is left to ask or to vote.
export const isPast = ({ closed, view }: Here): boolean => closed || Boolean(view.session?.writtenLater);

export const presentIn = ({ view }: Here): string[] =>
  (view.seats ?? []).filter((seat) => seat.present).map((seat) => seat.participant ?? "");

// nameableIn returns the people whom a name in a text can mean.
export const nameableIn = ({ members, guests = [] }: Book): ParticipantViewJson[] => [...members, ...guests];
