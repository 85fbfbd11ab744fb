// The questionnaires and focus groups that prepared an agenda item or a decision.
import type { ItemSourceJson } from "../gen/tavolo/api/v1/record_pb";
import { address } from "../route";
import { own } from "../typed";
import { label, t } from "../words";

// SourceLinks leads to the result of each questionnaire, or to the minutes that have the source. Evaluators
// cannot open minutes, and get no link to them.
export function SourceLinks({ workspace, of = [] }: { workspace: string; of: ItemSourceJson[] | undefined }) {
  return (
    <>
      {of.map((s, i) => {
        const kind = s.focusGroup ? label("session_kind", "SESSION_KIND_FOCUS_GROUP") : t("web/questionnaires");
        const href = s.session
          ? `${address.session(workspace, s.session)}/minutes`
          : s.questionnaire && `/w/${encodeURIComponent(workspace)}/q/${encodeURIComponent(s.questionnaire)}`;
        const name = s.title ? own(s.title) : kind;
        return (
          <p key={i}>
            {s.title && `${kind}: `}
            {href ? <a href={href}>{name}</a> : name}
          </p>
        );
      })}
    </>
  );
}
