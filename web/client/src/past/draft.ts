// What the parts of a past meeting's notebook share.
import type { InitiativeViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { Decided, Meeting } from "./meeting";
import type { Nearby } from "./nearby";
import type { Preview } from "./preview";
import type { Terms } from "./terms";

export type Sheet =
  | { name: "people" | "rule" }
  | { name: "item" | "proposer"; item: string }
  | { name: "decision"; item: string; decision: Decided };

export interface Draft {
  workspace: string;
  view: InitiativeViewJson;
  m: Meeting;
  terms: Terms;
  nearby: Nearby;
  preview: Preview;
  put: (now: Meeting) => void;
  // Changes the draft as it is by then, because a person can go on typing while the server reads.
  update: (change: (m: Meeting) => Meeting) => void;
  open: (sheet: Sheet | undefined) => void;
}
