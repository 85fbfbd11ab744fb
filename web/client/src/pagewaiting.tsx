// What a page of the server does for the outbox (pagedevice.ts loads it): it sends what waits, says what is left, and
// renews a note-taker's copy.
import { effect } from "@preact/signals";
import { render } from "preact";
import { ask, groupOf, recordedIn } from "./api";
import { refreshCopy } from "./offline/copy";
import { meetingOf, sendDraftsOnce, thingsIn, unsentEntries, watchKeeping, workspaceOf } from "./offline/entries";
import { LaterNote } from "./console/laternote";
import { me, recognise } from "./me";
import { outbox, startOutbox } from "./offline/outbox";
import { UnsentElsewhere } from "./parts/unsent";
import { initiativeOf } from "./route";
import { chosen, languages, speak, t, withWords } from "./words";
import { Waiting, hasArrived } from "./notetaker/waiting";

const retryAfter = 3_000; // milliseconds

// Tells the page after a reload that it shows what has just arrived.
const arrivedKey = "tavolo-arrived";

// These pages only show the record. Others may be the answer to a form, which cannot be loaded again.
const showsRecord = /^\/w\/[^/]+\/(i\/[^/]+\/(meetings|decisions)|s\/[^/]+\/minutes(?!\/send).*|d\/[^/]+)$/;

const meetingOfPage = decodeURIComponent(/^\/w\/[^/]+\/s\/([^/]+)\/minutes/.exec(location.pathname)?.[1] ?? "");

// lackOfMinutes returns "" if the page has no minutes, or they have everything.
function lackOfMinutes(): string {
  const n = thingsIn(unsentEntries(meetingOfPage));
  return n > 0 ? t("web/waiting-minutes", { n }) : "";
}

const takesLaterNote = (): boolean =>
  document.querySelector("[data-approved]") !== null && unsentEntries(meetingOfPage).some((entry) => entry.refused);

function Lack() {
  if (takesLaterNote()) return <LaterNote session={meetingOfPage} />;
  return <div role="status">{lackOfMinutes() && <p class="notice care">{lackOfMinutes()}</p>}</div>;
}

function show(): void {
  const holder = () => Object.assign(document.createElement("div"), { className: "waiting-holder" });
  const [inHeader, onTop, inMain] = [holder(), holder(), holder()];
  document.querySelector(".top nav")?.before(inHeader);
  document.querySelector("main > nav")?.after(inMain);
  onTop.className = "unsent-holder";
  document.querySelector("main")?.prepend(onTop);
  render(<Waiting />, inHeader);
  render(<UnsentElsewhere />, onTop);
  if (meetingOfPage) render(<Lack />, inMain);

  const askBeforePrinting = (event: Event) => {
    if (!(event.target as Element).closest("[data-print]") || !lackOfMinutes()) return;
    if (!confirm(`${lackOfMinutes()} ${t("web/waiting-print")}`)) event.stopPropagation();
  };
  addEventListener("click", askBeforePrinting, true);
}

// showResult loads the page again once it would show what arrived.
async function showResult(isUntouched: () => boolean): Promise<void> {
  const { unsent } = outbox().delivered.value ?? {};
  const session = unsent && meetingOf(unsent);
  if (unsent && session) {
    const workspace = workspaceOf(unsent);
    const request = { ...groupOf(workspace, initiativeOf(session)), atLeastSequence: `${recordedIn(workspace)}` };
    await ask("InitiativeService/GetInitiative", request).catch(() => {});
  }
  await refreshCopy().catch(() => {});
  if (!showsRecord.test(location.pathname) || document.querySelector("main .problem") || !isUntouched()) return;

  try {
    sessionStorage.setItem(arrivedKey, "yes");
  } catch {
    // The next page shows the result without a word.
  }
  location.replace(location.pathname + location.search);
}

async function untilRecognised(): Promise<void> {
  while (!me.value) await recognise().catch(() => new Promise((wake) => setTimeout(wake, retryAfter)));
}

// start calls ifComplete unless the page has minutes that lack something.
export async function start(ifComplete?: () => void): Promise<void> {
  let isTouched = false;
  addEventListener("input", () => {
    isTouched = true;
  });

  hasArrived.value = sessionStorage.getItem(arrivedKey) !== null;
  sessionStorage.removeItem(arrivedKey);
  await untilRecognised();
  await sendDraftsOnce();
  const hasNews = hasArrived.value || outbox().unsent.value.length > 0;
  if (hasNews) {
    await withWords(speak(languages.find((l) => l === document.documentElement.lang) ?? chosen()), "unsent");
    show();
    watchKeeping();
    startOutbox();
  }

  let isShowing = false;
  effect(() => {
    const isDone = outbox().delivered.value && outbox().unsent.value.every(({ state }) => state === "refused");
    if (!isDone || isShowing) return;
    isShowing = true;
    void showResult(() => !isTouched);
  });

  if (!lackOfMinutes()) ifComplete?.();
  const renew = () =>
    recognise()
      .then(refreshCopy)
      .catch(() => {});
  for (const event of ["online", "visibilitychange"]) addEventListener(event, renew);
  await refreshCopy().catch(() => {});
}
