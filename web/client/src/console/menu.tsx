// The menu of the console, with everything that is not the next step. It omits what would be refused.
import { tiedAmong } from "../deciding/newdecision";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import type { Doing } from "../meeting/doing";
import { isRoundOn } from "../meeting/forms";
import { agendaOf, current, nextItem, where } from "../meeting/here";
import { Button } from "../parts/form";
import { A } from "../parts/screen";
import { hasAgreements } from "../parts/summary";
import { address } from "../route";
import { type Key, t } from "../words";
import { turnTo } from "./agenda";
import { type Book, isPast, presentIn } from "./book";
import { type DrawerName, type DrawerState, drawerTitles } from "./drawer";
import { openVoteOf, votesInFull } from "./phase";
import { usePopup } from "../parts/popup";
import { type ToolName, opens } from "./tool";
import { toolTitles } from "./tools";

interface Props {
  book: Book;
  // The item that the note-taker works on.
  item: ItemViewJson | undefined;
  doing: Doing;
  drawers: Record<DrawerName, DrawerState>;
  // type shows the field for the words of the speaker.
  type: () => void;
}

// An entry is an action, the address of a page, or nothing if it does not apply now.
type Entry = { label: Key; run?: () => unknown; href?: string } | false | undefined;

const toolEntry = (name: ToolName, item?: ItemViewJson): Entry => ({
  label: toolTitles[name],
  run: opens(name, { item: item?.id }),
});

export function Menu(props: Props) {
  const { box, open, toggle, choose } = usePopup("console-menu");
  const all = props.book.closed
    ? [closedEntries(props)]
    : [speakingEntries(props), itemEntries(props), meetingEntries(props)];
  const groups = all.map((entries) => entries.filter((entry) => !!entry)).filter((entries) => entries.length > 0);

  return (
    <div class="console-menu" ref={box}>
      <Button id="console-menu" look="small" expanded={open} onClick={toggle}>
        {t("web/console-menu")}
      </Button>
      {open && (
        <div>
          {groups.map((entries) => (
            <ul key={entries[0]?.label}>
              {entries.map(({ label, run, href }) => (
                <li key={label}>
                  {href ? (
                    <A href={href}>{t(label)}</A>
                  ) : (
                    <Button look="small" onClick={choose(run)}>
                      {t(label)}
                    </Button>
                  )}
                </li>
              ))}
            </ul>
          ))}
        </div>
      )}
    </div>
  );
}

const moveEntry = ({ book, item }: Props): Entry =>
  Boolean(book.notes.get(item?.id ?? "")?.length) && agendaOf(book.view).length > 1 && toolEntry("move", item);

const closedEntries = (props: Props): Entry[] => [
  props.item && toolEntry("reword", props.item),
  moveEntry(props),
  toolEntry("items"),
  toolEntry("presence"),
];

function speakingEntries({ book: here, doing, type }: Props): Entry[] {
  const item = current(here.view);
  if (!item) return [];

  const { speaking, hands = [] } = here.view.floor ?? {};
  const mine = here.mine ?? "";
  const isRaised = hands.includes(mine);

  const ownHand: Entry = {
    label: isRaised ? "web/room-hand-lower" : "web/console-own-hand",
    run: () =>
      doing.tell(isRaised ? "ItemService/LowerHand" : "ItemService/RaiseHand", {
        ...where(here, item),
        participant: mine,
      }),
  };
  const takeBack = () =>
    doing.tell("ItemService/ReturnFloor", { ...where(here, item), participant: speaking ?? "", mistaken: true });

  return [
    !!speaking && { label: "web/room-turn-write", run: type },
    !!speaking && { label: "web/room-turn-mistaken", run: takeBack },
    !speaking && toolEntry("give"),
    here.takesPart && here.present && speaking !== mine && ownHand,
    !isRoundOn(here) && toolEntry("round"),
    toolEntry("thumbs"),
  ];
}

function itemEntries(props: Props): Entry[] {
  const { book, item, drawers } = props;
  const next = nextItem(book.view);
  const onward: Entry = next && {
    label: book.view.currentItem ? "web/console-next" : "web/console-first",
    run: () => turnTo(book, next),
  };
  if (!item) return [onward, toolEntry("items")];

  const isVoting = openVoteOf(item) !== undefined;
  const chooseAmong = () => {
    turnTo(book, item);
    opens("options", { item: item.id })();
  };

  return [
    onward,
    votesInFull(item).length > 0 && { label: drawerTitles.decisions, run: () => drawers.decisions[1](true) },
    isVoting && toolEntry("cancel", item),
    !isVoting &&
      !isPast(book) && { label: tiedAmong(item) ? "web/decide-again-among" : "web/decide-among", run: chooseAmong },
    toolEntry("said", item),
    toolEntry("reword", item),
    moveEntry(props),
    toolEntry("items"),
  ];
}

function meetingEntries({ book, drawers }: Props): Entry[] {
  const [hasMore, showMore] = drawers.more;
  const more = () => (hasMore ? document.getElementById("hide-more")?.focus() : showMore(true));
  // A stand-in can answer no newcomer, so she gets only the room's code, which admits at once.
  const isOpen = book.view.session?.phase === "SESSION_PHASE_OPEN";

  return [
    toolEntry("note-taker"),
    toolEntry("people"),
    hasAgreements(book.view) && toolEntry("presence"),
    runs(book.workspace, book.initiative) && presentIn(book).length > 1 && toolEntry("question"),
    (runs(book.workspace, book.initiative) || isOpen) && toolEntry("invite"),
    { label: "web/console-projector", href: address.projector(book.workspace, book.session) },
    { label: drawerTitles.more, run: more },
  ];
}
