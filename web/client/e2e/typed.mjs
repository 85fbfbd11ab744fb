// What people type into the browsers of a test, and where it must never stand in clear: in no file that is kept, no output of the program, no address. A
// test watches the browsers it wants to be sure of; `end` of tavolo.mjs looks.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

// Shorter words are in any large file by chance.
const least = 6;
const typed = new Set(), addresses = new Set(), watched = new WeakSet();

// plain writes a text as an id or an address would hold it: "Perché sì? Più posti" is perche-si-piu-posti.
const plain = (text) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase().replace(/[^a-z0-9]+/g, "-").replace(/^-+|-+$/g, "");

// note has a text looked for that no browser typed.
export const note = (text) => { typed.add(text); };

// forgetTyped begins anew, for the next file of tests.
export const forgetTyped = () => { typed.clear(); addresses.clear(); };

export async function watch(context) {
  if (watched.has(context)) return;
  watched.add(context);
  context.on("request", (r) => addresses.add(r.url()));
  await context.exposeBinding("wasTyped", (_, text) => { typed.add(text.trim()); });
  await context.addInitScript(() => addEventListener("change", ({ target: t }) => {
    if (t instanceof HTMLTextAreaElement || t instanceof HTMLInputElement && ["text", "search", "url", "email"].includes(t.type)) void globalThis.wasTyped(t.value);
  }, true));
}

// forms are the ways in which a typed text would be found: as it is, as JSON writes it, as an id, as an address.
function forms(text) {
  const all = [text, JSON.stringify(text).slice(1, -1), plain(text), encodeURIComponent(text), encodeURIComponent(text).replaceAll("%20", "+")];
  return [...new Set(all)].filter((f) => f.length >= least);
}

// nowhere asserts that nothing typed so far is in a folder, in what the program said or in an address that a browser asked for.
export function nowhere(folder, said) {
  const wanted = [...typed].flatMap(forms), found = [];
  const search = (content, where) => { for (const w of wanted) if (content.includes(w)) found.push(`${w} is in ${where}`); };
  for (const file of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (file.isFile()) search(readFileSync(join(file.parentPath, file.name)), join(file.parentPath, file.name).slice(folder.length + 1));
  }
  search(said, "the output of the program");
  for (const address of addresses) search(address, `the address ${address}`);
  assert.deepEqual(found, [], "what people typed lies in clear");
  return typed.size;
}
