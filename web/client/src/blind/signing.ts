// The arithmetic of ballot papers: RFC 9474, RSABSSA-SHA384-PSS-Randomized. This file brings the library, so it is
// loaded only when a paper is taken or checked. All bytes are in base64, as in the API.
import { BlindRSA, PrepareType } from "@cloudflare/blindrsa-ts/lib/src/blindrsa.js";
import type { GetBallotPapersResponseJson } from "../gen/tavolo/api/v1/blind_pb";

// Key is the public key that signs the papers of one box.
interface Key {
  box: string;
  modulus: string;
}

// Unsigned is a paper before its signature. `blinded` goes to the server; `inverse` turns its response into the
// signature of `serial`.
export interface Unsigned extends Key {
  serial: string;
  blinded: string;
  inverse: string;
}

const suite = new BlindRSA({
  name: "RSABSSA-SHA384-PSS-Randomized",
  hash: "SHA-384",
  saltLength: 48,
  prepareType: PrepareType.Randomized,
  supportsRSARAW: false,
});
const serialBytes = 32;

const bytes = (text: string) => Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
const base64 = (data: Uint8Array): string => btoa(String.fromCharCode(...data));
const message = (serial: string, box: string) => Uint8Array.of(...bytes(serial), ...new TextEncoder().encode(box));

function publicKey(modulus: string): Promise<CryptoKey> {
  const n = modulus.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  return crypto.subtle.importKey("jwk", { kty: "RSA", n, e: "AQAB" }, { name: "RSA-PSS", hash: "SHA-384" }, true, [
    "verify",
  ]);
}

// blind makes a new paper.
export async function blind({ box, modulus }: Key): Promise<Unsigned> {
  const prepared = suite.prepare(new TextEncoder().encode(box)),
    { blindedMsg, inv } = await suite.blind(await publicKey(modulus), prepared);
  return {
    box,
    modulus,
    serial: base64(prepared.slice(0, serialBytes)),
    blinded: base64(blindedMsg),
    inverse: base64(inv),
  };
}

// unblind returns the signature of a paper. It throws if the server signed with another key than the recorded one.
export async function unblind(paper: Unsigned, blindSignature: string): Promise<string> {
  const key = await publicKey(paper.modulus);
  return base64(
    await suite.finalize(key, message(paper.serial, paper.box), bytes(blindSignature), bytes(paper.inverse)),
  );
}

// isSound reports whether every cast paper is signed, none appears twice, and they are no more than were taken.
export async function isSound(papers: GetBallotPapersResponseJson): Promise<boolean> {
  const { box = "", modulus = "", cast = [], taken = [] } = papers,
    key = await publicKey(modulus);
  const signed = await Promise.all(
    cast.map(({ serial = "", signature = "" }) => suite.verify(key, bytes(signature), message(serial, box))),
  );
  return (
    !signed.includes(false) && new Set(cast.map((p) => p.serial)).size === cast.length && cast.length <= taken.length
  );
}

// fingerprint returns the SHA-256 of a modulus in hexadecimal, so that voters can compare their keys.
export async function fingerprint(modulus: string): Promise<string> {
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes(modulus)));
  return [...hash].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}
