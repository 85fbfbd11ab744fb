// The outcomes and roles that recording a draft would give. The server computes them.
import { type Refusal, ask, useAsked } from "../api";
import { now } from "../clock";
import type {
  PreviewMinutesRequestJson,
  PreviewedDecisionJson,
  PreviewedRoleJson,
} from "../gen/tavolo/api/v1/preview_pb";
import type { InitiativeViewJson } from "../gen/tavolo/api/v1/record_pb";
import { dayAndHour } from "../hours";
import { encoded, fileOf } from "./file";
import { lacksKind } from "./kind";
import { type Decided, type Meeting, type Outcome, decisionsOf, otherBody } from "./meeting";

export interface Preview {
  decisions: Map<string, PreviewedDecisionJson>;
  // The draft has changed since the server answered.
  isStale: boolean;
  problem: Refusal | undefined;
  again: () => void;
}

const withoutWords = (d: Decided): Decided => ({ ...d, words: "", body: otherBody(d) && "-" });

// previewRequest leaves out the texts, on which no role depends, so that typing asks nothing.
function previewRequest(m: Meeting, workspace: string, view: InitiativeViewJson): PreviewMinutesRequestJson {
  const wordless: Meeting = {
    ...m,
    day: m.day || dayAndHour(new Date(now()).toISOString())[0],
    title: "",
    place: "",
    until: "",
    points: m.points
      .filter((p) => p.decisions.length > 0)
      .map((p) => ({ ...p, title: p.id, notes: "", decisions: p.decisions.map(withoutWords) })),
  };

  return {
    workspace,
    initiative: view.initiative?.id ?? "",
    atLeastSequence: view.sequence ?? "0",
    file: encoded(fileOf(wordless, workspace, view)),
  };
}

export async function preview(m: Meeting, workspace: string, view: InitiativeViewJson, signal?: AbortSignal) {
  if (decisionsOf(m).length === 0) return [];
  return (await ask("MinutesService/PreviewMinutes", previewRequest(m, workspace, view), signal)).decisions ?? [];
}

export function usePreview(m: Meeting, workspace: string, view: InitiativeViewJson): Preview {
  // An outcome has no roles until the server has judged it with its kind.
  const open = decisionsOf(m).flatMap((d) => (lacksKind(d) ? [d.id] : []));
  const key = JSON.stringify([previewRequest(m, workspace, view), open]);
  const { data, problem, again } = useAsked(key, async (signal) => ({
    key,
    open: new Set(open),
    decisions: await preview(m, workspace, view, signal),
  }));

  const decisions = new Map(
    (data?.decisions ?? []).map((d) => [d.id ?? "", data?.open.has(d.id ?? "") ? { ...d, roles: [] } : d]),
  );
  return { decisions, isStale: !problem && data?.key !== key, problem, again };
}

export const contraryOutcome = (d: PreviewedDecisionJson | undefined): Outcome =>
  d?.contraryOutcome === "OUTCOME_ADOPTED" ? "adopted" : d?.contraryOutcome === "OUTCOME_REJECTED" ? "rejected" : "";

export const lacksAnswer = (role: PreviewedRoleJson | undefined): boolean =>
  role?.missing !== undefined && role.missing !== "MISSING_ANSWER_UNSPECIFIED";

export const usersIn = (d: PreviewedDecisionJson | undefined) => d?.roles?.find(({ who }) => who === "users:strict");
