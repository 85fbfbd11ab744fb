// The questionnaires and focus groups that prepared an agenda item or a decision.
import type { ItemSourceJson } from "../gen/tavolo/api/v1/record_pb";
import { address } from "../route";
import { own } from "../typed";
import { t } from "../words";

// sourceLinks leads to the result of each questionnaire, or to the minutes that have the source. Evaluators cannot open
// minutes, and get no link to them.
export const sourceLinks = (workspace: string, sources: ItemSourceJson[] = []) =>
  sources.map((s, i) => {
    const kind = t(s.focusGroup ? "session_kind/focus_group" : "web/questionnaires");
    const href = s.session
      ? `${address.session(workspace, s.session)}/minutes`
      : s.questionnaire && `/w/${workspace}/q/${s.questionnaire}`; // ids need no escaping
    const name = own(s.title || kind);
    return (
      <p key={i}>
        {s.title && `${kind}: `}
        {href ? <a href={href}>{name}</a> : name}
      </p>
    );
  });
