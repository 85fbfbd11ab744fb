// The outbox of one person. A command is stored, then sent in order, and removed when it is in the log.
import { signal } from "@preact/signals";
import { type Command, Refusal } from "../../api";
import type { ReceiptJson } from "../../gen/tavolo/command/v1/command_pb";
import { uuid } from "../../uuid";
import type { Message } from "../../words";
import { isSecret } from "../store/secrets";
import { unlessSlow } from "../store/store";
import type { Shelf } from "./shelf";
import { type Unsent, isBallot, queueOf, thisMoment, toRefused, toRetried, toWaiting } from "./unsent";

// Deliver resolves when the command is in the log, and otherwise throws a Refusal.
export type Deliver = (unsent: Unsent) => Promise<ReceiptJson>;

// Lock runs work while no other tab runs any for this outbox.
export type Lock = (work: () => Promise<void>) => Promise<void>;

export interface Delivery {
  unsent: Unsent;
  receipt: ReceiptJson;
}

interface Caller {
  resolve: (isInLog: boolean) => void;
  reject: (cause: unknown) => void;
}

// These failures would meet every other command too.
const stopsEverything = ({ code }: Refusal): boolean => !code || /^(account|gateway)\/(?!internal)/.test(code);

// An objection that waits behind a refused ballot is refused with it, because it belongs to that choice.
function withRefusal(list: Unsent[], id: string, says: Message): Unsent[] {
  const at = list.findIndex((unsent) => unsent.id === id);
  const refused = list[at];
  const follows = (u: Unsent, n: number) => refused && isBallot(refused) && n > at && queueOf(u) === queueOf(refused);
  return list.map((u, n) => (n === at || follows(u, n) ? toRefused(u, says) : u));
}

export class Outbox {
  // The commands, in order.
  readonly unsent = signal<Unsent[]>([]);
  // The browser's storage did not take the last words, so what waits may be lost with this tab.
  readonly isFull = signal(false);
  // The last command that this tab delivered. It changes before the command leaves `unsent`.
  readonly delivered = signal<Delivery | undefined>(undefined);
  // The last open ballot that this tab delivered, by its `about`. A screen shows it until it has read the record again.
  readonly arrivedBallots = signal<Record<string, Delivery>>({});

  #callers = new Map<string, Caller>();
  #flushing: Promise<void> | undefined;
  #isFlushWanted = false;

  constructor(
    readonly shelf: Shelf,
    readonly deliver: Deliver,
    readonly lock: Lock = (work) => work(),
  ) {
    const update = (keys: string[]) => {
      this.isFull.value = shelf.store.isFull;
      if (keys.some((key) => key.startsWith(shelf.prefix))) this.#read();
    };
    shelf.store.watch(update);
    update([shelf.prefix]);
  }

  // add is for a caller that goes on at once. If the command is refused, it stays here with its words.
  add(unsent: Unsent): void {
    this.#change((list) => [...list.filter(({ id }) => id !== unsent.id), unsent]);
    void this.flush();
  }

  // submit resolves to true when the command is in the log, and to false when it waits. A refused command leaves the
  // outbox, and its caller gets the Refusal.
  submit(unsent: Unsent): Promise<boolean> {
    return new Promise((resolve, reject) => {
      this.#callers.set(unsent.id, { resolve, reject });
      this.add(unsent);
    });
  }

  // send is submit for a form. If that form is gone before its refusal was dealt with, it calls the Refusal's keep.
  send(name: Command, request: object, about = "", text = ""): Promise<boolean> {
    const unsent: Unsent = { id: uuid(), name, request, about, text, state: "sending" };
    return this.submit(unsent).catch((cause) => {
      if (cause instanceof Refusal) cause.keep = () => this.add(toRefused(unsent, cause.says));
      throw cause;
    });
  }

  // again retries a refused command.
  again(id: string): Promise<void> {
    this.#changeOne(id, toRetried);
    return this.flush();
  }

  drop(id: string): void {
    this.#change((list) => list.filter((unsent) => unsent.id !== id));
  }

  dropAbout(about: string): void {
    this.#change((list) => list.filter((unsent) => unsent.about !== about));
  }

  rewrite(change: (unsent: Unsent) => Unsent): void {
    this.#change((list) => list.map(change));
  }

