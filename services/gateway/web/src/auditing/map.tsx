// A map of the regions with one tile for each, in its place. Each tile says in words what it shows, and leads to its
// region.
import type { LedgerRowJson } from "../gen/tavolo/api/v1/evidence_pb";
import { A } from "../parts/screen";
import { number, t } from "../words";
import { Legend } from "./picture";
import { called } from "./places";
import { type Tile, tilesOf } from "./tiles";

export function RegionMap({ rows, href }: { rows: LedgerRowJson[]; href: (region: string) => string }) {
  return (
    <>
      <Legend />
      <ul class="tiles" aria-label={t("web/map")}>
        {tilesOf(rows).map((tile) => (
          <Region key={tile.code} tile={tile} href={href(tile.code)} />
        ))}
      </ul>
    </>
  );
}

function Region({ tile: { code, short, column, line, width, n, role, known }, href }: { tile: Tile; href: string }) {
  const says = n > 0 ? t("web/map-tile", { n, role: t(`role/${role}`) }) : t("web/map-nothing");
  const inside = (
    <>
      <span aria-hidden="true">{short}</span>
      {n > 0 && (
        <span class={`role-name ${role}`} aria-hidden="true">
          {number(n)}
        </span>
      )}
      <span class="visually-hidden">
        {called(`region/${code}`)}: {says}
      </span>
    </>
  );
  return (
    <li style={{ gridColumn: `${column} / span ${width}`, gridRow: String(line) }}>
      {known ? <A href={href}>{inside}</A> : <span class="nobody">{inside}</span>}
    </li>
  );
}
