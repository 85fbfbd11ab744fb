// The notebook's page brings the first answers about the group and the notes (web/pages/meeting/client.go).
import { askEarly, brought, groupOf } from "../api";
import type { MeViewJson } from "../gen/tavolo/api/v1/account_pb";
import { me } from "../me";
import type { Here } from "../meeting/here";
import { moves } from "../route";

let isTaken = false;

// takeFirstAnswers gives them to the first notebook that opens, if that is still the page's meeting and person.
export function takeFirstAnswers({ workspace, initiative, session }: Here): void {
  if (isTaken) return;
  isTaken = true;

  const answers = brought();
  const reader = answers["/tavolo.api.v1.AccountService/GetMe"] as MeViewJson | undefined;
  const isSamePage = moves.peek() === 0 && reader?.account === me.peek()?.account;
  if (!isSamePage || !answers["/tavolo.api.v1.SessionService/GetNotebook"]) return;

  askEarly({
    "InitiativeService/GetInitiative": groupOf(workspace, initiative),
    "SessionService/GetNotebook": { workspace, session },
  });
}