  #read(): void {
    const list = this.shelf.read();
    if (JSON.stringify(list) !== JSON.stringify(this.unsent.peek())) this.unsent.value = list;
  }

  // flush sends until nothing more can be sent. A call during a flush adds one more round to it.
  flush(): Promise<void> {
    this.#isFlushWanted = true;
    this.#flushing ??= this.#rounds();
    return this.#flushing;
  }

  // retry leaves a running flush alone, which on a slow connection would otherwise never end.
  retry(): void {
    if (!this.#flushing && this.unsent.peek().some(({ refused }) => !refused)) void this.flush();
  }

  async #rounds(): Promise<void> {
    try {
      while (this.#isFlushWanted) {
        this.#isFlushWanted = false;
        await this.lock(() => this.#round());
      }
    } finally {
      this.#flushing = undefined;
    }
  }

  async #round(): Promise<void> {
    await unlessSlow(this.shelf.store.refresh());
    for (const unsent of this.unsent.peek()) {
      // An earlier version stored a refused ballot with its choice.
      if (unsent.refused && isSecret(unsent)) this.#refuse(unsent.id, new Refusal(unsent.refused));
    }

    const blockedQueues = new Set<string>();
    for (;;) {
      const next = this.unsent.peek().find((u) => u.state !== "refused" && !blockedQueues.has(queueOf(u)));
      const failure = next && (await this.#attempt(next));
      if (!next) break;
      if (!failure) continue;

      if (stopsEverything(failure)) {
        this.rewrite((u) => toWaiting(u));
        break;
      }
      blockedQueues.add(queueOf(next));
      this.rewrite((u) => (queueOf(u) === queueOf(next) ? toWaiting(u, failure.code) : u));
    }

    // The next tab must find what this round did, and a caller hears that its command waits only once it is stored.
    await unlessSlow(this.shelf.store.save());
    this.#answerCallers();
  }

  // #attempt returns the failure if the command has to wait.
  async #attempt(unsent: Unsent): Promise<Refusal | undefined> {
    try {
      const delivery = { unsent, receipt: await this.deliver(unsent) };
      if (isBallot(unsent)) this.#noteBallot(delivery);
      this.delivered.value = delivery;
      this.drop(unsent.id);
      this.#takeCaller(unsent.id)?.resolve(true);
    } catch (cause) {
      if (cause instanceof Refusal && cause.passes) return cause;
      this.#refuse(unsent.id, cause);
    }
    return undefined;
  }

  // Tavolo dates a slow ballot too late. So a change of mind that was made meanwhile counts from now, or the first choice
  // would seem the later one.
  #noteBallot(delivery: Delivery): void {
    const { id, about } = delivery.unsent;
    if (!isSecret(delivery.unsent)) this.arrivedBallots.value = { ...this.arrivedBallots.peek(), [about]: delivery };
    this.rewrite((u) => (u.about === about && u.id !== id && u.chosen ? { ...u, chosen: thisMoment() } : u));
  }

  // #answerCallers also covers the commands that another tab has sent, or was refused.
  #answerCallers(): void {
    for (const id of this.#callers.keys()) {
      const unsent = this.unsent.peek().find((u) => u.id === id);
      if (unsent?.refused) this.#refuse(id, new Refusal(unsent.refused));
      else if (unsent?.state !== "sending") this.#takeCaller(id)?.resolve(!unsent);
    }
  }

  #refuse(id: string, cause: unknown): void {
    const caller = this.#takeCaller(id);
    const { says } =
      cause instanceof Refusal ? cause : new Refusal({ key: "web/error-other", with: { code: `${cause}` } });
    if (caller) this.drop(id);
    else this.#change((list) => withRefusal(list, id, says));
    caller?.reject(cause);
  }

  #takeCaller(id: string): Caller | undefined {
    const caller = this.#callers.get(id);
    this.#callers.delete(id);
    return caller;
  }

  #changeOne(id: string, change: (unsent: Unsent) => Unsent): void {
    this.rewrite((unsent) => (unsent.id === id ? change(unsent) : unsent));
  }

  #change(change: (list: Unsent[]) => Unsent[]): void {
    this.shelf.write(change(this.shelf.read()));
  }
}
