// Sends the forms of the server's pages without a navigation. If Tavolo does not respond, the page stays with all that
// was entered, where the browser would show its own error page. The form keeps its command id, so it counts once
// however often it is sent.
import { keepDrafts, sendingDrafts } from "./pagedrafts";
import { newNotice, noticeAfter, post, showNotice, showPage, submissionOf } from "./pagepost";

// A person can stop the loading of the next page. Her form works again after this many milliseconds.
const releaseAfter = 20_000;

let notice: HTMLElement | undefined;
let release: (() => void) | undefined;

function tell(form: Element, text: string | undefined): void {
  notice?.remove();
  notice = newNotice(text);
  showNotice(form, notice);
}

// hold locks the text fields, because words that are typed now would leave with the page.
function hold(form: HTMLFormElement, pressed: Element): () => void {
  const fields = [...form.querySelectorAll<HTMLInputElement>(":is(input, textarea):read-write")];
  const setBusy = (isBusy: boolean) => {
    notice?.remove();
    pressed.setAttribute("aria-busy", `${isBusy}`);
    for (const field of fields) field.readOnly = isBusy;
  };

  setBusy(true);
  const timer = setTimeout(() => tell(form, document.body.dataset.sending), noticeAfter);
  return () => {
    clearTimeout(timer);
    setBusy(false);
    release = undefined;
  };
}

function load(address: URL): void {
  // For the address that it already shows, a browser would only scroll.
  if (address.pathname + address.search === location.pathname + location.search) {
    history.replaceState(null, "", `${location.search || "?"}&`);
    location.replace(address);
  } else {
    location.assign(address);
  }
  setTimeout(() => release?.(), releaseAfter);
}

// send takes the form that the person sees, and the one that submits its fields (services/gateway/site/forms/protect.go).
async function send(form: HTMLFormElement, merged: HTMLFormElement, button: HTMLButtonElement | null): Promise<void> {
  const submission = submissionOf(merged, button);
  const drafts = sendingDrafts(form);
  release = hold(form, button ?? form);

  // With this preference, a redirect comes as a header (services/gateway/site/request.go).
  const response = await post(submission, { Prefer: "return=minimal" });
  const redirect = response?.getResponseHeader("Location");
  if (redirect) {
    const next = new URL(redirect, submission.action);
    next.hash ||= submission.action.hash;
    const isSignedOut = next.pathname === "/enter";
    if (!isSignedOut) await drafts.discard();
    load(next);
  } else if (response?.responseXML) {
    await (response.status < 400 ? drafts.discard() : drafts.handOver(response.responseXML));
    release?.();
    showPage(response.responseXML, submission.action);
    keepDrafts();
  } else {
    release?.();
    tell(form, document.body.dataset.unconfirmed);
  }
}

export function sendForms(): void {
  addEventListener("submit", (event) => {
    const merged = event.target as HTMLFormElement;
    const button = event.submitter as HTMLButtonElement | null;
    const form = button && !button.hidden ? button.closest("form") : merged;
    // A search, a download and the buttons of the header enter nothing.
    const isEntry = form?.matches("main form[method=post]:not([role=search])") && !button?.matches("[data-download]");
    if (!form || !isEntry || event.defaultPrevented) return;

    event.preventDefault();
    if (!release) void send(form, merged, button);
  });

  addEventListener("pageshow", ({ persisted }) => persisted && release?.());
}
