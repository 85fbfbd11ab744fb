// Runs on every page of the server, and looks after what the client keeps in this browser.
import { openStore, unlessSlow } from "./offline/drafts";
import { hasEntries, unsentWork } from "./offline/unsentwork";
import { keepDrafts } from "./pagedrafts";
import { sendForms } from "./pageforms";
import { closeWhenRightEnds } from "./pagerights";
import { sendSecretForms } from "./pagesecrets";

sendSecretForms(); // first, so that sendForms leaves them alone
sendForms();
keepDrafts();
closeWhenRightEnds();

// The dialog waits for the font, and does not return with the page.
function printIfAsked(): void {
  if (!document.querySelector("[data-prints]")) return;

  const address = new URL(location.href);
  address.searchParams.delete("print");
  history.replaceState(null, "", address);
  void document.fonts.ready.then(() => print());
}

// Most browsers have neither entries nor a copy, and load nothing more. Minutes must not print before it is known
// whether they lack something.
async function lookAfterDevice(): Promise<void> {
  await openStore();
  const mayLack = hasEntries();
  if (!mayLack) printIfAsked();

  if (mayLack || sessionStorage.getItem("tavolo-arrived") || (await globalThis.caches?.keys())?.length) {
    await (await import("./pagewaiting")).start(mayLack ? printIfAsked : undefined);
  }
}
lookAfterDevice().catch(() => {});

let isKnown = false;
const known = unlessSlow(openStore()).then(() => {
  isKnown = true;
});

// Only the client can list and send all that is unsent, so it asks before a shared device passes on (entering/passing.tsx).
addEventListener("click", (event) => {
  const choice = (event.target as Element).closest<HTMLElement>('header form[action="/me/switch"] :is(button, a)');
  const account = choice?.closest("form")?.querySelector<HTMLInputElement>("[name=person]")?.value;
  if (!choice || !account || (isKnown && unsentWork(account).length === 0)) return;

  event.preventDefault();
  const question = `/me?${new URLSearchParams({ show: "devices", pass: choice.getAttribute("value") ?? "new" })}`;
  if (isKnown) location.assign(question);
  else void known.then(() => choice.click());
});
