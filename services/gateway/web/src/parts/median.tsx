// Explains a median role in a sentence and names the most frequent role beside it, because the two can differ.
import { type Key, t } from "../words";
import { RoleName } from "./badges";

interface Row {
  role?: string | undefined;
  included?: number | undefined;
  distribution?: Record<string, number> | undefined;
  frequent?: string[] | undefined;
}

const roles = ["none", "consultative", "decisive", "other"] as const;
export type Role = (typeof roles)[number];
const known = (code: string | undefined): Role => roles.find((r) => r === code) ?? "other";

// The sentence for the median of a list of decisions. Other lists have their own sentences.
const ofDecisions: Record<Role, Key> = {
  none: "web/median-none",
  consultative: "web/median-consultative",
  decisive: "web/median-decisive",
  other: "web/median-other",
};

export function Median({ row, says = ofDecisions }: { row: Row; says?: Record<Role, Key> }) {
  return (
    <>
      <p class="median mb-1">
        <strong>{t(says[known(row.role)])}</strong>
      </p>
      <Frequent row={row} />
    </>
  );
}

function Frequent({ row }: { row: Row }) {
  const most = row.frequent ?? [],
    first = most[0],
    n = Number(row.distribution?.[first ?? ""] ?? 0),
    all = Number(row.included ?? 0);
  if (first === undefined) return null;
  if (most.length > 1)
    return <p>{t("web/frequent-tied", { roles: most.map((r) => t(`role/${known(r)}`)).join(", "), n, all })}</p>;
  return (
    <p>
      {t("web/frequent")} <RoleName role={first} /> {t("web/frequent-n", { n, all })}
    </p>
  );
}
