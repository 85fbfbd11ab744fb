// When the client renews the copy, and when it takes the server's place.
import { effect, signal } from "@preact/signals";
import { Refusal, recorded } from "../../api";
import type { SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import { state } from "../../live";
import { me, recognise } from "../../me";
import { outbox } from "../outbox";
import { address, go, moves, read, route } from "../../route";
import { askToPersist } from "../entries/keeping";
import { eveningToShow } from "./evenings";
import { eveningOf, eveningsAround, keptGroups } from "./meetings";
import { refreshCopy } from "./refresh";
import { changeCopy, copy, hasMeetings, readCopy } from "./cache";

const settleFor = 400; // milliseconds, so that a burst of changes renews the copy once

// Tavolo did not answer the last time that it was asked.
const isOffline = signal(false);

// A browser without a network calls itself offline, although a Tavolo on the same computer still answers. Tavolo has
// just served this page, unless openCopy says otherwise.
let answersWithoutNetwork = !navigator.onLine;

// The person here is known from the copy only.
let isPersonFromCopy = false;

// roomOnDevice returns a meeting as this device knows it, or live if it knows nothing more. failure is why Tavolo has not
// sent the meeting.
export function roomOnDevice(workspace: string, session: string, live?: SessionViewJson, failure?: Refusal) {
  const mayStandIn = failure ? failure.passes || failure.code === "session/unknown" : isOffline.value;
  return live || mayStandIn ? (eveningOf(workspace, session, live)?.view ?? live) : undefined;
}

// addressInCopy returns where an address leads without a connection: to its own meeting if that is here, and otherwise
// to the meeting that is nearest in time.
function addressInCopy(path: string): string | undefined {
  const groups = keptGroups().map(({ workspace, initiative }) => ({
    workspace,
    isAsked: `${path}/`.startsWith(`${address.initiative(workspace, initiative)}/`),
    evenings: eveningsAround(workspace, initiative),
  }));
  const own = groups
    .flatMap(({ workspace, evenings }) => evenings.map(({ id }) => address.session(workspace, id)))
    .find((page) => `${decodeURIComponent(path)}/`.startsWith(`${decodeURIComponent(page)}/`));

  const offers = groups.flatMap(({ workspace, isAsked, evenings }) => {
    const { id, view, isOver } = eveningToShow(evenings, Date.now()) ?? {};
    const { openedAt, startsAt = "" } = view?.session ?? {};
    const away = openedAt && !isOver ? 0 : Math.abs((Date.parse(openedAt ?? startsAt) || 0) - Date.now());
    return id ? [{ page: address.session(workspace, id), away: isAsked ? -1 : away }] : [];
  });
  return own ?? offers.sort((a, b) => a.away - b.away)[0]?.page;
}

// The projector never turns into the notebook, which shows names that the wall hides.
function leadToCopy(): void {
  const page = route.value.screen === "projector" ? undefined : addressInCopy(location.pathname);
  if (page && JSON.stringify(read(page)) !== JSON.stringify(route.value)) go(page, true);
}

// openCopy starts the page that the worker served in place of the server's.
export async function openCopy(): Promise<void> {
  me.value = (await readCopy())?.me;
  changeCopy((kept) => kept).catch(() => {}); // its life counts from its last use
  isPersonFromCopy = true;
  isOffline.value = true;
  answersWithoutNetwork = false;
  leadToCopy();
}

interface Screen {
  isMeeting: () => boolean;
  // A screen gives way to the copy only while it has nothing to show, and never while a person reads or types.
  hasNothingToShow: () => boolean;
}

let timer: ReturnType<typeof setTimeout> | undefined;
let reviewing = Promise.resolve();

// The person has moved to another screen since the last review.
let hasMoved = false;

// review renews the copy, and thereby learns whether Tavolo answers.
async function review({ hasNothingToShow }: Screen): Promise<void> {
  const hasNetwork = navigator.onLine;
  try {
    if (isPersonFromCopy) await recognise();
    isPersonFromCopy = false;
    await refreshCopy();
    if (hasMeetings(copy.value)) void askToPersist();
    isOffline.value = false;
    answersWithoutNetwork = !hasNetwork;
  } catch (cause) {
    if (!(cause instanceof Refusal)) return; // the storage failed, which the notebook reports

    isOffline.value = true;
    answersWithoutNetwork = false;
    if (hasMoved && !cause.code && hasNothingToShow()) leadToCopy();
  }
  hasMoved = false;
}

// watchCopy is called once by a page of the client.
export function watchCopy(screen: Screen): void {
  const reviewSoon = () => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      reviewing = reviewing.then(() => review(screen));
    }, settleFor);
  };

  effect(() => {
    void route.value;
    hasMoved = moves.peek() > 0;
    if (hasMoved && !navigator.onLine && !answersWithoutNetwork) queueMicrotask(leadToCopy);
    reviewSoon();
  });

  effect(() => {
    if (me.value) reviewSoon();
  });

  // The notebook saves its own meeting as it changes (notebook.ts).
  effect(() => {
    const hasWaited = outbox().delivered.value?.unsent.state === "waiting";
    if (recorded.value.sequence > 0 && (hasWaited || !screen.isMeeting())) reviewSoon();
  });

  effect(() => {
    if (state.value === "live" && isOffline.peek()) reviewSoon();
  });

  for (const event of ["online", "pageshow", "visibilitychange"]) addEventListener(event, () => reviewSoon());
  readCopy().catch(() => {});
}
