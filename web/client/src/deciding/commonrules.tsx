// The common rules in words, and what each means for the service users in the room.
import type { VoteRuleJson } from "../gen/tavolo/api/v1/console_pb";
import { RoleName } from "../parts/badges";
import type { Kind } from "../sheets/kind";
import { type Key, constituency, label, t } from "../words";

const texts: Record<string, [name: Key, hint: Key]> = {
  simple: ["web/rule-simple", "web/decide-simple"],
  double: ["web/rule-double", "web/decide-double"],
  consent: ["web/rule-consent", "web/decide-consent"],
  users: ["web/rule-users", "web/decide-users"],
};

export const ruleName = ({ code = "" }: VoteRuleJson): string => t(texts[code]?.[0] ?? "web/decide-standing");

// obstacleOf returns why a vote cannot open under a rule now, or undefined if it can.
export function obstacleOf({ obstacle, code }: VoteRuleJson): Key | undefined {
  if (!obstacle) return undefined;
  if (obstacle === "decision/nobody-votes")
    return code === "users" ? "web/decide-no-shown-users" : "web/decide-no-voters";
  return obstacle === "decision/constituency-without-voters" ? "web/decide-no-side" : "web/decide-impossible";
}

// secretObstacleOf returns why a vote under a rule cannot be secret, or undefined if it can.
export function secretObstacleOf({ secretObstacle }: VoteRuleJson): Key | undefined {
  if (!secretObstacle) return undefined;
  return secretObstacle === "decision/secret-too-few" ? "web/decide-secret-few" : "web/decide-secret-rule";
}

// ruleHint explains a rule in one line, or says why it cannot be used.
export function ruleHint(offered: VoteRuleJson): string {
  const hint = obstacleOf(offered) ?? texts[offered.code ?? ""]?.[1];
  if (hint) return t(hint);

  const { method, threshold } = offered.rule ?? {};
  const share = threshold?.fraction;
  return `${label("method", method)}${share ? ` (${share.numerator}/${share.denominator})` : ""}.`;
}

function usersPower({ usersPass, usersStop, role }: VoteRuleJson): Key {
  if (usersPass) return usersStop ? "web/decide-power-decide" : "web/decide-power-pass";
  if (usersStop) return "web/decide-power-stop";
  return role === "decisive" ? "web/decide-power-count" : "web/decide-power-none";
}

// Prospect says what service users can do in the vote, and the highest role that follows.
export function Prospect({ rule, kind }: { rule: VoteRuleJson; kind: Kind | undefined }) {
  const { userVoters: n = 0, voters: all = 0, decidesAlone } = rule;
  const isRatified = kind === "asked";
  const role = isRatified ? rule.roleWithRatification : rule.role;

  return (
    <div class="vote-prospect" role="status">
      <p>
        {n > 0 &&
          `${t("web/decide-votes", { n, all })} ${t(isRatified ? "web/decide-power-ratified" : usersPower(rule))}`}
        {n === 0 && t("web/decide-no-users")}
        {decidesAlone &&
          decidesAlone !== "undeclared" &&
          ` ${t("web/decide-alone", { who: constituency(decidesAlone) })}`}
        {rule.rule?.quorum && ` ${t("web/decide-quorum")}`}
      </p>
      {role && kind && (
        <p>
          {t("web/decide-role")} <RoleName role={role} />
        </p>
      )}
    </div>
  );
}
