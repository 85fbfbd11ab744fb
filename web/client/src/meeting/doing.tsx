// Doing something with a button: one thing at a time, and what is said when it did not work.
import type { ComponentProps } from "preact";
import { Refusal, type Command, type Commands, tell } from "../api";
import { Button, useSending } from "../parts/form";
import { type People, named } from "../parts/people";
import { type Message, say } from "../words";

export interface Doing {
  busy: boolean;
  problem: Message | undefined;
  // work does something and tells whether it went well.
  work: (what: () => Promise<unknown>) => Promise<boolean>;
  // tell sends a command.
  tell: <C extends Command>(name: C, request: Commands[C]) => Promise<boolean>;
  dismiss: () => void;
}

export function useDoing(options?: Parameters<typeof useSending>[0]): Doing {
  const { busy, refused, send, dismiss } = useSending(options);
  return { busy, problem: refused?.says, work: send, tell: (name, request) => send(() => tell(name, request)), dismiss };
}

// Trouble says what went wrong, at once.
export function Trouble({ of, all }: { of: { problem: Message | undefined }; all: People }) {
  return of.problem ? <div role="alert"><p class="notice bad">{say(byName(of.problem, all))}</p></div> : null;
}

// byName has a message call people as the group does.
function byName(message: Message, all: People): Message {
  const who = message.with?.participant;
  return typeof who === "string" ? { ...message, with: { ...message.with, participant: named(all, who) } } : message;
}

// naming has the refusals of a piece of work call people as the group does.
export async function naming<T>(all: People, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (why) {
    throw why instanceof Refusal ? Object.assign(new Refusal(byName(why.says, all), why.code), { keep: why.keep }) : why;
  }
}

// Act is a button that is plain unless it says otherwise.
export const Act = ({ look = "plain", ...rest }: ComponentProps<typeof Button>) => <Button look={look} {...rest} />;
