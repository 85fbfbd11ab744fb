// What shared parts show but cannot import, because it stands in a layer above them. app.tsx supplies the loaders.
import type { ComponentChildren, FunctionComponent } from "preact";

export interface Frame extends Record<"Header" | "Crumbs" | "Footer", FunctionComponent> {
  // Resolves when the frame's style sheet has loaded.
  styled: Promise<unknown>;
}

export interface Passkeys {
  Confirm: (props: { lacks: string; again: () => Promise<unknown> }) => ComponentChildren;
}

interface Loaders {
  frame: () => Promise<Frame>;
  passkeys: () => Promise<Passkeys>;
}

export const supplied: Partial<Loaders> = {};
