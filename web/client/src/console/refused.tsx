// Entries that the server refused. They keep their words until the note-taker sends them again or removes them.
import { Trouble } from "../meeting/doing";
import type { Here } from "../meeting/here";
import { unsentEntries } from "../offline/entries";
import { type Unsent, outbox } from "../offline/outbox";
import { Button } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { type Message, t, withWords } from "../words";
import { type OutcomeName, opens } from "./tool";

// A refused decision is asked again in its sheet, because it records who is present.
const sheets: Partial<Record<Unsent["name"], OutcomeName>> = {
  "DecisionService/RecordAgreement": "agreement",
  "DecisionService/RecordOutsideDecision": "elsewhere",
  "DecisionService/RecordMemberRequest": "agreement",
};

// The gateway refuses for lack of a right, and the ledger for what an entry says.
const lacksRight = (refusal: Message | undefined): boolean => /^gateway\//.test(refusal?.key ?? "");

export const refusedEntries = (session: string): Unsent[] => unsentEntries(session).filter((entry) => entry.refused);

const decisionOf = (entry: Unsent): string | undefined => (entry.request as { decision?: string }).decision;

// refusedWith returns a refused entry and, if it is an outcome, the answer and the task that were refused with it.
export function refusedWith(session: string, id: string | undefined): Unsent[] {
  const refused = refusedEntries(session);
  const entry = refused.find((other) => other.id === id);
  if (!entry || !sheets[entry.name]) return entry ? [entry] : [];
  return refused.filter((other) => decisionOf(other) === decisionOf(entry));
}

const laterNote = () => withWords(import("./laternote"), "unsent");

export function RefusedEntries({ here }: { here: Here }) {
  const { session } = here;
  const refused = refusedEntries(session);
  if (refused.length > 0 && here.view.session?.approval?.approvedAt) {
    return <Loaded file={laterNote}>{(m) => <m.LaterNote session={session} />}</Loaded>;
  }

  const hasOutcomeRefused = (entry: Unsent) =>
    !sheets[entry.name] && refused.some((other) => sheets[other.name] && decisionOf(other) === decisionOf(entry));

  const reasonOf = ({ refused }: Unsent): Message | undefined =>
    !here.facilitates && lacksRight(refused) ? { key: "web/room-lead-ended" } : refused;

  const drop = ({ id }: Unsent) => {
    for (const entry of refusedWith(session, id)) outbox().drop(entry.id);
  };
  const retry = ({ id, name, request, text }: Unsent) => {
    const sheet =
      (here.open || here.closed) && here.facilitates && !here.view.session?.approval?.approvedAt && sheets[name];
    const { item, decision } = request as { item?: string; decision?: string };
    if (sheet) opens(sheet, { item, wording: text, changes: decision, retries: id })();
    else for (const entry of refusedWith(session, id)) void outbox().again(entry.id);
  };

  return (
    <>
      {refused
        .filter((entry) => !hasOutcomeRefused(entry))
        .map((entry) => (
          <div key={entry.id} class="refused-entry">
            <b>{t("web/room-refused")}</b>
            {entry.text && <p class="text">{entry.text}</p>}
            <Trouble of={{ problem: reasonOf(entry) }} all={here.all} />
            <div class="acts">
              <Button look="small" onClick={() => retry(entry)}>
                {t("web/retry")}
              </Button>
              <Button look="small" onClick={() => drop(entry)}>
                {t("web/room-drop")}
              </Button>
            </div>
          </div>
        ))}
    </>
  );
}
