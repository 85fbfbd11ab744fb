// The people who wait to join a group under a new name. One tap lets in exactly those whom the card shows.
import { ask } from "../api";
import type { SeatClaimJson } from "../gen/tavolo/api/v1/arrival_pb";
import { announce } from "../parts/announce";
import { Button, Refused, useSending } from "../parts/form";
import { own } from "../typed";
import { dayAndTime, t } from "../words";

interface Group {
  workspace: string;
  initiative: string;
}

interface Props {
  group: Group;
  waiting: SeatClaimJson[];
  done: (() => void) | undefined;
}

export const asksToFacilitate = ({ grant }: SeatClaimJson): boolean =>
  grant === "GRANT_FACILITATE" || grant === "GRANT_ADMINISTER";

export async function admit(group: Group, waiting: SeatClaimJson[]): Promise<void> {
  const newcomerIds = waiting.map((n) => n.newcomerId ?? "");
  const { admitted = 0 } = await ask("AccountService/ConfirmReturn", { ...group, newcomerIds });
  if (waiting.length === 1) announce({ key: "web/arrival-admitted", with: { name: waiting[0]?.name ?? "" } });
  else announce({ key: "web/newcomers-admitted", with: { admitted, all: waiting.length } });
}

export function Newcomers({ group, waiting, done }: Props) {
  const sending = useSending();
  const only = waiting.length === 1 ? waiting[0] : undefined;
  const name = only?.name ?? "";

  const admitAll = () =>
    void sending.send(async () => {
      await admit(group, waiting);
      done?.();
    });
  const refusal = ({ returnId = "", name = "" }: SeatClaimJson) => {
    const refuse = async () => {
      await ask("AccountService/ConfirmReturn", { ...group, returnId });
      announce({ key: "web/arrival-refused" });
      done?.();
    };
    return (
      <Button look="plain" busy={sending.busy} onClick={() => void sending.send(refuse)}>
        {t("web/newcomer-refuse", { name })}
      </Button>
    );
  };

  return (
    <>
      <p>
        <b>{only ? t("web/waiting-kind-return", { name }) : t("web/newcomers")}</b>
      </p>
      <p class="small">
        {only && `${t("web/newcomer-asked", { when: dayAndTime(only.at ?? "") })} `}
        {t("web/newcomers-check")}
      </p>
      {only?.contested && <p class="notice bad">{t("web/newcomer-namesake", { name })}</p>}
      {only && asksToFacilitate(only) && <p class="notice bad">{t("web/newcomer-facilitates", { name })}</p>}
      {!only && (
        <ul class="newcomers">
          {waiting.map((newcomer) => (
            <li key={newcomer.newcomerId}>
              <b>{own(newcomer.name ?? "")}</b>
              {refusal(newcomer)}
            </li>
          ))}
        </ul>
      )}
      <div class="acts">
        <Button look="plain" busy={sending.busy} onClick={admitAll}>
          {t(only ? "web/arrival-admit" : "web/newcomers-admit")}
        </Button>
        {only && refusal(only)}
      </div>
      <Refused sending={sending} />
    </>
  );
}
