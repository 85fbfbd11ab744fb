// The place beside the notebook in which a document is brought, and then read.
import { useState } from "preact/hooks";
import { ask } from "../api";
import type { ReadDocumentResponseJson } from "../gen/tavolo/api/v1/draft_pb";
import { announce } from "../parts/announce";
import { Fold } from "../preparing/fold";
import { t } from "../words";
import { without } from "./asked";
import { Bring, type Brought, Parts } from "./bring";
import type { Draft } from "./draft";
import { formOf, isImported } from "./load";
import type { Meeting } from "./meeting";
import { Paper } from "./paper";

export function Document({ draft, replace }: { draft: Draft; replace: (m: Meeting) => void }) {
  const { workspace, view, m, put } = draft;
  const initiative = view.initiative?.id ?? "";
  // The file is not stored. After a reload it has to be chosen again before another part of it can be read.
  const [brought, setBrought] = useState<Brought>();
  const [startsOpen] = useState(() => matchMedia("(min-width: 66rem)").matches);
  const hasPastMeeting = (view.sessions ?? []).some(isImported);

  const found = async (read: ReadDocumentResponseJson, from: Brought) => {
    replace({ ...(await formOf(read, workspace, view)), way: m.way });
    setBrought(from);
    announce({ key: "web/past-found" });
    document.getElementById("past-when")?.focus();
  };
  const choose = (key: "sheet" | "days", current: string, partOf: (one: string) => Brought) => async (one: string) => {
    if (one === current || !brought) return put({ ...m, lines: without(m.lines, [key]) });

    const part = { ...brought, ...partOf(one) };
    const now = await formOf(
      await ask("MinutesService/ReadDocument", { workspace, initiative, ...part }),
      workspace,
      view,
    );
    setBrought(part);
    put({ ...now, lines: without(now.lines, [key]) });
  };

  const bring = (close?: () => void) => (
    <Bring workspace={workspace} initiative={initiative} found={(...read) => found(...read).then(close)} />
  );
  const [day = ""] = m.days;

  return (
    <div class="past-document">
      <Parts
        label={t("web/past-sheets")}
        all={m.sheets}
        read={m.sheet}
        open={"sheet" in m.lines}
        choose={choose("sheet", m.sheet, (sheet) => ({ sheet, day: "" }))}
      />
      <Parts
        label={t("web/past-days")}
        all={m.days}
        read={day}
        open={"days" in m.lines}
        choose={choose("days", day, (day) => ({ day }))}
      />
      <details key={m.text === ""} class="fold" open={startsOpen || (hasPastMeeting && !m.text)}>
        <summary>{t(m.text ? "web/past-paper" : "web/past-bring")}</summary>
        {m.text ? (
          <>
            <Paper draft={draft} />
            <Fold id="past-bring" label={t("web/past-bring-other")}>
              {bring}
            </Fold>
          </>
        ) : (
          bring()
        )}
      </details>
    </div>
  );
}
