// What waits, in the header of the client's screens and of the server's pages.
import { effect, signal } from "@preact/signals";
import { meetingTitle } from "../notetexts";
import { eveningOf } from "../offline/copy";
import { keepingWords, meetingOf, thingsIn, workspaceOf } from "../offline/entries";
import { type Unsent, isWaiting, outbox, unsent, whyWaiting } from "../offline/outbox";
import { address } from "../route";
import { own } from "../typed";
import { t } from "../words";
import "./waiting.css";

const resultStays = 15_000; // milliseconds

// Something that had waited has just arrived.
export const hasArrived = signal(false);

effect(() => {
  if (outbox().delivered.value?.unsent.state === "waiting") hasArrived.value = true;
});

effect(() => {
  if (!hasArrived.value || unsent().length > 0) return undefined;

  const timer = setTimeout(() => {
    hasArrived.value = false;
  }, resultStays);
  return () => clearTimeout(timer);
});

// Typed words reach the outbox only later, so until then the sign would say that they are sent.
addEventListener("beforeinput", () => {
  hasArrived.value = false;
});

function linksTo(list: Unsent[]): Map<string, string> {
  const oneOfEach = new Map(list.map((u) => [meetingOf(u), workspaceOf(u)]));
  const links = [...oneOfEach].flatMap(([session, workspace]): [string, string][] => {
    const kept = session && eveningOf(workspace, session)?.view.session;
    const title = kept ? own(meetingTitle(kept)) : t("web/waiting-meeting");
    return session ? [[address.session(workspace, session), title]] : [];
  });
  return new Map(links);
}

export function Waiting() {
  const list = unsent().filter((u) => isWaiting(u) || meetingOf(u)); // other refusals have their notice (parts/unsent.tsx)
  const isAllSent = hasArrived.value && unsent().length === 0;
  const waiting = list.filter(isWaiting);
  const refused = thingsIn(list.filter((u) => !isWaiting(u)));

  return (
    <div class="waiting">
      <div role="status">{isAllSent && <span class="waiting-sign i-check">{t("web/waiting-sent")}</span>}</div>
      {list.length > 0 && (
        <details class="menu" name="menu">
          <summary>
            <span class="waiting-sign i-wait">{t("web/waiting", { n: thingsIn(list) })}</span>
          </summary>
          <ul>
            {waiting.length > 0 && (
              <li>
                <p>
                  <b>{t(keepingWords())}</b>
                </p>
                <p>{t(whyWaiting(waiting[0]) ?? "web/waiting-what")}</p>
              </li>
            )}
            {refused > 0 && (
              <li>
                <p class="wrong">{t("web/waiting-refused", { n: refused })}</p>
              </li>
            )}
            {[...linksTo(list)].map(([href, title]) => (
              <li key={href}>
                <a href={href}>{title}</a>
              </li>
            ))}
          </ul>
        </details>
      )}
    </div>
  );
}
