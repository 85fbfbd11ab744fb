// What the screens and their frame (frame.tsx) know of each other.
import { signal } from "@preact/signals";
import { type Frame, supplied } from "./supplied";

// inRoom is set while the live session is shown, which has its own place for notices. The participants' room has a thin
// header instead of the frame.
export const inRoom = signal<"room" | "console" | undefined>(undefined);

// pageTitle is the heading of the current screen, once it is known.
export const pageTitle = signal("");

// onlyGroup is the group whose start page stands at "/", for a person who has no other.
export const onlyGroup = signal<{ workspace: string; id: string } | undefined>(undefined);

// frame is undefined until loadFrame has succeeded.
export const frame = signal<Frame | undefined>(undefined);

export async function loadFrame(): Promise<void> {
  const loaded = await supplied.frame?.();
  await loaded?.styled;
  frame.value = loaded;
}
