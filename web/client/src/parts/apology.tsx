// "I cannot come", on the start page and beside the agenda to which the invitation leads.
import type { ComponentChildren } from "preact";
import { tell } from "../api";
import { seat } from "../me";
import { initiativeOf } from "../route";
import { t } from "../words";
import { Button, Refused, useSending } from "./form";

interface Props {
  workspace: string;
  session: string;
  excused: boolean | undefined;
  done?: (sequence: string) => Promise<void>;
  // Other actions on the same line.
  children?: ComponentChildren;
}

export function Apology({ workspace, session, excused = false, done, children }: Props) {
  const participant = seat(workspace, initiativeOf(session)) ?? "";
  const sending = useSending();
  const send = async () => {
    const seats = [{ participant, absent: true, excused: !excused, apologyWithdrawn: excused }];
    const { sequence = "0" } = await tell("SessionService/SeatParticipants", { workspace, session, seats });
    await done?.(sequence);
  };

  return (
    <>
      <div role="status">{excused && <span class="status go i-check">{t("web/apology-sent")}</span>}</div>
      <div class="in-a-row text-buttons">
        {children}
        {participant && (
          <Button look="plain" busy={sending.busy} onClick={() => void sending.send(send)}>
            {t(excused ? "web/apology-undo" : "web/apology-send")}
          </Button>
        )}
      </div>
      <Refused sending={sending} />
    </>
  );
}
