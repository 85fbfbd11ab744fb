// The people of a group whose data will be erased, with a button that cancels what an administrator requested.
import { ask, useAsked } from "../api";
import type { PlannedErasureJson } from "../gen/tavolo/api/v1/erasure_pb";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { announce } from "../parts/announce";
import { Button, Refused, useSending } from "../parts/form";
import { called } from "../parts/people";
import { Problem, Section } from "../parts/screen";
import { dayAndTime, t } from "../words";

interface Props {
  workspace: string;
  initiative: string;
  people: ParticipantViewJson[];
  // changes counts the requests and cancellations of this screen. The list is loaded again after each.
  changes: number;
  changed: () => void;
}

function cause({ cancellable, unused, merged }: PlannedErasureJson): string {
  if (merged) return t("web/erasures-merged");
  if (cancellable) return t("web/erasures-by-administrator");
  return t(unused ? "web/erasures-unused" : "web/erasures-own");
}

export function PlannedErasures({ workspace, initiative, people, changes, changed }: Props) {
  const sending = useSending();
  const asked = useAsked(`erasures ${initiative} ${changes}`, (abort) =>
    ask("AccountService/ListErasures", { workspace, initiative }, abort),
  );
  if (asked.problem) return <Problem asked={asked} />;

  const erasures = asked.data?.erasures ?? [];
  if (erasures.length === 0) return null;

  const nameOf = ({ participant = "" }: PlannedErasureJson) =>
    called(people.find((person) => person.participant === participant) ?? { participant });
  const cancel = (erasure: PlannedErasureJson) =>
    void sending.send(async () => {
      await ask("AccountService/CancelErasure", { workspace, initiative, id: erasure.id ?? "" });
      announce({ key: "web/erasures-cancelled", with: { name: nameOf(erasure) } });
      changed();
    });

  return (
    <Section id="erasures" title={t("web/erasures")}>
      <ul class="lines">
        {erasures.map((erasure) => (
          <li key={erasure.id} class="with-button">
            <div>
              <strong>{nameOf(erasure)}</strong>
              <span class="under d-block">
                {t("web/forget-other-done", { when: dayAndTime(erasure.dueAt ?? "") })} {cause(erasure)}
              </span>
            </div>
            {erasure.cancellable && (
              <Button
                look="plain"
                name={`${t("web/erasures-cancel")}: ${nameOf(erasure)}`}
                busy={sending.busy}
                onClick={() => cancel(erasure)}
              >
                {t("web/erasures-cancel")}
              </Button>
            )}
          </li>
        ))}
      </ul>
      <Refused sending={sending} />
    </Section>
  );
}
