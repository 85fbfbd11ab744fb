// The invitation on the projector: a QR code, and a code to type.
import { ask } from "../api";
import type { InvitationMadeJson } from "../gen/tavolo/api/v1/account_pb";
import { Button } from "../parts/form";
import { t } from "../words";
import { Trouble, useDoing } from "./doing";
import type { Here } from "./here";

const validHours = 12; // enough for the day of the session

interface Props {
  here: Here;
  made: InvitationMadeJson | undefined;
  set: (made: InvitationMadeJson | undefined) => void;
}

// Invite shows the invitation, and hides it again.
export function Invite({ here, made, set }: Props) {
  const doing = useDoing(),
    { workspace, initiative, session } = here;
  const invite = async () =>
    set(await ask("AccountService/Invite", { workspace, initiative, session, hours: validHours, inRoom: true }));
  return (
    <>
      <Button look="plain" busy={doing.busy} onClick={() => (made ? set(undefined) : void doing.work(invite))}>
        {t(made ? "web/room-qr-hide" : "web/room-qr-show")}
      </Button>
      <Trouble of={doing} all={here.all} />
    </>
  );
}

const entry = (): string => `${location.host}/enter`;

export function Joining({ made }: { made: InvitationMadeJson }) {
  return (
    <aside class="wall-join" aria-label={t("web/room-join")}>
      {made.qrSvg && <img alt={t("web/room-qr")} src={`data:image/svg+xml,${encodeURIComponent(made.qrSvg)}`} />}
      <p>{t("web/room-join-code")}</p>
      <p class="wall-code">{made.code}</p>
      <p class="wall-small">{entry()}</p>
    </aside>
  );
}
