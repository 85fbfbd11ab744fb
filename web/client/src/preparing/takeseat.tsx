// A seat for whoever runs an initiative and sits at the table too: one tap. What it asks of them is asked as of everybody else, when it matters.
import { ask } from "../api";
import { askedLater, consentsVersion } from "../entering/answer";
import { me } from "../me";
import { announce } from "../parts/announce";
import { SendButton } from "../parts/form";
import { t } from "../words";

// takeSeat is also part of making the first group.
export async function takeSeat(workspace: string, initiative: string): Promise<void> {
  me.value = await ask("AccountService/BecomeParticipant", {
    workspace,
    initiative,
    consentsUnasked: askedLater,
    consentsVersion,
  });
  announce({ key: "web/seat-taken" });
}

export function TakeSeat({ workspace, initiative }: { workspace: string; initiative: string }) {
  return <SendButton send={() => takeSeat(workspace, initiative)}>{t("web/seat-take")}</SendButton>;
}
