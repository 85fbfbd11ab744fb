// Words and ballots that must not get lost on a bad connection. Gestures that are only right now (a hand, the floor, a
// pause) do not belong here, and are sent with `tell`. Each account has its own outbox, because people take turns on a
// shared device.
import { computed, effect } from "@preact/signals";
import { type Command, type Commands, tell } from "../api";
import { state } from "../live";
import { me } from "../me";
import { mustStay } from "../renew";
import { uuid } from "../uuid";
import { type Deliver, type Delivery, type Lock, Outbox } from "./outbox/box";
import { followErasures } from "./outbox/erasure";
import { Shelf } from "./outbox/shelf";
import {
  type Unsent,
  datingHeaders,
  isBallot,
  isFromThisPage,
  isLost,
  isWaiting,
  thisMoment,
  toLost,
} from "./outbox/unsent";
import { outboxPrefix } from "./store/keys";
import { openStore, store } from "./store/page";
import { isSecret } from "./store/secrets";
import { unlessSlow } from "./store/store";

export { type Delivery, type Outbox, type Unsent, isBallot, isLost, isSecret, isWaiting };

const retryEvery = 2_000; // milliseconds, on average
const boxes = new Map<string, Outbox>();

// A command goes out in its owner's name. If another person has taken the device, it waits for the owner.
export function outboxOf(account: string): Outbox {
  const key = outboxPrefix + account;
  const post: Deliver = (u) => tell(u.name, u.request as never, u.id, account, datingHeaders(u));
  const deliver: Deliver = (u) =>
    post(u).catch(async (cause) => {
      if (cause.code !== "session/not-on-the-agenda" || !u.written) throw cause;
      return (await import("./outbox/goneitem")).deliverWithItem(u, post);
    });
  const lock: Lock = async (work) => {
    const round = async () => {
      if (box.unsent.peek().some(({ written }) => written)) await markReleased().catch(() => {});
      await work();
    };
    return navigator.locks ? navigator.locks.request(key, round) : round();
  };

  const box: Outbox = boxes.get(account) ?? new Outbox(new Shelf(store, account), deliver, lock);
  boxes.set(account, box);
  return box;
}

// outbox returns the outbox of the person at this device.
export const outbox = (): Outbox => outboxOf(me.value?.account ?? "");

export const send = <C extends Command>(name: C, request: Commands[C], about = "", text = ""): Promise<boolean> =>
  outbox().send(name, request as object, about, text);

let otherTabs: BroadcastChannel | undefined;

// castBallot replaces a ballot that still waits or was refused. That includes a secret one in another tab, which would
// otherwise be sent after this one.
export function castBallot(ballot: Omit<Unsent, "id" | "state">): void {
  if (isSecret(ballot)) otherTabs?.postMessage([me.value?.account, ballot.about]);
  outbox().dropAbout(ballot.about);
  outbox().add({ ...ballot, id: uuid(), chosen: thisMoment(), state: "sending" });
}

// sendAfterBallot is for an objection. Like its ballot, it stays in the outbox if it is refused.
export const sendAfterBallot = <C extends Command>(name: C, request: Commands[C], about: string, text: string): void =>
  outbox().add({ id: uuid(), name, request: request as object, about, text, state: "sending" });

// Secret ballots of earlier versions are on the disk, and outlast the page.
const needsThisPage = (unsent: Unsent): boolean => isSecret(unsent) && isFromThisPage(unsent);

function loseSecrets(box: Outbox): void {
  if (box.unsent.peek().some(needsThisPage)) box.rewrite((u) => (needsThisPage(u) ? toLost(u) : u));
}

// A secret ballot waits only while its page is open, and its voter is signed in there.
function watchSecrets(): void {
  const current = computed(outbox);
  effect(() => {
    const box = current.value;
    return () => loseSecrets(box);
  });
  addEventListener("pagehide", () => loseSecrets(outbox()));

  const warn = (event: Event) => event.preventDefault();
  effect(() => {
    mustStay.value = outbox().unsent.value.some(needsThisPage);
    if (mustStay.peek()) addEventListener("beforeunload", warn);
    else removeEventListener("beforeunload", warn);
  });

  try {
    otherTabs = new BroadcastChannel("tavolo-ballots");
    otherTabs.onmessage = ({ data: [account, about] }) => {
      const box = outboxOf(account);
      for (const u of box.unsent.peek()) if (isSecret(u) && u.about === about) box.drop(u.id);
    };
  } catch {
    // A browser that forbids storage lets no tabs talk.
  }
}

// unsent returns the waiting and refused commands. A first try needs no word on the screen.
export const unsent = (): Unsent[] => outbox().unsent.value.filter((u) => u.state !== "sending");

// whyWaiting gives the reason only where the sender can do something about it.
export const whyWaiting = (u: Pick<Unsent, "why"> | undefined): "web/unsent-no-room" | undefined =>
  u?.why === "eventlog/no-room" ? "web/unsent-no-room" : undefined;

// markReleased precedes every round, because no note of an earlier version may be sent with unmarked names.
async function markReleased(): Promise<void> {
  const names = (await globalThis.caches?.keys()) ?? [];
  if (names.some((name) => name.startsWith("notebook-2")))
    await (await import("./outbox/releasednames")).markReleasedNotes(outboxOf);
}

// startOutbox sends whenever the connection may be back. A page calls it once.
export function startOutbox(): void {
  const flush = () => unlessSlow(openStore()).then(() => (me.value?.account ? outbox().flush() : undefined));
  me.subscribe((person) => person && openStore().then(() => followErasures(person)));
  effect(() => {
    if (me.value && state.value !== "broken") void flush();
  });
  addEventListener("online", flush);
  watchSecrets();

  // After a restart a whole room has something waiting, and must not retry at the same moment.
  const retry = () => {
    if (me.value?.account) outbox().retry();
    setTimeout(retry, retryEvery * (0.5 + Math.random()));
  };
  retry();
}

// boxesOfOthers returns the outboxes of the people who are not at this device now.
function boxesOfOthers(): Outbox[] {
  const accounts = store.keys(outboxPrefix).map((key) => key.slice(outboxPrefix.length, key.lastIndexOf(":")));
  return [...new Set(accounts)].filter((account) => account && account !== me.value?.account).map(outboxOf);
}

export const leftHere = (): number => boxesOfOthers().reduce((sum, box) => sum + box.unsent.value.length, 0);

export function dropLeft(): void {
  for (const box of boxesOfOthers()) for (const { id } of box.unsent.value) box.drop(id);
}
