// Loads the code for votes among several options only when a vote has options, or when a person wants to open such a
// vote.
import type { Desk } from "../deciding/desk";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Loaded } from "../parts/loaded";
import { withWords } from "../words";
import type { BeginProps } from "./begin";

const ballot = () => withWords(import("./ballot"), "choosing"),
  result = () => withWords(import("./result"), "choosing"),
  secret = () => withWords(import("./secret"), "choosing"),
  unlock = () => withWords(import("../blind/unlock"), "blind"),
  hands = () => withWords(import("./hands"), "choosing", "charter"),
  begin = () => withWords(import("./begin"), "choosing", "charter", "notebook");

// several reports whether a vote is among options instead of for and against.
export const several = (d: DecisionViewJson): boolean => (d.options ?? []).length > 0;

// optionsAgain returns the options of a decision in the form of a charter, to repeat the vote.
export const optionsAgain = (d: DecisionViewJson) =>
  (d.options ?? []).filter((o) => o.id !== "none").map((o) => ({ id: o.id ?? "", title: { clear: o.title ?? "" } }));

export const Choosing = (props: { desk: Desk; at?: string | undefined }) => (
  <Loaded file={ballot}>{(m) => <m.Choosing {...props} />}</Loaded>
);
export const Secret = (props: { desk: Desk; at?: string | undefined }) => (
  <Loaded file={secret}>{(m) => <m.Secret {...props} />}</Loaded>
);
export const Receipts = ({ d }: { d: DecisionViewJson }) => (
  <Loaded file={secret}>{(m) => <m.Receipts d={d} />}</Loaded>
);
export const Unlock = ({ desk }: { desk: Desk }) =>
  desk.d.box?.blind && !desk.d.box.blind.unlocked ? (
    <Loaded file={unlock}>{(m) => <m.Unlock desk={desk} />}</Loaded>
  ) : null;
export const Chosen = ({ d }: { d: DecisionViewJson }) => <Loaded file={result}>{(m) => <m.Chosen d={d} />}</Loaded>;
export const Lot = ({ d }: { d: DecisionViewJson }) => <Loaded file={result}>{(m) => <m.Lot d={d} />}</Loaded>;
export const HandsAmong = ({ desk }: { desk: Desk }) => (
  <Loaded file={hands}>{(m) => <m.HandsAmong desk={desk} />}</Loaded>
);
export const Begin = (props: BeginProps) => <Loaded file={begin}>{(m) => <m.Begin {...props} />}</Loaded>;
