// Asks whether a vote decides or asks and what it is about, with the fields of an agreement's sheet.
import { ask, groupOf, useAsked } from "../api";
import { Select } from "../parts/form";
import { called, isMember, toChoose } from "../parts/people";
import { initiativeOf } from "../route";
import { KindField } from "../sheets/kindfield";
import { hasMatter } from "../sheets/matter";
import { MatterField } from "../sheets/matterfield";
import { RequestFields } from "../sheets/requestfields";
import { t } from "../words";
import type { VoteKind } from "./votekind";

interface Props {
  workspace: string;
  session: string;
  value: VoteKind;
  set: (value: VoteKind) => void;
}

export function KindFields(props: Props) {
  const { value, set } = props;
  return (
    <>
      <KindField id="decide-kind" value={value.kind} set={(kind) => set({ ...value, kind })} />
      {hasMatter(value) && (
        <MatterField id="decide" value={value} change={(changed) => set({ ...value, ...changed })} />
      )}
      {value.kind === "asked" && (
        <RequestFields
          id="decide"
          value={value.terms}
          set={(terms) => set({ ...value, terms })}
          reachesManagement={value.hasUsualConfirmer || value.confirmer !== ""}
        >
          {value.terms.body === undefined && <Confirmer {...props} />}
        </RequestFields>
      )}
    </>
  );
}

function Confirmer({ workspace, session, value, set }: Props) {
  const group = useAsked(`members ${session}`, (signal) =>
    ask("InitiativeService/GetInitiative", groupOf(workspace, initiativeOf(session)), signal),
  );
  const members = (group.data?.participants ?? []).filter(isMember);
  const usual = t(value.hasUsualConfirmer ? "web/decide-confirmer-usual" : "web/decide-confirmer-link");

  return (
    <Select
      id="decide-confirmer"
      label={t("web/decide-confirmer")}
      value={value.confirmer}
      set={(confirmer) => set({ ...value, confirmer })}
      options={[{ value: "", label: usual }, ...toChoose(members, called)]}
    />
  );
}
