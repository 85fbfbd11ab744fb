// A command that is not known to be in the log, and its states:
//
//   sending ──► (in the log)      The first try is under way, or comes after the commands before it.
//   waiting ──► (in the log)      A try got no answer, or Tavolo failed. The outbox tries again by itself.
//   refused ──► waiting           A rule refused it. It keeps its words until a person retries or removes it.
//
// A sending command can become waiting or refused, and a waiting one refused.
import type { Command } from "../../api";
import { latest } from "../../clock";
import type { Message } from "../../words";
import { isSecret } from "../store/secrets";

export interface Unsent {
  // The command id. It never changes, so a command that is sent twice counts once.
  id: string;
  name: Command;
  request: object;
  // Lets a screen find its commands, such as "ballot:<decision>:<participant>" or "entry:<session>".
  about: string;
  // The typed words, or a ballot's question, to show while the command is here.
  text: string;
  state: "sending" | "waiting" | "refused";
  // Only while waiting: the code of Tavolo's own failure. Absent if Tavolo did not answer.
  why?: string | undefined;
  // Only when refused: the reason.
  refused?: Message | undefined;
  // Only for an entry of the notebook: the meeting during which it was written, and when, by this device's clock. If that
  // meeting is written up afterwards, even a fresh entry is dated in it.
  written?: { session: string; at: number; isWrittenUp?: boolean };
  // Only for a correction that was written between two meetings: when. The next one dates it (copy/meetings.ts).
  correctedAt?: number;
  // Only for a ballot: whose it is, if not her own, and whether a secret one replaces a ballot that is in the box.
  ballot?: { workspace: string; proxyFor?: string | undefined; replaces?: boolean };
  // Only for a ballot: when the voter chose.
  chosen?: Moment | undefined;
}

// A device's clock can be set back, and a page's own stops while the device sleeps. So a Moment has both.
interface Moment {
  at: number;
  page: number;
  inPage: number;
  // The server's clock was no later than this. Unknown is Infinity, which is stored as null.
  before?: number | null;
}

export const thisMoment = (): Moment => ({
  at: Date.now(),
  page: performance.timeOrigin,
  inPage: performance.now(),
  before: latest(),
});

export const isFromThisPage = ({ chosen }: Pick<Unsent, "chosen">): boolean => chosen?.page === performance.timeOrigin;

// isBallot also holds for advice.
export const isBallot = ({ about }: Unsent): boolean => /^(ballot|advice):/.test(about);

export const isWaiting = ({ state }: Unsent): boolean => state === "waiting";

// A refused command stays refused until a person acts.
export const toWaiting = (unsent: Unsent, why?: string): Unsent =>
  unsent.state === "refused" ? unsent : { ...unsent, state: "waiting", why };

// A secret ballot is never retried by hand, so only the refusal stays of it.
export const toRefused = (unsent: Unsent, refused: Message): Unsent => ({
  ...unsent,
  request: isSecret(unsent) ? {} : unsent.request,
  chosen: undefined,
  state: "refused",
  refused,
});

// toLost returns what stays of a secret ballot whose page is gone. It may have arrived all the same.
export const toLost = (unsent: Unsent): Unsent => toRefused(unsent, { key: "web/error-ballot-lost" });

export const isLost = ({ refused }: Unsent): boolean => refused?.key === "web/error-ballot-lost";

export const toRetried = (unsent: Unsent): Unsent => ({ ...unsent, state: "waiting", refused: undefined });

// queueOf names the commands that must not overtake each other: those about one ballot or item, and all entries of one
// group, because a meeting builds on the one before.
export function queueOf({ about }: Unsent): string {
  const [kind, ...subject] = about.split(":");
  return subject.slice(0, kind === "entry" ? 1 : undefined).join(":");
}

const freshFor = 30_000; // milliseconds
const ballotFreshFor = 1_000; // milliseconds

// datingHeaders lets the server date an entry back, and tell which of two ballots is the later one. A sending command can
// be old too, if its page was closed at once.
export function datingHeaders(unsent: Pick<Unsent, "written" | "chosen" | "state">): Record<string, string> {
  const { written, chosen, state } = unsent;
  if (chosen) {
    const inPage = isFromThisPage(unsent) ? performance.now() - chosen.inPage : 0;
    const waited = Math.ceil(Math.max(inPage, Date.now() - chosen.at));
    const before = (chosen.before ?? Infinity) + ballotFreshFor;
    return {
      ...((state !== "sending" || waited >= ballotFreshFor) && { "Tavolo-Written-Ago": `${waited}` }),
      ...(before < Infinity && { "Tavolo-Written-Before": `${before}` }),
    };
  }

  const age = Math.max(0, Date.now() - (written?.at ?? 0));
  if (!written || (state === "sending" && age < freshFor && !written.isWrittenUp)) return {};
  return { "Tavolo-Written-In": written.session, "Tavolo-Written-Ago": `${age}` };
}
