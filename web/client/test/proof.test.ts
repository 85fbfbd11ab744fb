import assert from "node:assert/strict";
import { createHash, webcrypto } from "node:crypto";
import { test } from "node:test";
import { begins } from "../src/entering/proof";

const sha = (...parts: Uint8Array[]) => createHash("sha256").update(Buffer.concat(parts)).digest();
const half = (n: number) => 2 ** Math.ceil(Math.log2(n) - 1);

// The definitions of RFC 9162, 2.1.1 and 2.1.4.1, literally.
const root = (d: Uint8Array[]): Uint8Array =>
  d.length === 1
    ? sha(Uint8Array.of(0), ...d)
    : sha(Uint8Array.of(1), root(d.slice(0, half(d.length))), root(d.slice(half(d.length))));
function proof(m: number, d: Uint8Array[], whole = true): Uint8Array[] {
  const k = half(d.length);
  if (m === d.length) return whole ? [] : [root(d)];
  return m <= k
    ? [...proof(m, d.slice(0, k), whole), root(d.slice(k))]
    : [...proof(m - k, d.slice(k), false), root(d.slice(0, k))];
}

const text = (hash: Uint8Array) => Buffer.from(hash).toString("base64");
const digest = (data: Uint8Array<ArrayBuffer>) => webcrypto.subtle.digest("SHA-256", data);

test("A consistency proof accepts only earlier states", async () => {
  const all = Array.from({ length: 21 }, (_, i) => Uint8Array.of(i));
  for (let now = 1; now <= all.length; now++) {
    for (let was = 1; was <= now; was++) {
      const d = all.slice(0, now),
        path = proof(was, d).map(text),
        state = { size: now, root: text(root(d)) };
      assert.equal(
        await begins(state, { size: was, root: text(root(d.slice(0, was))) }, path, digest),
        true,
        `${was} in ${now}`,
      );
      const other = [...d.slice(0, was - 1), Uint8Array.of(99)];
      assert.equal(
        await begins(state, { size: was, root: text(root(other)) }, path, digest),
        false,
        `another ${was} in ${now}`,
      );
    }
  }
  assert.equal(
    await begins({ size: 3, root: "" }, { size: 4, root: "" }, [], digest),
    false,
    "a record that became shorter",
  );
});

// Expected values from golang.org/x/mod/sumdb/tlog, which the server uses, for the bytes 0 to 6 and 0 to 2.
test("Proofs of the server's library are accepted", async () => {
  const d = Array.from({ length: 7 }, (_, i) => Uint8Array.of(i));
  assert.deepEqual(
    { now: text(root(d)), proof: proof(3, d).map(text) },
    {
      now: "NWAZGAMChESyMgGKwEf9tWHAnCOnpodsheCLXk1I6fM=",
      proof: [
        "/PCmxwDdE+J0tvuo3uqN2bJuTu3eNJVxfKyECMnFF38=",
        "WDx9+3swVdmUZVRAMqVx4QoTSxtvdpQiu7cf1/oWel0=",
        "ogv5p8wtyKCPX0FacbGfasQnurVNJO7IaLXTEDRJlTo=",
        "ickpg07RRZsH9lteGiFDqM9djv3zD0n//6Moux2RM7s=",
      ],
    },
  );
});
