// Words and ballots that must not get lost on a bad connection. Gestures that are only right now (a hand, the floor, a
// pause) do not belong here, and are sent with `tell`. Each account has its own outbox, because people take turns on a
// shared device.
import { computed, effect } from "@preact/signals";
import { type Command, type Commands, tell } from "../api";
import { state } from "../live";
import { me, recognise } from "../me";
import { mustStay } from "../renew";
import { uuid } from "../uuid";
import { type Deliver, type Lock, Outbox } from "./outbox/box";
import { followErasures } from "./outbox/erasure";
import { Shelf } from "./outbox/shelf";
import { type Unsent, datingHeaders, isWaiting } from "./outbox/unsent";
import { keysIn, outboxPrefix } from "./store/keys";
import { openStore, store } from "./store/page";
import { isSecret } from "./store/secrets";
import { unlessSlow } from "./store/store";
import { transfer } from "./store/transfer";

export { type Outbox, type Unsent, isSecret, isWaiting };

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

// The ids of the secret ballots that were cast in this page. Those of earlier versions are on the disk, and outlast it.
const castHere = new Set<string>();
let otherTabs: BroadcastChannel | undefined;

// castSecret replaces a ballot that still waits, also in another tab, which would otherwise send it after this one.
export function castSecret(request: Commands["DecisionService/CastSecretBallot"], about: string): void {
  const id = uuid();
  castHere.add(id);
  otherTabs?.postMessage([me.value?.account, about]);
  outbox().dropAbout(about);
  outbox().add({ id, name: "DecisionService/CastSecretBallot", request, about, text: "", state: "sending" });
}

function dropSecrets(box: Outbox, matches: (unsent: Unsent) => boolean): void {
  for (const unsent of box.unsent.peek()) if (isSecret(unsent) && matches(unsent)) box.drop(unsent.id);
}

// A secret ballot waits only while its page is open, and its voter is signed in there.
function watchSecrets(): void {
  const isFromHere = ({ id }: Unsent) => castHere.has(id);
  const current = computed(outbox);
  effect(() => {
    const box = current.value;
    return () => dropSecrets(box, isFromHere);
  });
  addEventListener("pagehide", () => dropSecrets(outbox(), isFromHere));

  const warn = (event: Event) => event.preventDefault();
  effect(() => {
    mustStay.value = outbox().unsent.value.some((unsent) => isSecret(unsent) && isFromHere(unsent));
    if (mustStay.peek()) addEventListener("beforeunload", warn);
    else removeEventListener("beforeunload", warn);
  });

  try {
    otherTabs = new BroadcastChannel("tavolo-ballots");
    otherTabs.onmessage = ({ data: [account, about] }) => dropSecrets(outboxOf(account), (u) => u.about === about);
  } catch {
    // A browser that forbids storage lets no tabs talk.
  }
}

// unsent returns the waiting and refused commands. A first try needs no word on the screen.
export const unsent = (about = ""): Unsent[] =>
  outbox().unsent.value.filter((u) => u.state !== "sending" && (about === "" || u.about === about));

// whyWaiting gives the reason only where the sender can do something about it.
export const whyWaiting = (u: Pick<Unsent, "why"> | undefined): "web/unsent-no-room" | undefined =>
  u?.why === "eventlog/no-room" ? "web/unsent-no-room" : undefined;

// markReleased precedes every round, because a tab of an earlier version can add entries at any time.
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

  // An open tab of a released client shows its entries only while they are in localStorage. So they move here only when
  // this tab is in front and can send them.
  let hasReleased = false;
  addEventListener("storage", ({ key }) => {
    if (key?.startsWith(outboxPrefix)) hasReleased = keysIn("localStorage", outboxPrefix).length > 0;
  });
  const takeReleased = async () => {
    await recognise();
    hasReleased = false;
    await transfer(store, outboxPrefix);
    await flush();
  };

  // After a restart a whole room has something waiting, and must not retry at the same moment.
  const retry = () => {
    if (hasReleased && !document.hidden) takeReleased().catch(() => {});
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
