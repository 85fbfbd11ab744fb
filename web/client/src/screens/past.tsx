// A past meeting: the notebook with an earlier day, and the document beside it. The draft stays on the device until
// it is recorded.
import { useEffect, useRef, useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { InitiativeViewJson } from "../gen/tavolo/api/v1/record_pb";
import { may } from "../me";
import { openStore } from "../offline/drafts";
import { announce } from "../parts/announce";
import { Button, Notice } from "../parts/form";
import { Loaded, bring } from "../parts/loaded";
import { Empty, Screen } from "../parts/screen";
import { Agenda } from "../past/agenda";
import { Attendance } from "../past/attendance";
import { Document } from "../past/document";
import type { Draft, Sheet } from "../past/draft";
import { LastMinutes } from "../past/lastminutes";
import { type Meeting, blank, keep, kept } from "../past/meeting";
import { useNearby } from "../past/nearby";
import { NewMembers } from "../past/newmembers";
import { usePreview } from "../past/preview";
import { Questions } from "../past/questions";
import { Recording, groupWith } from "../past/recording";
import { termsOf } from "../past/terms";
import { When } from "../past/when";
import { t } from "../words";
import "../console/console.css";
import "../past/past.css";

const sheets = () => import("../past/sheets");

export function Past({ workspace, id }: { workspace: string; id: string }) {
  const [atLeastSequence, refresh] = useState("0");
  // The sheets come after the page, and before the connection can drop. Loaded tries again if they did not.
  useEffect(() => void bring(sheets).catch(() => {}), []);
  const asked = useAsked(`past ${id} ${atLeastSequence}`, async (signal) => {
    await openStore(); // however long it takes, because a blank draft would replace the stored one
    return ask("InitiativeService/GetInitiative", { ...groupWith(workspace, id, kept(id)), atLeastSequence }, signal);
  });

  return (
    <Screen kind={t("web/past")} asked={asked}>
      {asked.data &&
        (may("GRANT_FACILITATE", workspace, id) ? (
          <Notebook workspace={workspace} view={asked.data} refresh={refresh} />
        ) : (
          <Empty>{t("web/past-not-yours")}</Empty>
        ))}
    </Screen>
  );
}

interface Props {
  workspace: string;
  view: InitiativeViewJson;
  refresh: (sequence: string) => void;
}

function Notebook({ workspace, view, refresh }: Props) {
  const initiative = view.initiative?.id ?? "";
  const [m, setMeeting] = useState<Meeting>(() => kept(initiative) ?? blank());
  const [isLost, setLost] = useState(false);
  const [replaced, setReplaced] = useState<Meeting>();
  const [sheet, open] = useState<Sheet>();
  const latest = useRef(m);

  const put = (now: Meeting) => {
    latest.current = now;
    setMeeting(now);
    void keep(initiative, now).then((isKept) => setLost(!isKept));
  };
  const replace = (now: Meeting) => {
    const { day, title, people, points } = latest.current;
    setReplaced(day || title || people.length > 0 || points.length > 0 ? latest.current : undefined);
    put(now);
  };
  const undo = (before: Meeting) => () => {
    put(before);
    setReplaced(undefined);
  };
  const discard = () => {
    replace(blank());
    announce({ key: "web/past-thrown" });
  };

  const draft: Draft = {
    workspace,
    view,
    m,
    terms: termsOf(m, view.standingRules),
    nearby: useNearby(m.day, workspace, view),
    preview: usePreview(m, workspace, view),
    put,
    update: (change) => put(change(latest.current)),
    open,
  };

  return (
    <div class="console past" data-previewing={draft.preview.isStale || undefined}>
      <Document draft={draft} replace={replace} />
      <div class="paper">
        <div>
          <p class="hint">{t("web/past-what")}</p>
          {isLost && <Notice>{t("web/past-not-kept")}</Notice>}
          <p class="past-acts">
            <Button look="small" onClick={discard}>
              {t("web/past-throw")}
            </Button>
            {replaced && (
              <Button look="small" onClick={undo(replaced)}>
                {t("web/past-undo")}
              </Button>
            )}
          </p>
        </div>
        <When draft={draft} />
        <Attendance draft={draft} />
        <NewMembers draft={draft} />
        <Questions draft={draft} />
        <LastMinutes draft={draft} />
        <Agenda draft={draft} />
        <Recording draft={draft} />
      </div>
      {sheet && (
        <Loaded file={sheets}>{({ OpenSheet }) => <OpenSheet draft={draft} sheet={sheet} refresh={refresh} />}</Loaded>
      )}
    </div>
  );
}
