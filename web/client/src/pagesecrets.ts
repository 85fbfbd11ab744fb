// Sends the secret forms of the server's pages (services/gateway/site/forms/secrets.go) without a navigation. A browser writes the body of
// a navigation into its files, so that it can restore the tab.
import { datingHeaders, setAnswerTrace, thisMoment } from "./offline/unsentwork";
import {
  type Submission,
  keepActions,
  newNotice,
  noticeAfter,
  post,
  showNotice,
  showPage,
  submissionOf,
} from "./pagepost";

const retryAfter = 2_000; // milliseconds

interface Secret extends Submission {
  notice: Element;
  chosen: ReturnType<typeof thisMoment>;
}

// A changed mind replaces what waits, and follows the try that is under way.
let waiting: Secret | undefined;
let isSending = false;

const warn = (event: Event): void => event.preventDefault();

function setWaiting(secret: Secret | undefined): void {
  waiting?.notice.remove();
  waiting = secret;
  if (secret) addEventListener("beforeunload", warn);
  else removeEventListener("beforeunload", warn);
}

const setTrace = ({ body }: Submission, isUnsent: boolean): void =>
  setAnswerTrace(`${body.get("person") ?? ""}`, isUnsent);

const passingFailures = [503, 504]; // not 429, which also refuses a guessed code

// show replaces the part of the page that the action's fragment names. Without one it follows a redirect, or replaces
// the whole page.
function show({ responseURL, responseXML }: XMLHttpRequest, action: URL): void {
  const part = responseXML?.getElementById(action.hash.slice(1));
  if (part) {
    keepActions(part, action);
    document.getElementById(part.id)?.replaceWith(part);
    part.focus();
  } else if (responseXML && responseURL === action.href.split("#")[0]) {
    showPage(responseXML, action);
  } else {
    location.assign(responseURL);
    return;
  }
  noteAnswered(part ?? document.body);
}

// Answers on perceived influence are secret, so only the device knows that they were given (parts/influence.ts).
function noteAnswered(content: HTMLElement): void {
  const { person, answered } = content.querySelector<HTMLElement>("[data-answered]")?.dataset ?? {};
  if (!answered) return;

  const key = `tavolo-influence:${person}`;
  try {
    localStorage.setItem(key, `${localStorage.getItem(key) ?? ""} ${answered}`);
  } catch {
    // The question returns with the next visit.
  }
}

async function sendWaiting(): Promise<void> {
  isSending = true;
  while (waiting) {
    const sent = waiting;
    const response = await post(sent, datingHeaders({ chosen: sent.chosen, state: "sending" }));
    if (waiting !== sent) {
      // Tavolo dates a slow ballot too late, so that it would seem later than this change of mind.
      if (waiting && response) waiting.chosen = thisMoment();
      continue;
    }

    if (response && !passingFailures.includes(response.status)) {
      setWaiting(undefined);
      setTrace(sent, false);
      show(response, sent.action);
    } else {
      await new Promise((resolve) => setTimeout(resolve, retryAfter));
    }
  }
  isSending = false;
}

function submit(form: HTMLFormElement, button: HTMLButtonElement | null): void {
  const secret = { ...submissionOf(form, button), notice: newNotice(form.dataset.secret), chosen: thisMoment() };
  setWaiting(secret);
  if (!isSending) void sendWaiting();

  setTimeout(() => {
    if (waiting !== secret) return;
    showNotice(form, secret.notice);
    setTrace(secret, true); // a phone can end a page without telling it
  }, noticeAfter);
}

export function sendSecretForms(): void {
  addEventListener("submit", (event) => {
    const form = event.target as HTMLFormElement;
    // A button with an action of its own changes the language of the whole page.
    if (!form.hasAttribute("data-secret") || event.submitter?.hasAttribute("formaction")) return;

    event.preventDefault();
    submit(form, event.submitter as HTMLButtonElement | null);
  });

  // A browser can keep a page for Back, and the next person may hold the device by then.
  addEventListener("pagehide", () => {
    if (waiting) setTrace(waiting, true);
    setWaiting(undefined);
    if (!document.querySelector("form[data-secret]")) return;

    document.getElementById("main")?.replaceChildren();
    addEventListener("pageshow", () => location.replace(location.pathname + location.search));
  });
}
