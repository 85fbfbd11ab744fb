// The departments of other machines that a page counts, and how many it does not.
import { day, type Key, t } from "../words";
import type { Counted } from "./among";

export function Received({ rules, received = [], receivedLeftOut = 0, listsDecisions = false }: Counted) {
  return (
    <>
      {received.length > 0 && (
        <details class="fold">
          <summary>{t("web/figures-received", { n: received.length })}</summary>
          <p>{t("web/figures-received-what")}</p>
          <ul>
            {received.map(({ id, name = "", region, role, asOf = "", rules: theirs, summaryOnly }) => (
              <li key={id}>
                {t("web/figures-received-one", {
                  name:
                    (region ? `${name} (${region})` : name) +
                    (summaryOnly ? `: ${t(role ? (`role/${role}` as Key) : "web/figures-received-few")}` : ""),
                  day: day(asOf),
                })}
                {theirs !== rules && ` (${theirs})`}
                {summaryOnly && `. ${t("web/figures-received-summary")}`}
              </li>
            ))}
          </ul>
        </details>
      )}
      {receivedLeftOut > 0 && (
        <p class="notice">
          {t(listsDecisions ? "web/figures-received-decisions" : "web/figures-received-left-out", {
            n: receivedLeftOut,
          })}
        </p>
      )}
    </>
  );
}
