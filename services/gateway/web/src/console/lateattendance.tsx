// Corrects the attendance of a closed meeting with a reason. It also lists those who have left the group since.
import { useState } from "preact/hooks";
import { useGroup } from "../live";
import { write } from "../offline/entries";
import { Field, Form, type Problems } from "../parts/form";
import { hasAgreements } from "../parts/summary";
import { PeopleChips } from "../sheets/chips";
import { t } from "../words";
import type { Book } from "./book";
import { closeTool, tool } from "./tool";

const maxReason = 500; // characters

export function LateAttendance({ book }: { book: Book }) {
  const { workspace, initiative, session, view } = book;
  const [changed, setChanged] = useState(tool.value?.changes ? [String(tool.value.changes)] : []);
  const [reason, setReason] = useState("");
  const wasThere = (who: string) => (view.seats ?? []).some((seat) => seat.participant === who && !seat.absent);

  const people = (useGroup(workspace, initiative).data?.participants ?? book.members).filter((p) => {
    const hadLeft = Date.parse(p.membershipEnd?.at ?? "") < Date.parse(view.session?.openedAt ?? "");
    return wasThere(p.participant ?? "") || !(hadLeft || p.forgotten || p.mergedInto);
  });
  const toggle = (who: string) =>
    setChanged(changed.includes(who) ? changed.filter((other) => other !== who) : [...changed, who]);

  const check = (): Problems => (changed.length > 0 ? {} : { "late-who": { key: "web/late-unchanged" } });
  const save = async () => {
    const lists = { present: changed.filter((who) => !wasThere(who)), absent: changed.filter(wasThere) };
    const why = reason.trim() && { reason: { clear: reason.trim() } };
    write(session, "SessionService/CorrectAttendance", { workspace, session, ...lists, ...why }, reason.trim());
    closeTool();
  };

  return (
    <Form action={t("web/save")} check={check} send={save}>
      <fieldset class="ask" id="late-who" tabIndex={-1}>
        <legend>{t("web/late-who")}</legend>
        <PeopleChips people={people} isOn={(who) => wasThere(who) !== changed.includes(who)} press={toggle} />
      </fieldset>
      {hasAgreements(view) && changed.some(wasThere) && <p>{t("web/late-leaves-agreements")}</p>}
      {hasAgreements(view) && !changed.every(wasThere) && <p>{t("web/here-not-in-earlier")}</p>}
      <Field
        id="late-reason"
        label={t("web/late-reason")}
        hint={t("web/late-reason-hint")}
        value={reason}
        set={setReason}
        max={maxReason}
      />
    </Form>
  );
}
