// The notebook's use of the copy on the device: it reads its documents there when Tavolo does not answer, and
// saves them there as they change.
import { useEffect, useRef } from "preact/hooks";
import { now } from "../../clock";
import { keepClient } from "./client";
import { eveningsAround, keptGroupOf, keptMeetingOf } from "./meetings";
import { isSameGroup, keptMeeting, saveGroups } from "./refresh";
import { canCopy, idOf } from "./cache";
import type { NotebookViewJson } from "../../gen/tavolo/api/v1/notes_pb";
import type { SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import { state } from "../../live";
import { me } from "../../me";
import { isMeeting } from "../../record/sessionkind";
import { isWaiting, outbox } from "../outbox";
import { askToPersist } from "../entries/keeping";
import { type Group, groupFields } from "./fields";

interface Meeting {
  workspace: string;
  initiative: string;
  session: string;
  view: SessionViewJson;
}

// Documents are as Tavolo sent them, and undefined until it has.
export interface Documents {
  group: Group | undefined;
  notebook: NotebookViewJson | undefined;
}

const saveDelay = 200; // milliseconds, so that a burst of changes is saved once

// isFromCopy reports whether the room has not been loaded from the server yet. Its votes then have only their rows.
export const isFromCopy = (view: SessionViewJson): boolean => !view.sequence;

export const isCutOff = (view: SessionViewJson): boolean =>
  isFromCopy(view) || state.value === "broken" || outbox().unsent.value.some(isWaiting);

// useKept returns the copy's documents from the moment that Tavolo seems not to answer.
export function useKept({ workspace, session, view }: Meeting) {
  const kept = useRef<{ group: Group; notebook: NotebookViewJson | undefined; grey: string[] }>(undefined);
  if (!kept.current && isCutOff(view)) {
    const { group } = keptGroupOf(workspace, session) ?? {};
    const { notebook, grey = [] } = keptMeetingOf(workspace, session) ?? {};
    kept.current = group && { group, notebook, grey };
  }
  return kept.current;
}

// nextOnDevice also knows a next meeting that was planned here, and that the one of an old copy may have begun.
export function nextOnDevice({ workspace, session, view }: Meeting, known: Group["nextMeeting"]): Group["nextMeeting"] {
  if (!isCutOff(view)) return known;

  const prepared = eveningsAround(workspace, session)
    .filter(({ view }) => view.session?.phase === "SESSION_PHASE_PREPARED" && isMeeting(view.session))
    .map(({ id, view }) => ({ id, startsAt: view.session?.startsAt ?? "" }));
  return [...prepared, known].find((next) => next && next.id !== session && Date.parse(next.startsAt) > now());
}

// useCopy keeps the copy up to date while the notebook is shown. A shared device gets none.
export function useCopy({ workspace, initiative, session, view }: Meeting, { group, notebook }: Documents): void {
  const { account, shared } = me.value ?? {};
  const isWanted = canCopy() && !shared;
  const isConnected = !isCutOff(view);
  const hasClient = useRef(false);
  // What Tavolo last sent. It is saved also if the connection fails during the delay.
  const unsaved = useRef<{ view: SessionViewJson; group: Group; notebook: NotebookViewJson }>(undefined);

  useEffect(() => void askToPersist(), []);

  useEffect(() => {
    if (!isWanted) return undefined;

    // Without a connection the room is not as Tavolo has it. Writing then only extends the copy's life.
    if (group && notebook && isConnected && !view.seatsOmitted) unsaved.current = { view, group, notebook };
    const save = async () => {
      const sent = unsaved.current;
      unsaved.current = undefined;
      if (!sent) return saveGroups(account, (groups) => groups);

      const id = { workspace, initiative };
      await saveGroups(account, (groups) => {
        const others = groups.find((other) => isSameGroup(other, id))?.meetings.filter((m) => idOf(m) !== session);
        const meetings = [...(others ?? []), keptMeeting(sent.view, sent.notebook)];
        return [
          ...groups.filter((other) => !isSameGroup(other, id)),
          { ...id, group: groupFields(sent.group), meetings },
        ];
      });
      if (!hasClient.current) await keepClient();
      hasClient.current = true;
    };
    const timer = setTimeout(() => save().catch(() => {}), saveDelay);
    return () => clearTimeout(timer);
  }, [isWanted, isConnected, view, group, notebook, outbox().unsent.value]);
}
