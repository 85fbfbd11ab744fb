// Helps a facilitator to tell everyone that a meeting is cancelled.
import type { Here } from "../meeting/here";
import { copy } from "../parts/copy";
import { Button } from "../parts/form";
import { useNeedsPaper } from "../parts/paper";
import { address } from "../route";
import { list, t, weekdayAndTime } from "../words";

export function TellOfCancellation({ here: { workspace, initiative, session, view } }: { here: Here }) {
  const names = useNeedsPaper(workspace, initiative);
  const { title, untitled, startsAt } = view.session ?? {};
  // The reason stays behind the link, because it may name a person and a message can be passed on.
  const message = [
    [untitled ? t("web/session") : title, startsAt && weekdayAndTime(startsAt)].filter(Boolean).join(" · "),
    t("web/no-meeting"),
    location.origin + address.session(workspace, session),
  ].join("\n");

  return (
    <section class="panel stack close" aria-labelledby="tell-off">
      <h2 id="tell-off">{t("web/off-tell")}</h2>
      <textarea
        id="off-message"
        class="form-control"
        rows={5}
        readOnly
        aria-label={t("web/off-text")}
        value={message}
      />
      <div>
        <Button onClick={() => void copy("off-message", "web/off-copied", "web/off-select")}>
          {t("web/off-copy")}
        </Button>
      </div>
      {names.length > 0 && <p>{t("web/off-call", { names: list(names) })}</p>}
    </section>
  );
}
