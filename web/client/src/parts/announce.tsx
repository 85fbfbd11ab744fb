// What has just been done, for who hears the screen and for who looks: a message, so that it changes with the language. One place in the frame shows it.
import { signal, untracked } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { type Message, say } from "../words";
import { keepClear } from "./keepclear";
import { speakAloud } from "./voice";

export const said = signal<{ message: Message; times: number } | undefined>(undefined);

const shownFor = 10_000; // milliseconds; what it says can be seen on the screen too
let end: ReturnType<typeof setTimeout> | undefined;
let takeBack: (() => void) | undefined;

// announce says it politely; the same again is said again.
export function announce(message: Message): void {
  clearTimeout(end);
  end = setTimeout(hush, shownFor);
  takeBack?.();
  takeBack = speakAloud(untracked(() => say(message)));
  said.value = { message, times: (said.value?.times ?? 0) + 1 };
}

export function hush(): void {
  takeBack?.();
  said.value = undefined;
}

export function Announcer() {
  const now = said.value;
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => now && box.current ? keepClear(box.current) : undefined, [now]);
  return <div ref={box} class="announcer">{now && <p key={now.times}>{say(now.message)}</p>}</div>;
}
