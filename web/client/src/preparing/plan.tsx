// A meeting before it opens, for its facilitator: when and where, the agenda, and the one next step.
import { useEffect, useState } from "preact/hooks";
import { ask } from "../api";
import { now } from "../clock";
import { loadDevice } from "../notetaker/device";
import { dayAndHour } from "../hours";
import { Part, documents } from "../meeting/behind";
import { BeginButton } from "../meeting/begin";
import { Trouble, useDoing } from "../meeting/doing";
import type { Here } from "../meeting/here";
import { announce } from "../parts/announce";
import { SendButton } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { maxPaperNames, useNeedsPaper } from "../parts/paper";
import { called } from "../parts/people";
import { Section } from "../parts/screen";
import { address } from "../route";
import { list, t, time, weekdayAndTime } from "../words";
import { Lead } from "./course";
import { Dates } from "./dates";
import { InviteHere } from "./invite";
import { Prepare, When } from "./prepare";
import { WhenAndWhere } from "./whenandwhere";

export function Plan({ here }: { here: Here }) {
  const { workspace, initiative, view } = here;
  const { startsAt, title = "" } = view.session ?? {};
  const isDue = startsAt !== undefined && dayAndHour(startsAt)[0] <= dayAndHour(new Date(now()).toISOString())[0];
  const isPolling = view.dates?.open ?? false;
  const documentList = <Loaded file={documents}>{(m) => <m.Documents here={here} />}</Loaded>;
  const excused = (view.seats ?? []).filter((seat) => seat.excused).map(called);
  const hasDocuments = (view.documents ?? []).length > 0;
  useEffect(() => {
    if (location.hash === "#plan-invite") document.getElementById("plan-invite")?.scrollIntoView({ block: "center" });
  }, []);

  return (
    <div class="cols plan">
      <div>
        {isDue && (
          <section class="panel">
            <h2>
              {view.session?.forgotten ? weekdayAndTime(startsAt) : t("web/plan-today", { time: time(startsAt) })}
            </h2>
            <Begin here={here} look="main" />
          </section>
        )}
        <WhenAndWhere here={here} />
        {excused.length > 0 && <p>{t("web/plan-excused", { n: excused.length, names: list(excused) })}</p>}
        {(view.dates || !startsAt) && <Dates workspace={workspace} initiative={initiative} view={view} isNext />}
        <Prepare workspace={workspace} view={view} isPlan />
        {hasDocuments && (
          <Section id="documents" title={t("web/documents")}>
            {documentList}
          </Section>
        )}
      </div>
      <div>
        <section class="panel" aria-labelledby="plan-invite">
          <h2 id="plan-invite">{t("web/plan-invite")}</h2>
          <CopyInvitation here={here} isNext={startsAt !== undefined && !isDue && !isPolling} />
          <hr />
          <Paper here={here} />
        </section>
        <div class="text-buttons">
          <InviteHere {...here} title={title} />
          {!isDue && <Begin here={here} look="plain" />}
        </div>
        <section class="part folds" aria-labelledby="rest">
          <h2 id="rest" class="visually-hidden">
            {t("web/room-more")}
          </h2>
          {!hasDocuments && (
            <Part name="documents" title={t("web/documents")}>
              {documentList}
            </Part>
          )}
          <Part name="lead" title={t("web/plan-more")}>
            <div class="text-buttons">
              <When workspace={workspace} view={view} />
              <Lead here={here} />
            </div>
          </Part>
        </section>
      </div>
    </div>
  );
}

const focusDay = () => document.getElementById("plan-day")?.focus();

function Begin({ here: { workspace, session, view, all }, look }: { here: Here; look: "main" | "plain" }) {
  const doing = useDoing();
  const begin = (onPlannedDay: boolean) =>
    void doing.work(async () => (await loadDevice()).beginMeeting(workspace, session, { onPlannedDay }));
  return (
    <>
      <BeginButton view={view} look={look} busy={doing.busy} begin={begin} changeDay={focusDay} />
      <Trouble of={doing} all={all} />
    </>
  );
}

// CopyInvitation also shows the message, because a browser may refuse the clipboard after a request.
function CopyInvitation({ here: { workspace, initiative, session, view }, isNext }: { here: Here; isNext: boolean }) {
  const [link, setLink] = useState("");
  const { title = "", untitled, startsAt, place, movedFrom = [] } = view.session ?? {};
  const message = (to: string) =>
    [
      [untitled ? t("web/session") : title, startsAt && weekdayAndTime(startsAt), place].filter(Boolean).join(" · "),
      ...movedFrom.slice(-1).map((before) => t("web/moved-from", { when: weekdayAndTime(before) })),
      ...(view.items ?? []).map((item, i) => `${i + 1}. ${item.title}`),
      `${t("web/plan-invite-link")} ${to}`,
    ].join("\n");

  const copy = async () => {
    const request = { workspace, initiative, session, grant: "GRANT_TAKE_PART", untilMeetingEnds: true } as const;
    const made = link || ((await ask("AccountService/Invite", request)).link ?? "");
    setLink(made);
    try {
      await navigator.clipboard.writeText(message(made));
      announce({ key: "web/plan-invite-copied" });
    } catch {
      announce({ key: "web/plan-invite-select" });
    }
  };

  return (
    <>
      <p>{t("web/plan-invite-what")}</p>
      <SendButton look={isNext ? "main" : "plain"} send={copy}>
        {t("web/plan-invite-copy")}
      </SendButton>
      {link && (
        <textarea
          class="form-control"
          rows={6}
          readOnly
          aria-label={t("web/plan-invite-text")}
          value={message(link)}
          onFocus={(event) => event.currentTarget.select()}
        />
      )}
    </>
  );
}

function Paper({ here: { workspace, initiative, session } }: { here: Here }) {
  const names = useNeedsPaper(workspace, initiative);

  return (
    <>
      {names.length > 0 && (
        <p>
          {names.length > maxPaperNames
            ? t("web/plan-paper-n", { n: names.length })
            : t("web/plan-paper", { names: list(names) })}
        </p>
      )}
      <a class="link i-doc" href={`${address.session(workspace, session)}/invitation?print`}>
        {t("web/plan-print")}
      </a>
    </>
  );
}
