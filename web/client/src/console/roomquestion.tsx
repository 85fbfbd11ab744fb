// One question to the room about names and words in the minutes (docs/rules/notes.md). It knows who has heard the
// question, and nobody's answer, so neighbours who see the laptop learn no refusal.
import { useState } from "preact/hooks";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { write } from "../offline/entries";
import { Button } from "../parts/form";
import { enumerate } from "../parts/many";
import { called } from "../parts/people";
import { PeopleChips } from "../sheets/chips";
import { Dialog } from "../sheets/dialog";
import { t } from "../words";
import type { Book } from "./book";
import { closeTool, opens } from "./tool";

const mostNames = 3;

function forWhom(due: ParticipantViewJson[], present: number): string {
  if (due.length === present) return t("web/question-for-all");
  if (due.length > mostNames) return t("web/question-for-many", { n: due.length });
  return t("web/question-for", { who: enumerate(due.map(called)) });
}

function inRoom({ members, guests = [], view }: Book): ParticipantViewJson[] {
  const seats = [...(view.seats ?? []), ...(view.guests ?? [])].filter((seat) => seat.present);
  return [...members, ...guests].filter((p) => seats.some(({ participant }) => participant === p.participant));
}

const dueIn = (book: Book): ParticipantViewJson[] => inRoom(book).filter((p) => p.awaitsRoomQuestion);

// RoomQuestion is one line. Its sheet opens only on a tap, because the note-taker may be typing.
export function RoomQuestion({ book }: { book: Book }) {
  const [due, present] = [dueIn(book), inRoom(book).length];
  if (due.length === 0 || present < 2 || book.closed) return null;

  return (
    <div class="room-question">
      <p>{forWhom(due, present)}</p>
      <Button look="small" onClick={opens("question")}>
        {t("web/question-open")}
      </Button>
    </div>
  );
}

type Answer = "agreed" | "objected";

// QuestionSheet asks those who have not heard the question. If all have, it asks all again, which mends a wrong tap.
export function QuestionSheet({ book }: { book: Book }) {
  const { workspace, initiative, session, roomIsTold: isTold = false } = book;
  const [people] = useState(() => (dueIn(book).length > 0 ? dueIn(book) : inRoom(book).filter((p) => !p.body)));
  const [answers, setAnswers] = useState<Record<string, Answer | undefined>>({});
  const [asksWho, askWho] = useState(false);
  const whoSaid = (answer: Answer) => Object.keys(answers).filter((who) => answers[who] === answer);
  const chips = (answer: Answer) => (
    <PeopleChips
      people={people}
      isOn={(who) => answers[who] === answer}
      press={(who) => setAnswers({ ...answers, [who]: answers[who] === answer ? undefined : answer })}
    />
  );
  const [agreed, objected] = [whoSaid("agreed"), whoSaid("objected")];
  const send = () => {
    const heard = people.map(({ participant = "" }) => participant);
    write(session, "InitiativeService/AskRoom", { workspace, initiative, heard, told: isTold, agreed, objected });
    closeTool();
  };

  if (asksWho) {
    const back = () => askWho(false);
    return (
      <Dialog
        title={t("web/question-object-who")}
        close={closeTool}
        leave={{ label: t("web/question-back"), run: back }}
      >
        {chips("objected")}
        <p class="question-hint">
          {t("web/question-object-how")} {t("web/question-own-no")}
        </p>
        <Button onClick={isTold ? send : back}>{t(isTold ? "web/save" : "web/here-done")}</Button>
      </Dialog>
    );
  }

  const isSilent = agreed.length + objected.length === 0;
  return (
    <Dialog
      title={t("web/question-title")}
      close={closeTool}
      leave={{ label: t("web/question-later"), run: closeTool }}
    >
      <div class="over-panel">
        <p class="small">{t("web/question-aloud")}</p>
        <p>{t("web/question-what")}</p>
        <p>{t("web/question-refuse")}</p>
        <p class="aloud">{t(isTold ? "web/question-object" : "web/question-agree")}</p>
      </div>
      {!isTold && (
        <>
          {chips("agreed")}
          <p class="hint question-hint">
            {t("web/question-agree-how")} {t("web/question-own")}
          </p>
        </>
      )}
      <div class="question-acts">
        {isSilent ? (
          <Button key="silent" look={isTold ? "main" : "plain"} onClick={send}>
            {t(isTold ? "web/question-nobody" : "web/question-save-none")}
          </Button>
        ) : (
          <Button onClick={send}>{t("web/save")}</Button>
        )}
        <Button look="small" onClick={() => askWho(true)}>
          {t("web/question-somebody")}
        </Button>
      </div>
    </Dialog>
  );
}
