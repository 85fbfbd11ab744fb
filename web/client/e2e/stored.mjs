// What a browser keeps for Tavolo. No other file of the tests knows where unsent words are stored.
import { readFileSync, readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { holds, until } from "./tavolo.mjs";

// readStore runs in a page, and creates no database.
async function readStore() {
  if (!(await indexedDB.databases()).some(({ name }) => name === "tavolo")) return [];

  const result = (request) =>
    new Promise((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
  const db = await result(indexedDB.open("tavolo"));
  const store = db.transaction("unsent").objectStore("unsent");
  const [keys, texts] = await Promise.all([store.getAllKeys(), store.getAll()].map(result));
  db.close();
  return keys.map((key, n) => [key, texts[n]]);
}

// storedWith waits until words are in the store, and returns their key and its value.
export async function storedWith(page, words) {
  const find = async () => (await page.evaluate(readStore)).find(([, text]) => text.includes(words));
  const [key, text] = await until(`"${words}" in the store`, find);
  return [key, JSON.parse(text)];
}

// unsentOn returns the commands of all outboxes, once no tab is sending.
export async function unsentOn(page) {
  await holds(page, async () => !JSON.stringify(await navigator.locks.query()).includes("tavolo-outbox:"));
  const stored = await page.evaluate(readStore);
  return stored.filter(([key]) => key.startsWith("tavolo-outbox:")).map(([, text]) => JSON.parse(text)[1]);
}

// everythingStored returns it all as one text, except the client's own files. lasting leaves out what ends with the tab.
export async function everythingStored(page, { lasting = false } = {}) {
  const others = await page.evaluate(async (lasting) => {
    const found = [localStorage, lasting ? {} : sessionStorage].flatMap((storage) => Object.entries(storage).flat());
    found.push(document.cookie);
    for (const { scope } of (await navigator.serviceWorker?.getRegistrations()) ?? []) found.push(`worker ${scope}`);

    for (const name of await caches.keys()) {
      found.push(`cache ${name}`);
      for (const key of ["/copy/meetings", "/copy/page"]) {
        found.push(await (await caches.match(key, { cacheName: name }))?.text());
      }
    }
    return found;
  }, lasting);
  return [...others, ...(await page.evaluate(readStore)).flat()].join("\n");
}

// filesWith lists the files of a browser's profile that match, also with deleted data. It keeps only printable ASCII
// without backslashes, so that a pattern also finds UTF-16, and JSON within JSON.
export function filesWith(profile, pattern) {
  const matches = (path) => {
    try {
      return pattern.test(readFileSync(path, "latin1").replace(/[^ -~]|\\/g, ""));
    } catch (error) {
      if (error.code !== "ENOENT") throw error; // the browser has just deleted it
      return false;
    }
  };
  return readdirSync(profile, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter(matches)
    .map((path) => relative(profile, path));
}

// leaveInStore stores a command as version 1.2.0 does.
export const leaveInStore = (page, key, value) =>
  page.evaluate(
    async ([key, text]) => {
      const opening = indexedDB.open("tavolo", 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore("unsent");
      await new Promise((resolve) => opening.addEventListener("success", resolve));
      const transaction = opening.result.transaction("unsent", "readwrite");
      transaction.objectStore("unsent").put(text, key);
      await new Promise((resolve) => transaction.addEventListener("complete", resolve));
      opening.result.close();
    },
    [key, JSON.stringify(value)],
  );

// leaveAsReleased stores a value where a released client does.
export const leaveAsReleased = (page, key, value) =>
  page.evaluate((item) => localStorage.setItem(...item), [key, JSON.stringify(value)]);

// forgetStored leaves the screen, because an open page remembers what was stored.
export async function forgetStored(page) {
  await page.goto(new URL("/livez", page.url()).href);
  await page.evaluate(async () => {
    localStorage.clear();
    await new Promise((resolve) => indexedDB.deleteDatabase("tavolo").addEventListener("success", resolve));
  });
  await page.goto(new URL("/help", page.url()).href);
}

// fillStorage leaves a browser no room. Call it before the first write, because Chromium remembers the room that it found.
export async function fillStorage(page) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Storage.overrideQuotaForOrigin", { origin: new URL(page.url()).origin, quotaSize: 1 });
}

// holdDisk keeps all tabs from writing, as a slow disk does, until the function that it returns is called.
export async function holdDisk(page) {
  await page.evaluate(async () => {
    const opening = indexedDB.open("tavolo");
    await new Promise((resolve) => opening.addEventListener("success", resolve));
    const store = opening.result.transaction("unsent", "readwrite").objectStore("unsent");
    await new Promise((isHeld) => {
      const goOn = () => globalThis.isDiskFree || store.get("").addEventListener("success", () => isHeld(goOn()));
      goOn();
    });
  });
  return () => page.evaluate(() => void Object.assign(globalThis, { isDiskFree: true }));
}
