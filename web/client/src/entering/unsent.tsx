// Says what is unsent before a person signs out or passes a shared device on, and lets her send it or stay.
import { render } from "preact";
import { useState } from "preact/hooks";
import { me } from "../me";
import { unlessSlow } from "../offline/drafts";
import { sendDrafts } from "../offline/entries";
import { outbox } from "../offline/outbox";
import { Button } from "../parts/form";
import { Dialog } from "../sheets/dialog";
import { type Work, type WorkKind, catchUp, unsentWork } from "../offline/unsentwork";
import { type Key, quoted, t } from "../words";
import "./unsent.css";

type Way = "sign-out" | "pass";

const patience = 1_000; // milliseconds, for what is already on its way
const maxQuoted = 3; // texts of each kind
const maxLength = 80; // characters of each text

const kindNames: Record<WorkKind, Key> = {
  notes: "web/leave-notes",
  entries: "web/leave-entries",
  votes: "web/leave-votes",
  secrets: "web/leave-secrets",
  texts: "web/leave-texts",
  drafts: "web/leave-drafts",
  past: "web/leave-past",
};

const ownWork = (): Work[] => unsentWork(me.value?.account ?? "");
const isSecret = ({ kind }: Work): boolean => kind === "secrets";
const isDraft = ({ kind }: Work): boolean => kind === "drafts" || kind === "past";

// mayLeave resolves to false if the person chooses to stay. With nothing unsent, it asks only if told to.
export async function mayLeave(way: Way, { alwaysAsks = false } = {}): Promise<boolean> {
  if (!me.value?.account) return true;

  await unlessSlow(catchUp());
  await Promise.race([outbox().flush(), new Promise((resolve) => setTimeout(resolve, patience))]);
  if (!alwaysAsks && ownWork().length === 0) return true;

  const root = document.body.appendChild(document.createElement("div"));
  const leaves = await new Promise<boolean>((answer) => render(<Question way={way} answer={answer} />, root));
  render(null, root);
  root.remove();
  return leaves;
}

function Question({ way, answer }: { way: Way; answer: (leaves: boolean) => void }) {
  const [attempt, setAttempt] = useState<"under way" | "over">();
  const work = ownWork();
  const waiting = work.filter((one) => !isDraft(one));

  // A refused entry is not sent again from here, because its screen says what to correct first.
  const refused = outbox().unsent.value.filter((entry) => entry.refused);
  const canSend = waiting.length > refused.length;
  const hasFailed = attempt === "over" && outbox().unsent.value.some((entry) => entry.state === "waiting");
  const needsMeeting = refused.length > 0 || (attempt === "over" && canSend);

  const send = async () => {
    setAttempt("under way");
    sendDrafts();
    await outbox().flush();
    if (ownWork().length === 0) answer(true);
    else setAttempt("over");
  };
  const stay = () => answer(false);
  const leave = way === "pass" ? "web/leave-pass" : "web/leave-sign-out";

  return (
    <Dialog
      title={t(work.length > 0 ? "web/leave-unsent" : "web/leave-all-sent")}
      close={stay}
      leave={{ label: t("web/leave-stay"), run: stay }}
    >
      <div class="unsent-work">
        <WorkList work={work} />
        {!waiting.every(isSecret) && <p>{t("web/leave-waits")}</p>}
        {waiting.some(isSecret) && <p>{t("web/leave-secrets-go")}</p>}
        {work.some(isDraft) && <p>{t(way === "pass" ? "web/leave-drafts-wait" : "web/leave-drafts-go")}</p>}
        {(hasFailed || needsMeeting) && (
          <div role="alert">
            <p class="notice bad">{t(hasFailed ? "web/leave-failed" : "web/leave-refused")}</p>
          </div>
        )}
        <div class="acts">
          {canSend && (
            <Button busy={attempt === "under way"} onClick={send}>
              {t("web/leave-send")}
            </Button>
          )}
          <Button look={work.length > 0 ? "away" : "main"} onClick={() => answer(true)}>
            {t(work.length > 0 ? leave : "web/leave-go-on")}
          </Button>
        </div>
      </div>
    </Dialog>
  );
}

const shortened = (words: string): string =>
  [...words].length > maxLength ? `${[...words].slice(0, maxLength).join("")}…` : words;

// One entry of the notebook can wait as several commands.
const isFirstWithItsWords = ({ kind, words }: Work, i: number, all: Work[]): boolean =>
  kind !== "entries" || !words || all.findIndex((other) => other.words === words) === i;

// WorkList quotes nothing on a shared device, where the next person is already looking.
function WorkList({ work }: { work: Work[] }) {
  const kinds = [...new Set(work.map(({ kind }) => kind))];
  return (
    <ul hidden={kinds.length === 0}>
      {kinds.map((kind) => {
        const ofKind = work.filter((one) => one.kind === kind).filter(isFirstWithItsWords);
        const shown = me.value?.shared ? [] : ofKind.filter(({ words }) => words).slice(0, maxQuoted);
        return (
          <li key={kind}>
            <b>{t(kindNames[kind], { n: ofKind.length })}</b>
            {shown.map(({ words }) => (
              <p key={words}>{quoted(shortened(words))}</p>
            ))}
          </li>
        );
      })}
    </ul>
  );
}
