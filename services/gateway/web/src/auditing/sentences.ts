// The sentences about a headline. pkg/headlinetext chooses the same texts for reports and files.
import type {
  BasisJson,
  CautionJson,
  DirectionJson,
  HeadlineJson,
  RoleCheckJson,
} from "../gen/tavolo/api/v1/headline_pb";
import type { BlindSpotJson } from "../gen/tavolo/api/v1/path_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { own } from "../typed";
import { type Key, t } from "../words";
import type { Role } from "./picture";
import { signed } from "./shares";

const key = (prefix: string, code = "") => `web/${prefix}-${code.replaceAll("_", "-")}` as Key;
const roleWord = (role = "other") => t(`role/${role as Role}`);

export const groupTitle = (department: WorkspaceViewJson | undefined, id = ""): string =>
  own(department?.initiatives?.find((group) => group.id === id)?.title || id);

// The record does not link a person's seats in several groups, so the person counts in each.
export const countsByGroup = ({ groups = 0, users = 0 }: BasisJson): boolean => groups > 1 && users > 1;

export function usersSentence(basis: BasisJson): string {
  const n = basis.users;
  if (n === undefined) return t("web/basis-users-withheld");
  if (!basis.usersIncomplete) return t(countsByGroup(basis) ? "web/basis-users-by-group" : "web/basis-users", { n });
  if (n === 0) return t("web/basis-users-unknown");
  return t(countsByGroup(basis) ? "web/basis-users-by-group-at-least" : "web/basis-users-at-least", { n });
}

export const originSentence = (basis: BasisJson): string =>
  `${t("web/basis-origin", { here: basis.heldHere ?? 0, later: basis.writtenLater ?? 0 })} ${t("web/basis-left-out", { n: basis.leftOut ?? 0 })}`;

export function vouchingSentence({ vouching }: BasisJson): string {
  if (!vouching) return "";
  const { confirmedByUsers: users = 0, inApprovedMinutes: minutes = 0, onNoteTakersWord: word = 0 } = vouching;
  const sentence = t("web/basis-vouching", { users, word: minutes + word });
  return vouching.answersWithheld ? `${sentence} ${t("web/basis-vouching-withheld")}` : sentence;
}

export function basisSentence(basis: BasisJson): string {
  const decisions = t("web/basis-decisions", { n: basis.decisions ?? 0 });
  const meetings = t("web/basis-meetings", { n: basis.meetings ?? 0 });
  return `${t("web/basis", { decisions, meetings })} ${usersSentence(basis)} ${originSentence(basis)}`;
}

export const directionVerdict = (direction: DirectionJson | undefined): string =>
  t(key("direction", direction?.code ?? "too_few"));

export function directionNumbers(direction: DirectionJson | undefined): string {
  const difference = direction?.difference;
  if (!difference) return "";
  return t(key("direction-numbers", direction.role), {
    before: difference.second?.n ?? 0,
    before_all: difference.second?.of ?? 0,
    after: difference.first?.n ?? 0,
    after_all: difference.first?.of ?? 0,
    low: signed(difference.interval?.low),
    high: signed(difference.interval?.high),
  });
}

export const checkName = (code: string | undefined, group: string): string => t(key("recount", code), { group });

export function checkResult(check: RoleCheckJson, sidesWithheld: boolean): string {
  if (!check.roles) return t(sidesWithheld ? "web/withheld" : "web/recount-few-marks");
  const { role, cases = 0, distribution = {} } = check.roles;
  if (!role) return t("web/recount-too-few", { n: cases });
  return t("web/recount-result", { role: roleWord(role), n: distribution[role] ?? 0, all: cases });
}

// An entry is one caution on a page: a caution of its own, or all those of one step, the most serious first.
export type Entry = [CautionJson, ...CautionJson[]];

export function shown(cautions: CautionJson[] = []): Entry[] {
  const entries: Entry[] = [];
  for (const caution of cautions.filter((c) => !c.inconclusive)) {
    const ofSameStep = entries.find(([first]) => caution.step && first.step === caution.step);
    if (ofSameStep) ofSameStep.push(caution);
    else entries.push([caution]);
  }
  return entries;
}

export const entryName = ([{ step, code }]: Entry): string =>
  t(step ? key("caution-step", step) : key("caution-name", code));

export const stepName = (code: string | undefined): string => t(key("path", code));

export const blindSpotSentence = ({ code, share }: BlindSpotJson): string =>
  t(key("blind", code), { n: share?.n ?? 0, all: share?.of ?? 0 });

export function noCautionsSentence(headlines: HeadlineJson[]): string {
  const couldShowOne = (h: HeadlineJson) => h.path && !h.blindSpots?.length && !h.cautions?.length;
  return t(headlines.length > 0 && headlines.every(couldShowOne) ? "web/cautions-none" : "web/cautions-none-found");
}

export function cautionSentence(caution: CautionJson, department: WorkspaceViewJson): string {
  const { code, subject, share, others } = caution;
  if (!share) return t(key("caution", `${code}-band`));

  const sentence = t(key("caution", code === "not_in_time" ? `${code}-${subject}` : code), {
    n: share.n ?? 0,
    all: share.of ?? 0,
    role: roleWord(caution.role).toLowerCase(),
    check: code === "fragile" ? checkName(subject, groupTitle(department, caution.initiative)) : "",
    finding: code === "frequent_finding" ? t(key("finding", `${subject}-what`)) : "",
  });
  return others ? `${sentence} ${t("web/caution-others", { n: others.n ?? 0, all: others.of ?? 0 })}` : sentence;
}
