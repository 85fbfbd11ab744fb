// The copy on the device: one document in the browser's cache, beside the client's files (client.ts). Its fields are
// those of fields.ts. web/pages/public/worker.js knows the same names.
import { signal } from "@preact/signals";
import type { Group } from "./fields";
import type { MeViewJson } from "../../gen/tavolo/api/v1/account_pb";
import type { NotebookViewJson } from "../../gen/tavolo/api/v1/notes_pb";
import type { SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import { notesInLanguage } from "../../notetexts";

export interface KeptMeeting {
  // It has no sequence of its own, which is how screens know that it is a copy.
  room: SessionViewJson;
  sequence: number;
  notebook: NotebookViewJson;
  // The ids of the paragraphs of which the minutes leave something out.
  grey: string[];
  // When Tavolo sent it, by this device's clock.
  at: number;
}

export interface KeptGroup {
  workspace: string;
  initiative: string;
  group: Group;
  meetings: KeptMeeting[];
  // The sequence at which all its meetings were last loaded.
  sequence?: string | undefined;
}

export interface Copy {
  me: MeViewJson;
  groups: KeptGroup[];
}

export const cacheName = "notebook-3";
export const documentKey = "/copy/meetings";
export const pageKey = "/copy/page";

// Long enough for a summer without meetings, and shorter than the year after which an unused device is signed out.
const lifetime = 180 * 24 * 3600_000; // milliseconds

// copy is what this page last read or wrote.
export const copy = signal<Copy | undefined>(undefined);

// The browser had no room for the copy at the last attempt.
export const isCopyFull = signal(false);

export async function noteIfFull(writing: Promise<void>): Promise<void> {
  try {
    await writing;
  } catch (cause) {
    if ((cause as Error).name === "QuotaExceededError") isCopyFull.value = true;
    throw cause;
  }
}

// Browsers have workers, caches and locks only over HTTPS and on localhost.
export const canCopy = (): boolean => "caches" in globalThis && "serviceWorker" in navigator && "locks" in navigator;

export const idOf = ({ room }: KeptMeeting): string => room.session?.id ?? "";

export const hasMeetings = (kept: Copy | undefined): boolean =>
  kept?.groups.some((g) => g.meetings.length > 0) ?? false;

// alone keeps other tabs from changing the cache meanwhile.
export const alone = (work: () => Promise<void>): Promise<void> => navigator.locks.request(cacheName, work);

export async function readCopy(): Promise<Copy | undefined> {
  const response = canCopy() ? await caches.match(documentKey, { cacheName }) : undefined;
  const isValid = Date.now() < Date.parse(response?.headers.get("Expires") ?? "");
  // A page of the server has no words of the client, and stores default titles and notes in their stable form.
  copy.value = isValid && response ? JSON.parse(notesInLanguage(await response.text())) : undefined;
  return copy.value;
}

// changeCopy also extends the copy's life. If change returns undefined, the copy is deleted.
export const changeCopy = (change: (before: Copy | undefined) => Copy | undefined): Promise<void> =>
  alone(async () => {
    const after = change(await readCopy());
    if (after) {
      const headers = { Expires: new Date(Date.now() + lifetime).toUTCString() };
      const response = new Response(JSON.stringify(after), { headers });
      await noteIfFull(caches.open(cacheName).then((cache) => cache.put(documentKey, response)));
    } else {
      await caches.delete(cacheName);
    }
    copy.value = after;
  });
