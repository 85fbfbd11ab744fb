// Posts a form of the server's pages without a navigation, and shows the page that Tavolo responds with.

export interface Submission {
  action: URL;
  body: URLSearchParams | FormData;
}

const patience = 20_000; // milliseconds
const uploadPatience = 300_000; // milliseconds

// A slow response gets a notice after this many milliseconds.
export const noticeAfter = 1_000;

// submissionOf returns what the browser would send.
export function submissionOf(form: HTMLFormElement, button: HTMLButtonElement | null): Submission {
  // The button's value keeps its position, from which the server tells its form (services/gateway/site/forms/input.go).
  const pressed = Object.assign(document.createElement("input"), { type: "hidden" });
  if (button?.name) {
    Object.assign(pressed, { name: button.name, value: button.value });
    if (button.hasAttribute("form")) pressed.setAttribute("form", button.getAttribute("form") ?? "");
    button.before(pressed);
  }
  const fields = new FormData(form);
  pressed.remove();

  const setting = (name: string) => button?.getAttribute(`form${name}`) ?? form.getAttribute(name);
  const action = new URL(setting("action") ?? location.pathname + location.search, location.href);
  if (setting("enctype") === "multipart/form-data") return { action, body: fields };

  const texts = [...fields].map(([name, value]) => [name, value instanceof File ? value.name : value]);
  return { action, body: new URLSearchParams(texts) };
}

// post resolves to undefined unless Tavolo itself responds. The security policy lets only XMLHttpRequest parse a page.
export function post({ action, body }: Submission, headers: object): Promise<XMLHttpRequest | undefined> {
  const hasFile = [...body.values()].some((value) => value instanceof File && value.size > 0);
  return new Promise((resolve) => {
    const request = new XMLHttpRequest();
    request.responseType = "document";
    request.timeout = hasFile ? uploadPatience : patience;
    request.onloadend = () => resolve(request.getResponseHeader("Tavolo-Correlation") ? request : undefined);
    request.open("POST", action);
    request.setRequestHeader("Accept", "text/html");
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
    request.send(body);
  });
}

export function newNotice(text: string | undefined): HTMLElement {
  const notice = Object.assign(document.createElement("p"), { className: "notice", textContent: text });
  notice.setAttribute("role", "alert");
  return notice;
}

export function showNotice(form: Element, notice: Element): void {
  form.append(notice);
  notice.scrollIntoView({ block: "nearest" });
}

// keepActions lets forms without an action post to the address that they came from, which the browser does not show.
export function keepActions(content: Element, action: URL): void {
  for (const form of content.querySelectorAll("form[method=post]:not([action])")) {
    form.setAttribute("action", action.href);
  }
}

let pagesShown = 0;

// showPage replaces this page, and keeps its address.
export function showPage(page: Document, action: URL): void {
  for (const style of page.head.querySelectorAll("link[rel=stylesheet]")) {
    if (!document.head.querySelector(`link[href="${style.getAttribute("href")}"]`)) document.head.append(style);
  }
  const unsentWork = document.querySelector(".top .waiting-holder");
  if (unsentWork) page.querySelector(".top nav")?.before(unsentWork);
  const unsentNotices = document.querySelector("main > .unsent-holder");
  if (unsentNotices) page.querySelector("main")?.prepend(unsentNotices);

  keepActions(page.body, action);
  document.title = page.title;
  document.documentElement.lang = page.documentElement.lang;
  document.body = page.body;

  scrollTo(0, 0);
  document.getElementById("main")?.focus({ preventScroll: true });
  document.getElementById(action.hash.slice(1))?.scrollIntoView();

  // A browser runs a module once for each address.
  const script = page.head.querySelector("script[defer]")?.getAttribute("src");
  if (script) import(`${script}?${++pagesShown}`).catch(() => {});
}
