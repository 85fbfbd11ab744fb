// The notebook's entries: writing them, and showing them in a meeting's documents until Tavolo has them.
export { meetingOf, thingsIn, workspaceOf } from "./entries/count";
export { isPersistent, isWriting, keepingWords, watchKeeping } from "./entries/keeping";
export { notesWith, viewWith } from "./entries/pending";
export { pendingChanges } from "./entries/pendingchanges";
export { groupWith, namesWith } from "./entries/pendingpeople";
export { replacedEntries, withReports } from "./entries/pendingreports";
export { draftKey, entriesFor, sendDrafts, sendDraftsOnce, storeDraft } from "./entries/unfinished";
export {
  closedNotebook,
  entriesAfter,
  entriesOfGroup,
  newEntry,
  unsentEntries,
  write,
  writtenUpNotebook,
  writeUndated,
} from "./entries/write";
