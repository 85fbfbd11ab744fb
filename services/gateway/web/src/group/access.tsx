// What each person with an account may do in a group.
import { useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { GrantLineJson } from "../gen/tavolo/api/v1/account_pb";
import { type Grant, may, me } from "../me";
import { announce } from "../parts/announce";
import { Button, Refused, Select, useSending } from "../parts/form";
import { Many } from "../parts/many";
import { Loading, Problem } from "../parts/screen";
import { mayWords } from "../preparing/invite";
import { type Key, t } from "../words";
import type { Group } from "./group";

const grantNames: [Grant | "", Key][] = [
  ["", "web/grant-none"],
  ["GRANT_READ", "web/grant-read"],
  ["GRANT_TAKE_PART", "web/grant-take-part"],
  ["GRANT_FACILITATE", "web/grant-facilitate"],
  ["GRANT_ADMINISTER", "web/grant-administer"],
];

export const Access = ({ group }: { group: Group }) => (
  <>
    <p>{t("web/grants-what")}</p>
    <Grants workspace={group.workspace} initiative={group.initiative} />
  </>
);

function Grants({ workspace, initiative }: { workspace: string; initiative: string }) {
  const [changed, setChanged] = useState<GrantLineJson[]>();
  const asked = useAsked(`grants ${initiative}`, (signal) =>
    ask("AccountService/ListGrants", { workspace, initiative }, signal),
  );
  const sending = useSending();
  if (!asked.data) return asked.problem ? <Problem asked={asked} /> : <Loading />;

  const isOffered = (grant: string) => grant === "" || may(grant as Grant, workspace, initiative);
  const save = ({ account = "", name = "" }: GrantLineJson, grant: string) =>
    void sending.send(async () => {
      const request = { workspace, initiative, account, ...(grant && { grant: grant as Grant }) };
      setChanged((await ask("AccountService/SetGrant", request)).grants ?? []);
      announce({ key: "web/grant-set", with: { name } });
    });

  const row = (line: GrantLineJson) => {
    const grant = String(line.grant) in mayWords ? String(line.grant) : "";
    if (line.account !== me.value?.account && isOffered(grant)) {
      return <GrantField key={grant} line={line} current={grant} isOffered={isOffered} save={save} />;
    }
    return (
      <>
        <strong>{line.name}</strong>
        <span class="under d-block">{t(mayWords[grant] ?? "web/grant-none")}</span>
      </>
    );
  };

  return (
    <>
      <Many all={changed ?? asked.data.grants ?? []} name={(line) => line.name ?? ""}>
        {(lines) => (
          <ul class="lines">
            {lines.map((line) => (
              <li key={line.account}>{row(line)}</li>
            ))}
          </ul>
        )}
      </Many>
      <Refused sending={sending} />
    </>
  );
}

interface FieldProps {
  line: GrantLineJson;
  current: string;
  isOffered: (grant: string) => boolean;
  save: (line: GrantLineJson, grant: string) => void;
}

// GrantField changes nothing until its button is pressed: a list that acts by itself is a trap for the keyboard.
function GrantField({ line, current, isOffered, save }: FieldProps) {
  const [grant, setGrant] = useState(current);
  const name = line.name ?? "";

  return (
    <div class="grant">
      <Select
        id={`grant-${line.account}`}
        label={name}
        value={grant}
        set={setGrant}
        options={grantNames.filter(([value]) => isOffered(value)).map(([value, text]) => ({ value, label: t(text) }))}
      />
      {grant !== current && (
        <Button name={t("web/grant-save-of", { name })} onClick={() => save(line, grant)}>
          {t("web/save")}
        </Button>
      )}
    </div>
  );
}
