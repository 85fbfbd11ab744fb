// The notebook, which is the facilitator's console: attendance, and each item with its notes and outcomes, on one page.
// What comes from the phones appears beside it, and everything else is in the menu.
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Aside } from "../meeting/aside";
import { More } from "../meeting/behind";
import { course } from "../meeting/course";
import { useDoing } from "../meeting/doing";
import { type Here, agendaOf } from "../meeting/here";
import { Leader } from "../meeting/leading";
import { Line } from "../meeting/line";
import { AskPause, Paused } from "../meeting/pause";
import { isFromCopy, runningOnDevice, useCopy } from "../offline/copy";
import { closedNotebook, sendDrafts, writtenUpNotebook } from "../offline/entries";
import { Button } from "../parts/form";
import { frame } from "../parts/frame";
import { Loaded, bring } from "../parts/loaded";
import { useOpened } from "../parts/opened";
import { Loading, useHeading } from "../parts/screen";
import { moment } from "../parts/sessions";
import { weekday } from "../record/weekday";
import { own } from "../typed";
import { capitalized, t, time } from "../words";
import { addItem } from "./agenda";
import { Attendance } from "./attendance";
import { type Book, useBook } from "./book";
import { BookNames } from "./booknames";
import { AttendanceMarks, DraftState, ItemMarks, ToMinutes } from "./closed";
import { Drawer, type DrawerState } from "./drawer";
import { Item, loadVotes } from "./item";
import { Menu } from "./menu";
import { NewItem } from "./newitem";
import { OuterNotes, notesId } from "./notes";
import { OnDevice, SendSoon } from "./ondevice";
import { hasRecord, itemsOf } from "./phase";
import { UsersRoles, useUsersRoles } from "./roles";
import { Side } from "./side";
import { Since } from "./since";
import { closeTool, opens, tool } from "./tool";
import { ToolSheet } from "./tools";
import "./console.css";

const around = () => import("../meeting/around");

interface Props {
  here: Here;
  title: string;
  questionnaires: ComponentChildren;
}

export function Console({ here, title, questionnaires }: Props) {
  const { book, documents } = useBook(here);
  const roles = useUsersRoles(here);
  useCopy(here, documents);

  writtenUpNotebook.session = !here.closed && here.view.session?.writtenLater ? here.session : "";
  // "Since last time" leads here with the id of its meeting in ?notes.
  closedNotebook.session = here.closed ? here.session : "";
  if (here.closed) {
    const running = new URLSearchParams(location.search).get("notes") || runningOnDevice(here.workspace, here.session);
    closedNotebook.readOutIn = running && running !== here.session ? running : "";
  }

  useEffect(() => {
    sendDrafts(here);
    bring(loadVotes).catch(() => {}); // so that it is here if the connection fails
    return closeTool;
  }, []);

  if (!book) return <Loading />;
  return (
    <UsersRoles.Provider value={roles}>
      <BookNames book={book}>
        <Notebook here={here} book={book} title={title} questionnaires={questionnaires} />
      </BookNames>
    </UsersRoles.Provider>
  );
}

