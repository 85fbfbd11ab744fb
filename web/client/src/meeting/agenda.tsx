// The agenda, with the contributions and decisions of each item. The code for editing it is loaded on demand.
import { ItemDecisions } from "../deciding/itemdecisions";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { ItemPhase } from "../parts/badges";
import { Loaded } from "../parts/loaded";
import { named } from "../parts/people";
import { Empty } from "../parts/screen";
import { sourceLinks } from "../parts/sourcelinks";
import { Fold } from "../preparing/fold";
import { titleOf } from "../parts/summary";
import { t, withWords } from "../words";
import { Contributions } from "./contributions";
import type { Here } from "./here";
import { PreviousMinutes } from "./previousminutes";

export const prepare = () => withWords(import("../preparing/prepare"), "preparing");
export const since = () => withWords(import("../since/block"), "since");
export const prepares = (here: Here): boolean => here.takesPart || here.facilitates;

export function Agenda({ here }: { here: Here }) {
  const items = here.view.items ?? [];
  return (
    <>
      {!here.open && <PreviousMinutes here={here} />}
      {here.open && here.view.currentItem && !here.facilitates && (
        <Loaded file={since}>{(m) => <m.SinceLastTime here={here} />}</Loaded>
      )}
      {items.length === 0 ? (
        <Empty>{t("web/no-items")}</Empty>
      ) : (
        <ol class="agenda">
          {items.map((i) => (
            <Item key={i.id} here={here} item={i} />
          ))}
        </ol>
      )}
      {here.open && prepares(here) && (
        <Fold id="prepare-open" label={t("web/prepare-open")}>
          {() => <Loaded file={prepare}>{(m) => <m.Prepare workspace={here.workspace} view={here.view} />}</Loaded>}
        </Fold>
      )}
    </>
  );
}

// Item shows one agenda item. The current item is shown in full above, so here it is a single line.
function Item({ here, item }: { here: Here; item: ItemViewJson }) {
  const now = here.open && item.id === here.view.currentItem;
  const isInGroup = here.mine !== undefined || here.facilitates;
  const facts = [
    (item.minutes ?? 0) > 0 && t("web/room-minutes-n", { n: item.minutes ?? 0 }),
    isInGroup && item.proposedBy && t("web/proposed-by", { who: named(here.all, item.proposedBy) }),
  ].filter(Boolean);
  return (
    <li>
      <article class="block">
        <h3>
          {titleOf(item)} {now ? <span class="state on">{t("web/room-now")}</span> : <ItemPhase phase={item.phase} />}
        </h3>
        {facts.length > 0 && <p class="under">{facts.join(" · ")}</p>}
        {sourceLinks(here.workspace, item.sources)}
        {!now && !here.prepared && (
          <>
            {(here.closed || (item.contributions ?? []).length > 0) && (
              <>
                <h4 class="h6">{t("web/said")}</h4>
                <Contributions here={here} item={item} />
              </>
            )}
            <ItemDecisions workspace={here.workspace} view={here.view} item={item} />
          </>
        )}
      </article>
    </li>
  );
}
