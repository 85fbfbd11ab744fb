// What was added below approved minutes since the last meeting, so that it can be read out.
import type { LaterNotesJson } from "../gen/tavolo/api/v1/record_pb";
import { shownNotes } from "../meeting/wallnotes";
import { address } from "../route";
import { day, t } from "../words";

export function LaterNotes({ workspace, all, onWall }: { workspace: string; all: LaterNotesJson[]; onWall: boolean }) {
  return (
    <ul class="since-rows since-later">
      {all.map(({ session = "", openedAt = "", paragraphs = [] }) => {
        const title = t("web/since-later-note", { day: day(openedAt) });
        const href = `${address.session(workspace, session)}/minutes#after-approval`;
        return (
          <li key={session}>
            <p>
              <b>{onWall ? title : <a href={href}>{title}</a>}</b>
            </p>
            <div>{shownNotes(paragraphs)}</div>
          </li>
        );
      })}
    </ul>
  );
}
