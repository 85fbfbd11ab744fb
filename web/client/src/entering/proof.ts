// Verifies that a record begins with an earlier one, by a consistency proof of RFC 9162 (2.1.4.2). This device checks
// it, because a server that had changed its record would deny it.
export interface State {
  size: number;
  root: string;
}

type Digest = (data: Uint8Array<ArrayBuffer>) => Promise<ArrayBuffer>;

const bytes = (base64: string): Uint8Array => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
const base64 = (hash: Uint8Array): string => btoa(String.fromCharCode(...hash));

// begins reports whether `proof` shows that the record in state `now` extends the one in state `earlier`.
export async function begins(now: State, earlier: State, proof: string[], digest: Digest): Promise<boolean> {
  if (earlier.size === now.size) return earlier.root === now.root;
  if (earlier.size > now.size || earlier.size < 1) return false;
  const join = async (left: Uint8Array, right: Uint8Array) =>
    new Uint8Array(await digest(Uint8Array.of(1, ...left, ...right)));
  const path = proof.map(bytes);
  if (Math.log2(earlier.size) % 1 === 0) path.unshift(bytes(earlier.root));
  const first = path.shift();
  if (!first) return false;
  let was = first,
    is = first,
    from = earlier.size - 1,
    to = now.size - 1;
  const up = () => {
    from = Math.floor(from / 2);
    to = Math.floor(to / 2);
  };
  while (from % 2 === 1) up();
  for (const hash of path) {
    if (to === 0) return false;
    if (from % 2 === 1 || from === to) {
      was = await join(hash, was);
      is = await join(hash, is);
      while (from % 2 === 0 && from !== 0) up();
    } else is = await join(is, hash);
    up();
  }
  return to === 0 && base64(was) === earlier.root && base64(is) === now.root;
}
