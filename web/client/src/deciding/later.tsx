// The parts of deciding that few need at once: they and their words are fetched when somebody opens them.
import type { ComponentChildren, ComponentProps } from "preact";
import { ask, useAsked, useSlowly } from "../api";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Loaded } from "../parts/loaded";
import { Loading, Problem } from "../parts/screen";
import { withWords } from "../words";
import { type Desk, inRounds, planned } from "./desk";
import type { WizardProps } from "./wizard";

const wizard = () => withWords(import("./wizard"), "charter");
const decide = () => withWords(import("./decide"), "charter", "notebook");
const power = () => withWords(import("./power"), "charter");
const lead = () => withWords(import("./lead"), "charter");
const after = () => withWords(import("./after"), "charter");
const closed = () => withWords(import("./closed"), "charter", "choosing");
const disputed = () => withWords(import("./disputed"), "charter");
const rounds = () => import("./rounds");
const rule = () => import("../parts/ruleinwords");

export const Wizard = (props: WizardProps) => <Loaded file={wizard}>{(m) => <m.Wizard {...props} />}</Loaded>;
export const Decide = (props: ComponentProps<Awaited<ReturnType<typeof decide>>["Decide"]>) => <Loaded file={decide}>{(m) => <m.Decide {...props} />}</Loaded>;
const PowerIn = ({ desk }: { desk: Desk }) => <Loaded file={power}>{(m) => <m.PowerOf desk={desk} />}</Loaded>;
export const Lead = ({ desk }: { desk: Desk }) => <Loaded file={lead}>{(m) => <m.Lead desk={desk} />}</Loaded>;
export const After = ({ desk }: { desk: Desk }) => <Loaded file={after}>{(m) => <m.After desk={desk} />}</Loaded>;
export const Closed = ({ desk }: { desk: Desk }) => <Loaded file={closed}>{(m) => <m.Closed desk={desk} />}</Loaded>;
export const Disputed = ({ desk }: { desk: Desk }) => <Loaded file={disputed}>{(m) => <m.Disputed desk={desk} />}</Loaded>;
// Rule is the charter in words; with power also what each vote can do under it.
export const Rule = ({ desk, power }: { desk: Desk; power?: boolean }) => (
  <Whole desk={desk}>
    {(d) => <><Loaded file={rule}>{(m) => <m.RuleInWords d={planned(d)} all={desk.all} />}</Loaded>{power && <PowerIn desk={{ ...desk, d }} />}</>}
  </Whole>
);
export const Rounds = ({ desk }: { desk: Desk }) => inRounds(desk.d.charter?.rule) ? <Loaded file={rounds}>{(m) => <m.Rounds desk={desk} />}</Loaded> : null;
export const Objections = ({ desk }: { desk: Desk }) => inRounds(desk.d.charter?.rule) ? <Loaded file={rounds}>{(m) => <m.Objections desk={desk} />}</Loaded> : null;
export const Proposal = ({ desk }: { desk: Desk }) => desk.d.proposal ? <Loaded file={rounds}>{(m) => <m.Proposal desk={desk} />}</Loaded> : null;

// Whole gives a decision with its lists. Who does not lead has no more than their own line of them, until they open what tells of everybody.
function Whole({ desk, children }: { desk: Desk; children: (d: DecisionViewJson) => ComponentChildren }) {
  const { d, workspace, id } = desk, counted = d.turnout, came = String(counted?.voters), slowly = useSlowly(came); // three hundred people come in one by one
  const asked = useAsked(counted ? `${id} ${d.phase} ${desk.folded ? slowly : came} ${d.phase === "DECISION_PHASE_POSED" && d.sequence}` : "", (signal) =>
    counted ? ask("DecisionService/GetDecision", { workspace, decision: id }, signal) : Promise.resolve(undefined));
  if (!counted) return <>{children(d)}</>;
  return asked.data ? <>{children(asked.data)}</> : asked.problem ? <Problem asked={asked} /> : <Loading />;
}
