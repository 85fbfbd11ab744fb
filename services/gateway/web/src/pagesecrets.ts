// Sends the secret forms of the server's pages (site/forms/secrets.go) without a navigation. A browser writes the body of
// a navigation into its files, so that it can restore the tab.
const patience = 20_000; // milliseconds
const retryAfter = 2_000; // milliseconds
const noticeAfter = 1_000; // milliseconds

interface Secret {
  action: URL;
  body: URLSearchParams;
  notice: Element;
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

const passingFailures = [503, 504]; // not 429, which also refuses a guessed code

// post resolves to undefined unless Tavolo itself gives a final response.
// The security policy lets only XMLHttpRequest parse a page.
function post({ action, body }: Secret): Promise<XMLHttpRequest | undefined> {
  return new Promise((resolve) => {
    const request = Object.assign(new XMLHttpRequest(), { responseType: "document", timeout: patience });
    request.onloadend = () => {
      const isFinal = request.getResponseHeader("Tavolo-Correlation") && !passingFailures.includes(request.status);
      resolve(isFinal ? request : undefined);
    };
    request.open("POST", action);
    request.setRequestHeader("Accept", "text/html");
    request.send(body);
  });
}

// show replaces the part of the page that the action's fragment names. Without one it follows a redirect, or replaces
// the whole content.
function show({ responseURL, responseXML }: XMLHttpRequest, action: URL): void {
  const part = responseXML?.getElementById(action.hash.slice(1));
  const content = part ?? (responseURL === action.href.split("#")[0] ? responseXML?.getElementById("main") : null);
  if (!content) {
    location.assign(responseURL);
    return;
  }

  // The buttons for the languages may belong to a form that is gone now.
  const languages = !part && responseXML?.querySelector(".languages");
  if (languages) document.querySelector(".languages")?.replaceWith(languages);

  for (const form of content.querySelectorAll("form:not([action])")) form.setAttribute("action", action.href);
  document.getElementById(content.id)?.replaceWith(content);
  content.focus();
  noteAnswered(content);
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
    const response = await post(sent);
    if (waiting !== sent) continue;

    if (response) {
      setWaiting(undefined);
      show(response, sent.action);
    } else {
      await new Promise((resolve) => setTimeout(resolve, retryAfter));
    }
  }
  isSending = false;
}

function submit(form: HTMLFormElement, button: HTMLButtonElement | null): void {
  const body = new URLSearchParams([...new FormData(form)] as string[][]);
  if (button?.name) body.append(button.name, button.value);

  const action = new URL(form.getAttribute("action") ?? location.pathname + location.search, location.href);
  const notice = Object.assign(document.createElement("p"), { className: "notice", textContent: form.dataset.secret });
  notice.setAttribute("role", "alert");
  const secret = { action, body, notice };
  setWaiting(secret);
  if (!isSending) void sendWaiting();

  setTimeout(() => {
    if (waiting !== secret) return;
    form.append(notice);
    notice.scrollIntoView({ block: "nearest" });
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
    setWaiting(undefined);
    if (!document.querySelector("form[data-secret]")) return;

    document.getElementById("main")?.replaceChildren();
    addEventListener("pageshow", () => location.replace(location.pathname + location.search));
  });
}
