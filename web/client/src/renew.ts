// A page that is older than the program that answers it: after an upgrade its files are gone, and a request may be one that nobody knows any more. It is loaded
// anew when nobody notices: in the background, on the way to another screen, on the wall. What is being typed is waited for, and each new version is tried once.
import { signal } from "@preact/signals";

// A reload would lose something that only this page has.
export const mustStay = signal(false);

// The client that the program has, when it is another than this one.
let newer = "";
// The client that runs. Empty on a page of the server, which is never older than the program.
let own = "";
const key = "tavolo-renewed";

// hearClient reads from any answer which client the program has. It tells whether this one is old.
export function hearClient(answer: Response): boolean {
  const client = answer.headers.get("Tavolo-Client");
  if (client && own) newer = client === own ? "" : client;
  if (newer && (document.hidden || location.pathname.endsWith("/projector"))) void renew();
  return newer !== "";
}

// whole gives an answer that has come to its end; undefined: there was none. One that nobody reads keeps its connection, and a browser has six.
const whole = (address: string): Promise<Response | undefined> =>
  fetch(address, { cache: "no-store" }).then((answer) => answer.text().then(() => answer)).catch(() => undefined);

// ask hears it when nothing else is asked: after a line was lost the program may be another.
export const ask = (): void => void whole("/livez").then((answer) => answer && hearClient(answer));

const touched = new Set<Element>();
const typing = (): boolean => [...touched].some((e) => e.isConnected && (e as HTMLInputElement).value !== "");

// untried tells whether the page was not loaded anew for this version yet. A browser that keeps nothing could do it for ever.
function untried(): boolean {
  try {
    return !(sessionStorage.getItem(key) ?? "").includes(newer);
  } catch {
    return false;
  }
}

let under = false;

// renew loads the page anew if it is old. needed: something could not be done without. asked: somebody wants it, so it is done even if nothing is newer, for a
// file that did not come once is not asked for again by the browser; what was typed is kept (parts/kept.ts). It tells whether the page is old and still here.
export async function renew(needed = false, asked = false): Promise<boolean> {
  const may = (): boolean => newer !== "" && untried() && !typing() && !mustStay.peek();
  if (under || !needed && !may()) return newer !== "";
  under = true;
  const page = await whole(location.href); // there must be one before this is given up
  const old = page !== undefined && hearClient(page);
  if (page?.ok && (asked || may())) {
    if (!asked) sessionStorage.setItem(key, (sessionStorage.getItem(key) ?? "") + newer);
    location.reload();
    return false;
  }
  under = false;
  return old;
}

// watch is called once by the page.
export function watch(): void {
  own = new URL(import.meta.url).pathname;
  addEventListener("input", (event) => touched.add(event.target as Element), true);
  addEventListener("visibilitychange", () => document.hidden && void renew());
}
