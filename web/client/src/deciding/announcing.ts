// A vote is written to the record before it opens, so that the room reads its question, rule and last word while they
// can still be changed.
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { tell } from "../api";
import type { WriteCharterJson } from "../gen/tavolo/command/v1/command_pb";
import type { TextJson } from "../gen/tavolo/command/v1/text_pb";
import { hasNewMarks, textOf } from "../marks/fields";
import { newId } from "../uuid";

export interface Announcement {
  question: string;
  // The written proposal on which people vote, and the number of its contribution.
  proposal?: { text: string; takesUp: number } | undefined;
  terms: Omit<WriteCharterJson, "workspace" | "decision">;
}

interface Place {
  workspace: string;
  session: string;
  item: string;
  // The decision, if it is already posed, and its question.
  posed?: { id?: string; question?: string } | undefined;
  repeats?: string | undefined;
  // Is told which decision the sheet writes, so that the screen behind it does not show it too.
  posing?: ((decision: string) => void) | undefined;
}

export interface Announcer {
  decision: string;
  // write records what differs from the last announcement. Calls run one after the other.
  write: (announcement: Announcement) => Promise<void>;
  open: (announcement: Announcement, blind: boolean) => Promise<void>;
  // discard takes the announcement back.
  discard: () => Promise<void>;
}

export function useAnnouncer(place: Place): Announcer {
  const announcer = useRef<Announcer>(undefined);
  announcer.current ??= newAnnouncer(place);

  // Not with each write: one that outlasts the sheet would make the caller hide the vote for good.
  const { decision } = announcer.current;
  useLayoutEffect(() => place.posing?.(decision), []);
  return announcer.current;
}

const typingPause = 400; // milliseconds

// useAnnouncing writes each change for the room, but not each key that is typed. A failure is not reported, because
// opening writes it again.
export function useAnnouncing(announcer: Announcer, announcement: Announcement | undefined): void {
  useEffect(() => {
    const timer = announcement && setTimeout(() => announcer.write(announcement).catch(() => {}), typingPause);
    return () => clearTimeout(timer);
  }, [JSON.stringify(announcement)]);
}

function newAnnouncer({ workspace, session, item, posed, repeats }: Place): Announcer {
  const of = { workspace, decision: posed?.id ?? `${session}:${newId("d")}` };
  const recorded = { question: posed?.question, proposal: "", terms: "" };
  const recordedMarks = { question: "", proposal: "" };
  let queue: Promise<unknown> = Promise.resolve();

  const inTurn = (step: () => Promise<unknown>) => {
    queue = queue.then(step, step);
    return queue as Promise<void>;
  };

  const recordText = async (
    part: "question" | "proposal",
    words: string,
    send: (text: TextJson) => Promise<unknown>,
  ) => {
    const text = textOf(words);
    const marks = JSON.stringify(text);
    if (words === recorded[part] && (marks === recordedMarks[part] || !hasNewMarks(words))) return;

    await send(text);
    [recorded[part], recordedMarks[part]] = [words, marks];
  };

  const record = async ({ question, proposal, terms }: Announcement) => {
    const how = recorded.question === undefined ? repeats && { repeats } : { reword: true };
    await recordText("question", question, (text) =>
      tell("DecisionService/PoseDecision", { ...of, item, question: text, ...how }),
    );
    if (proposal) {
      await recordText("proposal", proposal.text, (text) =>
        tell("DecisionService/AmendProposal", { ...of, text, takesUp: proposal.takesUp }),
      );
    }
    if (JSON.stringify(terms) !== recorded.terms) {
      await tell("DecisionService/WriteCharter", { ...of, ...terms });
      recorded.terms = JSON.stringify(terms);
    }
  };

  return {
    decision: of.decision,
    write: (announcement) => inTurn(() => record(announcement)),
    open: (announcement, blind) =>
      inTurn(async () => {
        await record(announcement);
        await tell("DecisionService/OpenVoting", { ...of, ...(blind && { blind }) });
      }),
    discard: () =>
      inTurn(async () => {
        if (recorded.question !== undefined) await tell("DecisionService/StrikeDecision", of);
        Object.assign(recorded, { question: undefined, proposal: "", terms: "" });
      }),
  };
}
