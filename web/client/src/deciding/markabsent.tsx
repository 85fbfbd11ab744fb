// Silence can block a vote, and a silent person may not be there at all. Each has a button, so that the facilitator
// says it of one person at a time.
import { useState } from "preact/hooks";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { LeftOrNever } from "../meeting/leftornever";
import { Many } from "../parts/many";
import { named } from "../parts/people";
import { t } from "../words";
import type { Desk } from "./desk";

export function MarkAbsent({ desk, silent }: { desk: Desk; silent: ElectorJson[] }) {
  const doing = useDoing();
  const [askedAbout, askAbout] = useState("");
  const { workspace, session } = desk;
  const marked = silent.filter((elector) => elector.present && elector.participant !== desk.mine);
  if (desk.over || marked.length === 0) return null;

  const name = (elector: ElectorJson) => named(desk.all, elector.participant);
  const never = (participant: string) =>
    void doing.tell("SessionService/CorrectAttendance", { workspace, session, absent: [participant] });
  const left = (participant: string) =>
    void doing.tell("SessionService/UnseatParticipant", { workspace, session, participant });
  // Taking a person out of a show of hands can change its result, which only the sheet of the attendance says.
  const markAbsent = ({ participant = "" }: ElectorJson) =>
    (desk.hasHands ? left : desk.hasAgreements ? askAbout : never)(participant);

  return (
    <>
      <p>{t("web/close-not-here")}</p>
      {desk.hasHands && <p class="hint">{t("web/close-still-counts")}</p>}
      <Many all={marked} name={name}>
        {(some) => (
          <div class="acts">
            {some.map((elector) => (
              <Act key={elector.participant} busy={doing.busy} onClick={() => markAbsent(elector)}>
                {t("web/close-mark-absent", { who: name(elector) })}
              </Act>
            ))}
          </div>
        )}
      </Many>
      {marked.some((elector) => elector.participant === askedAbout) && (
        <LeftOrNever
          key={askedAbout}
          who={named(desk.all, askedAbout)}
          left={() => left(askedAbout)}
          never={() => never(askedAbout)}
        />
      )}
      <Trouble of={doing} all={desk.all} />
    </>
  );
}
