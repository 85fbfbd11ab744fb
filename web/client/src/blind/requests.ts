// The two requests of a voter: taking the paper, signed in, and casting it, with nothing that names the voter.
import { ask, noAnswer, refusalOf, tell } from "../api";
import { type Desk, of } from "../deciding/desk";
import type { CastBallotPaperRequestJson } from "../gen/tavolo/api/v1/blind_pb";
import { withWords } from "../words";
import { isSigned, paperIn, type Signed, store } from "./wallet";

const patience = 20_000; // milliseconds

export const askPapers = (desk: Desk, signal?: AbortSignal) =>
  ask("DecisionService/GetBallotPapers", { ...of(desk), atLeastSequence: desk.sequence }, signal);

export const loadSigning = () =>
  import("./signing").catch(() => {
    throw noAnswer();
  });

// takePaper has a voter's paper signed. It stores the paper before it sends it, because the server signs only this one:
// after a lost response or a reload, the next call repeats the same request.
export async function takePaper(desk: Desk, participant: string, slot: string): Promise<void> {
  const { blind, unblind } = await loadSigning();
  if (!paperIn(slot)) {
    const { box = "", modulus = "" } = await askPapers(desk),
      made = await blind({ box, modulus });
    if (!paperIn(slot)) store(slot, made); // another tab may have been faster
  }
  const paper = paperIn(slot);
  if (!paper || isSigned(paper)) return;
  const { blindSignature = "" } = await tell("DecisionService/TakeBallotPaper", {
    ...of(desk),
    participant,
    blinded: paper.blinded,
  });
  const signature = await unblind(paper, blindSignature);
  if (!isSigned(paperIn(slot))) store(slot, { modulus: paper.modulus, serial: paper.serial, signature });
}

// castPaper casts a ballot and stores its receipt. It uses neither `tell` nor the outbox: they send the cookie and the
// account, and an id that contains the clock of this device. A ballot that is sent twice replaces itself.
export async function castPaper(desk: Desk, slot: string, paper: Signed, choice: object): Promise<void> {
  const ballot: CastBallotPaperRequestJson = {
    ...of(desk),
    ...choice,
    id: crypto.getRandomValues(new BigUint64Array(2)).join("-").padStart(41, "0"),
    paper: { serial: paper.serial, signature: paper.signature },
  };
  store(slot, { ...paper, unsure: true });
  let response: Response, body: { ballot?: string; details?: { debug?: { args?: Record<string, string> } }[] };
  try {
    response = await fetch("/v1/ballot-box", {
      method: "POST",
      credentials: "omit",
      referrerPolicy: "no-referrer",
      headers: { "Content-Type": "application/json", "Accept-Language": "*" },
      body: JSON.stringify(ballot),
      signal: AbortSignal.timeout(patience),
    });
    body = await response.json();
  } catch {
    throw noAnswer();
  }
  if (response.ok && body.ballot) return store(slot, { ...paper, receipt: body.ballot, unsure: false });
  const code = response.headers.get("Tavolo-Code");
  if (!code) throw noAnswer(); // a proxy answered
  await withWords(Promise.resolve(), "refusals").catch(() => {});
  throw refusalOf(code, body.details?.[0]?.debug?.args);
}
