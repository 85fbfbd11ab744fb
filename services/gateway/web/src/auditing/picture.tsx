// Pictures of roles: bars cut in parts, one below the other. Each has a table with the same numbers beside it, so it is hidden from who hears the screen;
// in grey the parts are told by their texture.
import { RoleName } from "../parts/badges";

export const roles = ["decisive", "consultative", "none", "other"] as const;
export type Role = typeof roles[number];

export interface Part { role: Role; from: number; width: number }

// layOut cuts a bar of a thousand in parts. What rounding leaves over goes to the last one, so that a bar is always full.
export function layOut(counts: Record<string, number | string | undefined>): Part[] {
  const value = (role: Role) => Number(counts[role] ?? 0), sum = roles.reduce((n, role) => n + value(role), 0);
  const parts: Part[] = [];
  let seen = 0, at = 0;
  for (const role of roles) {
    if (value(role) === 0) continue;
    seen += value(role);
    const end = Math.floor(1000 * seen / sum);
    parts.push({ role, from: at, width: end - at });
    at = end;
  }
  return parts;
}

const fills: Record<Role, string> = { decisive: "#00674a", consultative: "#d48a00", none: "#a32032", other: "#5b6f82" };

// Textures are what the bars of a screen are drawn with; once a screen.
export function Textures() {
  return (
    <svg class="position-absolute" width="0" height="0" aria-hidden="true" focusable="false">
      <defs>
        <pattern id="texture-consultative" width="12" height="12" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect width="5" height="12" fill="#fff" /></pattern>
        <pattern id="texture-none" width="12" height="12" patternUnits="userSpaceOnUse"><circle cx="6" cy="6" r="3.5" fill="#fff" /></pattern>
        <pattern id="texture-other" width="12" height="10" patternUnits="userSpaceOnUse"><rect width="12" height="7" fill="#fff" /></pattern>
      </defs>
    </svg>
  );
}

function Piece({ role, x, width }: { role: Role; x: number; width: number }) {
  return (
    <>
      <rect fill={fills[role]} x={x} width={width} height="40" />
      {role !== "decisive" && <rect fill={`url(#texture-${role})`} x={x} width={width} height="40" />}
    </>
  );
}

// LineBar is a bar in the row of a table: a quarter as wide, so that its textures stay large enough to tell apart.
export function LineBar({ counts }: { counts: Record<string, number | string | undefined> }) {
  return (
    <svg class="chart in-line" viewBox="0 0 250 20" preserveAspectRatio="none" aria-hidden="true" focusable="false">
      {layOut(counts).map((p) => <Piece key={p.role} role={p.role} x={p.from / 4} width={p.width / 4} />)}
    </svg>
  );
}

// Legend names the parts of the bars below it. Tables name them again, so it is hidden from who hears the screen.
export function Legend() {
  return <p class="side" aria-hidden="true">{roles.map((role) => <RoleName key={role} role={role} />)}</p>;
}

// RoleBar draws the end of a role's part pale, for as many of its cases as pale counts.
export function RoleBar({ counts, pale = {} }: { counts: Record<string, number | string | undefined>; pale?: Record<string, number> }) {
  const paleWidth = (p: Part) => p.width * (pale[p.role] ?? 0) / Number(counts[p.role]);
  return (
    <svg class="chart" viewBox="0 0 1000 40" preserveAspectRatio="none" aria-hidden="true" focusable="false">
      {layOut(counts).map((p) => <Piece key={p.role} role={p.role} x={p.from} width={p.width} />)}
      {layOut(counts).map((p) => paleWidth(p) > 0 && <rect key={p.role} fill="#fff" fill-opacity=".85" stroke={fills[p.role]} stroke-width="2" vector-effect="non-scaling-stroke" x={p.from + p.width - paleWidth(p)} y="1" width={paleWidth(p)} height="38" />)}
    </svg>
  );
}
