// Documents that change while they are read. One WebSocket carries all that a screen follows:
//
//	► {"subscribe": {workspace, topic, since, lines}}     since: the sequence of what is on the screen
//	◄ {"snapshot"|"change"|"current": {workspace, topic, sequence, data}}
//	◄ {"error": {code, workspace, topic}}
//	◄ {"standing": {workspace, currentUntil}}     the views do not get on; without a moment they do again
//	► {"ping": {}}  ◄ {"pong": {}}                is the connection alive? Asked at intervals, and when the page is shown again or the network returns
//
// A screen first asks its question as any other (api.ts), so it can be read without a socket; then it follows from the sequence of the answer. When the
// connection breaks it is made again, by itself, later each time, and the document goes on from the last sequence seen: nothing is missed or twice.
import { effect, signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { type Answers, type Asked, type Asks, type Question, ask, currentUntil, groupOf, recorded, roomOf, useAsked } from "./api";
import type { InitiativeViewJson, SessionViewJson } from "./gen/tavolo/api/v1/record_pb";
import { me, recognise, signedIn } from "./me";
import { type Json, merge } from "./mergepatch";
import { notesInLanguage } from "./notetexts";
import { ask as askForNewer } from "./renew";

// State of the connection. "broken": it was lost and is being made again; "behind": the server says that what is shown may be old.
export type State = "joining" | "live" | "broken" | "behind";
export const state = signal<State>("joining");

// unseen: something that was sent from here is in the log, and what is on the screen does not show it yet.
export const unseen = signal(false);

// A follower without a topic only keeps the connection open, so that the screen notices when the rights of the person here change.
interface Follower {
  workspace: string;
  topic: string;
  since: string;
  document: Json;
  show: (document: Json) => void;
}

interface Said {
  workspace?: string;
  topic?: string;
  sequence?: string;
  data?: Json;
  code?: string;
  currentUntil?: string;
}

const firstWait = 500, longestWait = 10_000; // milliseconds before a connection is tried again
const otherPerson = 4001; // who is at this device, or what they may do, has changed
// A phone that slept or lost its Wi-Fi is not told that a connection died: it has to ask. All in milliseconds.
const pingEvery = 15_000, pongWithin = 4_000;
const handshakeWithin = 10_000;
const confirmEvery = 45_000; // a subscription that was refused for the moment is made again
const spread = 1_000; // the network returns to all phones of a hall at the same moment

const showsWithin = 3_000; // what was sent is on the screen long before; then it is asked for, and after as long again the screen says so

// initiativeIn finds the initiative in the ids of a command; the ids of all that belongs to it begin with it.
function initiativeIn(about: object): string {
  const of = about as Partial<Record<"initiative" | "session" | "item" | "decision", string>>;
  return (of.initiative ?? of.session ?? of.item ?? of.decision ?? "").split(":")[0]!;
}

// Line is the connection. It exists while somebody follows something.
class Line {
  #socket: WebSocket | undefined;
  #followers = new Set<Follower>();
  #wait = firstWait;
  #retry: ReturnType<typeof setTimeout> | undefined;
  #checks: ReturnType<typeof setInterval>[] = [];
  #overdue: ReturnType<typeof setTimeout> | undefined;
  #dialled = 0;

  constructor() {
    addEventListener("online", () => setTimeout(() => this.#wake(), Math.random() * spread));
    addEventListener("pageshow", () => this.#wake());
    addEventListener("visibilitychange", () => document.hidden || this.#wake());
    effect(() => {
      if (!recorded.value.sequence) return;
      setTimeout(() => this.#now()); // Tavolo answers again
      setTimeout(() => this.#look(true), showsWithin);
    });
  }

  // #look sees whether the documents have come to what was last sent from here.
  #look(asks = false): void {
    const { about, sequence } = recorded.value, of = initiativeIn(about);
    const late = [...this.#followers].filter((f) => Number(f.since) < sequence && f.topic.split(":")[1] === of && f.workspace === (about as { workspace?: string }).workspace);
    if (late.length === 0) unseen.value = false;
    else if (asks && this.#socket?.readyState === WebSocket.OPEN) {
      for (const f of late) this.#subscribe(f);
      setTimeout(() => { if (recorded.value.sequence === sequence) { unseen.value = true; this.#look(); } }, showsWithin);
    }
  }

  follow(f: Follower): () => void {
    this.#followers.add(f);
    if (this.#socket?.readyState === WebSocket.OPEN) this.#subscribe(f);
    else if (!this.#socket && !this.#retry) this.#open();
    return () => {
      this.#followers.delete(f);
      const { workspace, topic } = f, others = [...this.#followers].some((o) => o.workspace === workspace && o.topic === topic);
      if (!others && this.#socket?.readyState === WebSocket.OPEN) this.#send({ unsubscribe: { workspace, topic } });
      if (this.#followers.size === 0) this.#hangUp();
    };
  }

  // #wake checks the connection at once. Timers stand still while a device sleeps, so a handshake is judged by the clock.
  #wake(): void {
    this.#wait = firstWait;
    const socket = this.#socket;
    if (!socket) this.#now();
    else if (socket.readyState === WebSocket.OPEN) this.#ping();
    else if (socket.readyState !== WebSocket.CONNECTING || Date.now() - this.#dialled > pongWithin) {
      this.#giveUp(socket);
      this.#now();
    }
  }

  #now(): void {
    if (!this.#retry) return;
    clearTimeout(this.#retry);
    this.#retry = undefined;
    this.#open();
  }

  // #open dials, unless nobody is signed in: the gateway would refuse, and the screens begin anew when somebody comes in.
  #open(): void {
    if (me.value && !signedIn()) return;
    if (state.value !== "broken") state.value = "joining";
    const socket = new WebSocket(`${location.protocol === "https:" ? "wss" : "ws"}://${location.host}/v1/live`);
    this.#socket = socket;
    this.#dialled = Date.now();
    this.#overdue = setTimeout(() => this.#giveUp(socket), handshakeWithin);
    socket.onopen = () => {
      if (socket !== this.#socket) return;
      clearTimeout(this.#overdue);
      this.#overdue = undefined;
      this.#wait = firstWait;
      if (state.value === "broken") askForNewer();
      for (const f of this.#followers) this.#subscribe(f);
      this.#checks = [setInterval(() => this.#ping(), pingEvery), setInterval(() => { for (const f of this.#followers) this.#subscribe(f); }, confirmEvery)];
    };
    socket.onmessage = (event) => socket === this.#socket && this.#hear(String(event.data));
    socket.onclose = (event) => {
      if (event.code !== otherPerson) this.#lost(socket);
      else void recognise().catch(() => {}).then(() => this.#lost(socket)); // the screen shows what they may do now
    };
  }

  #lost(socket: WebSocket): void {
    if (socket !== this.#socket) return;
    this.#rest();
    if (this.#followers.size === 0) return;
    state.value = "broken";
    this.#retry = setTimeout(() => this.#now(), this.#wait * (0.75 + Math.random() / 2));
    this.#wait = Math.min(this.#wait * 2, longestWait);
  }

  #hangUp(): void {
    const socket = this.#socket;
    this.#rest();
    clearTimeout(this.#retry);
    this.#retry = undefined;
    socket?.close();
    state.value = "joining";
  }

  #rest(): void {
    this.#socket = undefined;
    for (const check of this.#checks) clearInterval(check);
    clearTimeout(this.#overdue);
    this.#overdue = undefined;
  }

  #ping(): void {
    const socket = this.#socket!;
    this.#send({ ping: {} });
    this.#overdue ??= setTimeout(() => this.#giveUp(socket), pongWithin);
  }

  #giveUp(socket: WebSocket): void {
    this.#lost(socket);
    socket.close();
  }

  #subscribe(f: Follower): void {
    if (f.topic) this.#send({ subscribe: { workspace: f.workspace, topic: f.topic, since: f.since, lines: true } });
  }

  #send(message: Json): void {
    this.#socket?.send(JSON.stringify(message));
  }

  #hear(text: string): void {
    clearTimeout(this.#overdue);
    this.#overdue = undefined;
    const message = JSON.parse(notesInLanguage(text)) as Partial<Record<"snapshot" | "change" | "current" | "standing" | "pong" | "error", Said>>;
    if (message.pong) return;
    if (message.standing) {
      currentUntil.value = message.standing.currentUntil ?? "";
      return;
    }
    const said = message.snapshot ?? message.change ?? message.current;
    if (!said) {
      state.value = "behind";
      return;
    }
    state.value = "live";
    for (const f of this.#followers) {
      if (f.workspace !== said.workspace || f.topic !== said.topic) continue;
      if (message.change && !f.since) continue; // the whole document is on its way
      try {
        if (said.data) f.show(f.document = message.snapshot ? said.data : merge(f.document, said.data));
        f.since = said.sequence ?? f.since;
      } catch { // it had seen more than it knew
        f.since = "";
        this.#subscribe(f);
      }
    }
    if (unseen.value) this.#look();
  }
}

let line: Line | undefined;

// follow has a document shown as it changes, until what it gives back is called.
export const follow = (f: Follower): () => void => (line ??= new Line()).follow(f);

// useLive asks a question whose answer is a document with a sequence, and follows it from there.
export function useLive<Q extends Question>(question: Q, request: Asks<Q>, workspace: string, topic: string): Asked<Answers<Q>> {
  const asked = useAsked(`${workspace} ${topic}`, (signal) => ask(question, request, signal));
  const [shown, show] = useState<{ first: Answers<Q>; now: Answers<Q> } | undefined>(undefined);
  const first = asked.data;
  useEffect(() => {
    if (!first) return;
    const { sequence = "0", seatsOmitted } = first as { sequence?: string; seatsOmitted?: boolean };
    return follow({
      workspace, topic, since: seatsOmitted ? "" : sequence, document: first as Json,
      show: (document) => show({ first, now: document as Answers<Q> }),
    });
  }, [first, workspace, topic]);
  return { ...asked, data: shown && shown.first === first ? shown.now : first };
}

// useGroup follows an initiative without who is awaited in its votes: whoever looks at a group is not sent something at each ballot.
export const useGroup = (workspace: string, initiative: string): Asked<InitiativeViewJson> =>
  useLive("InitiativeService/GetInitiative", groupOf(workspace, initiative), workspace, `recent:${initiative}`);

// useRoom follows a session as its screens show it.
export const useRoom = (workspace: string, id: string): Asked<SessionViewJson> => useLive("SessionService/GetSession", roomOf(workspace, id), workspace, `room:${id}`);