function Notebook({ here, book, title, questionnaires }: Props & { book: Book }) {
  const heading = useHeading(title);
  const Crumbs = frame.value?.Crumbs;
  const doing = useDoing();
  const drawers = { more: useOpened("more"), decisions: useOpened("decisions") };
  const [activeId, activate] = useActiveItem(book);
  const [typesTurn, setTypesTurn] = useState(false);
  const active = itemsOf(book).find((item) => item.id === activeId);

  useEffect(() => setTypesTurn(false), [here.view.floor?.speaking]);

  return (
    <div class="console">
      <div class="console-crumbs">{Crumbs && <Crumbs />}</div>
      <Side book={book} typesTurn={typesTurn} />
      <div class="paper">
        <div class="console-top">
          <h1 ref={heading} tabIndex={-1}>
            {title}
          </h1>
          <Line here={here} doing={doing} vote={undefined}>
            {capitalized(whenAndWhere(here))}
          </Line>
          <div class="console-acts">
            {here.closed ? !isFromCopy(here.view) && <ToMinutes book={book} /> : <AskPause here={here} />}
            <Menu book={book} item={active} doing={doing} drawers={drawers} type={() => setTypesTurn(true)} />
          </div>
        </div>
        <OnDevice book={book} />
        {here.closed ? <DraftState /> : <Leader here={here} />}
        {here.view.session?.endUnconfirmed && <Loaded file={course}>{(m) => <m.Otherwise here={here} />}</Loaded>}
        <Paused here={here} />
        <Attendance book={book} />
        {here.closed && <AttendanceMarks book={book} />}
        <Since book={book} />
        <OuterNotes book={book} item="opening" />
        <Agenda book={book} activeId={activeId} activate={activate} details={drawers.decisions} />
        <OuterNotes book={book} item="closing" />
        {here.closed && <ItemMarks book={book} />}
        <End book={book} />
        <SendSoon session={book.session} />
      </div>
      <div class="console-below">
        {here.closed ? (
          !isFromCopy(here.view) && <Loaded file={around}>{(m) => <m.BelowNotebook here={here} />}</Loaded>
        ) : (
          <Aside here={here} />
        )}
        {questionnaires}
        <Drawer name="more" state={drawers.more}>
          <More here={here} />
        </Drawer>
      </div>
      {tool.value && <ToolSheet key={tool.value.name} book={book} tool={tool.value} />}
    </div>
  );
}

// useActiveItem follows the meeting's current item, but never takes the note-taker away from the notes that she types.
function useActiveItem({ view: { currentItem } }: Book) {
  const [active, activate] = useState(currentItem);
  useLayoutEffect(() => {
    if (!document.activeElement?.closest(".notes")) activate(currentItem);
  }, [currentItem]);

  return [active, activate] as const;
}

function whenAndWhere({ view: { session } }: Here): string {
  const { openedAt = "", closedAt, wholeDay, minutes = 0, place } = session ?? {};
  const facts = [weekday(Date.parse(moment(session) ?? openedAt)), place && own(place)].filter(Boolean).join(", ");
  if (closedAt)
    return wholeDay ? facts : `${facts}, ${t("web/late-from-to", { from: time(openedAt), to: time(closedAt) })}`;

  const end = minutes > 0 && time(new Date(Date.parse(openedAt) + minutes * 60_000).toISOString());
  return end ? `${facts}. ${t("web/console-ends", { time: end })}` : facts;
}

interface AgendaProps {
  book: Book;
  activeId: string | undefined;
  activate: (item: string | undefined) => void;
  details: DrawerState;
}

function Agenda({ book, activeId, activate, details }: AgendaProps) {
  const added = useRef("");
  useLayoutEffect(() => {
    const field = document.getElementById(notesId(added.current));
    const item = book.view.items?.find(({ id }) => id === added.current);
    if (!field || !item) return;

    added.current = "";
    field.focus();
    activate(item.id);
  });

  return (
    <>
      {itemsOf(book).map((item, i) => (
        <Item
          key={item.id}
          book={book}
          item={item}
          number={i + 1}
          isActive={item.id === activeId}
          activate={() => activate(item.id)}
          details={details}
        />
      ))}
      <NewItem
        add={(title) => {
          added.current = addItem(book, title);
        }}
      />
    </>
  );
}

function End({ book }: { book: Book }) {
  const { view } = book;
  if (book.closed) return null;

  const agenda = agendaOf(view);
  const isNextStep = agenda.length > 0 && agenda.every((item) => hasRecord(book, item));
  return (
    <div class="console-end">
      <p class="small">{t("web/closing-minutes")}</p>
      <Button id="console-end" look={isNextStep ? "main" : "plain"} onClick={opens("end")}>
        {t("web/console-end")}
      </Button>
    </div>
  );
}
