// Shows what the outbox holds: what waits, and what was refused until the person dismisses it. Every screen and every
// page of the server has UnsentElsewhere. The notebook shows its entries itself (console/refused.tsx).
import { signal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { type Unsent as Command, isBallot, isLost, outbox, whyWaiting } from "../offline/outbox";
import { type Message, has, label, t, withWords } from "../words";
import { EarlierBallot } from "./earlierballot";
import { Button } from "./form";
import { type People, named, people } from "./people";
import { useIsSending } from "./sending";

// The subjects that a part of the screen shows beside their form.
const shownInPlace = signal<string[]>([]);

// Unsent shows the commands about one subject. A ballot has a line of its own for as long as it waits.
export function Unsent({ about, all }: { about: string; all: People }) {
  useLayoutEffect(() => {
    shownInPlace.value = [...shownInPlace.peek(), about];
    return () => {
      const at = shownInPlace.peek().indexOf(about);
      shownInPlace.value = shownInPlace.peek().filter((_, n) => n !== at);
    };
  }, [about]);

  const isShown = (command: Command) => command.refused || (command.state === "waiting" && !isBallot(command));
  return <List commands={outbox().unsent.value.filter((u) => u.about === about && isShown(u))} all={all} />;
}

// UnsentElsewhere shows all the others. `decision` is a vote whose waiting ballots have a line on this screen.
export function UnsentElsewhere({ all = people([]), decision }: { all?: People; decision?: string | undefined }) {
  const commands = outbox().unsent.value.filter(
    ({ about }) => !about.startsWith("entry:") && !shownInPlace.value.includes(about),
  );
  const isSending = useIsSending(commands.find((u) => isBallot(u) && u.state === "sending"));

  const isShown = (command: Command) => {
    if (command.refused) return true;
    if (isBallot(command)) return !isSending && !command.about.includes(`:${decision}:`);
    return command.state === "waiting" && command.name !== "ItemService/AdmitItem"; // its proposal stands for it
  };
  return <List commands={commands.filter(isShown)} all={all} />;
}

function List({ commands, all }: { commands: Command[]; all: People }) {
  if (commands.length === 0) return null;
  return (
    <ul class="unsent no-print">
      {commands.map((command) =>
        command.refused ? (
          <Refused key={command.id} command={command} reason={command.refused} all={all} />
        ) : (
          <Waiting key={command.id} command={command} />
        ),
      )}
    </ul>
  );
}

// nameOf says what a command is. Typed words name themselves.
function nameOf(command: Command): string {
  const { name, about, text, ballot, request } = command;
  if (name === "ItemService/ReturnFloor") return t("web/room-end-turn");
  if (!isBallot(command)) return label("act", (request as { act?: { kind?: string } }).act?.kind) ?? "";

  const own = about.startsWith("advice:") ? "web/vote-your-advice" : "web/vote-yours";
  const whose = ballot?.proxyFor ? t("web/vote-for-other", { who: ballot.proxyFor }) : t(own);
  return text ? t("web/ballot-on", { ballot: whose, question: text }) : whose;
}

function Content({ command }: { command: Command }) {
  const parts = [nameOf(command), !isBallot(command) && command.text].filter(Boolean);
  return <p class="text">{parts.join(": ")}</p>;
}

function Waiting({ command }: { command: Command }) {
  const needsPage = command.name === "DecisionService/CastSecretBallot";
  return (
    <li>
      <p>
        <strong class="state waits">{t("web/room-unsent")}</strong>{" "}
        {t(whyWaiting(command) ?? (needsPage ? "web/secret-waits" : "web/room-unsent-what"))}
      </p>
      <Content command={command} />
    </li>
  );
}

// A refusal scrolls into view once, and never away from a form that is being filled in.
const pointedOut = new Set<string>();

function Refused({ command, reason, all }: { command: Command; reason: Message; all: People }) {
  const item = useRef<HTMLLIElement>(null);
  useEffect(() => {
    if (!has(reason.key)) withWords(Promise.resolve(), "refusals").catch(() => {}); // it is from an earlier page

    const isBusy = document.activeElement?.closest("form, [contenteditable]");
    if (!isBusy && !pointedOut.has(command.id)) item.current?.scrollIntoView({ block: "nearest", behavior: "instant" });
    pointedOut.add(command.id);
  }, []);

  const participant = command.ballot?.proxyFor ?? named(all, `${reason.with?.participant}`);
  const key = reason.key === "decision/not-open" ? "web/ballot-too-late" : reason.key; // it was open when she chose
  const why = has(key) && t(key, { ...reason.with, participant });
  const drop = () => outbox().drop(command.id);

  if (isBallot(command) || isLost(command)) {
    const ballotFate = isLost(command) ? "web/ballot-unsure" : "web/ballot-not-counted";
    return (
      <li ref={item} class="refused">
        <div role="alert">
          <p>
            <strong>{t(isBallot(command) ? ballotFate : "web/answer-unsure", { ballot: nameOf(command) })}</strong>
          </p>
          <p>{isBallot(command) ? why : t("web/answer-unsure-what")}</p>
          <EarlierBallot refused={command} />
        </div>
        <div class="acts">
          <Button look="plain" onClick={drop}>
            {t("web/vote-understood")}
          </Button>
        </div>
      </li>
    );
  }

  return (
    <li ref={item} class="refused">
      <div role="alert">
        <p>
          <strong>{t("web/room-refused")}</strong>
        </p>
        <Content command={command} />
        <p>{why}</p>
      </div>
      <div class="acts">
        <Button look="plain" onClick={() => void outbox().again(command.id)}>
          {t("web/retry")}
        </Button>
        <Button look="small" onClick={drop}>
          {t("web/room-drop")}
        </Button>
      </div>
    </li>
  );
}
