// What comes from the members' phones, and refused entries. It appears only while there is something, and stays in
// view: beside the notebook on a laptop, above it on a phone.
import { useLayoutEffect, useRef } from "preact/hooks";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Round, Signs, isRoundOn } from "../meeting/forms";
import { type Here, current } from "../meeting/here";
import { Requests } from "../meeting/leading";
import { Button } from "../parts/form";
import { titleOf } from "../parts/summary";
import { t } from "../words";
import { turnTo } from "./agenda";
import { Floor } from "./floor";
import { openVoteOf } from "./phase";
import { RefusedEntries } from "./refused";

export function Side({ book, typesTurn }: { book: Here; typesTurn: boolean }) {
  const item = current(book.view);
  const leftOpen = (book.view.items ?? []).filter((other) => other !== item && openVoteOf(other));

  return (
    <section class="console-side" aria-label={t("web/console-signals")} ref={useSteadyPage()}>
      <RefusedEntries here={book} />
      <div class="to-see">
        {leftOpen.map((other) => (
          <VoteLeftOpen key={other.id} here={book} item={other} />
        ))}
        <Signs here={book} />
        <Requests here={book} />
      </div>
      <Round here={book} />
      {item && <Floor here={book} item={item} typing={typesTurn} suggests={!openVoteOf(item) && !isRoundOn(book)} />}
    </section>
  );
}

// useSteadyPage scrolls by as much as the strip above the notebook grows, so that the text and the caret stay where
// they are. Browsers that anchor the scroll position do this themselves, except at the top of the page.
function useSteadyPage() {
  const strip = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const element = strip.current;
    if (!element) return;

    let height = element.offsetHeight;
    const observer = new ResizeObserver(() => {
      const growth = element.offsetHeight - height;
      height = element.offsetHeight;
      const isAnchored = scrollY > 0 && CSS.supports("overflow-anchor", "auto");
      const isAbove = element.offsetLeft < innerWidth / 2;
      if (isAbove && !isAnchored) scrollBy({ top: growth, behavior: "instant" });
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, []);

  return strip;
}

function VoteLeftOpen({ here, item }: { here: Here; item: ItemViewJson }) {
  return (
    <div class="notice">
      <p>{t("web/console-vote-left", { title: titleOf(item) })}</p>
      <Button look="small" onClick={() => turnTo(here, item)}>
        {t("web/console-vote-back")}
      </Button>
    </div>
  );
}
