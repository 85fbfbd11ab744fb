// The notes of the current item on the wall. The server has already left out the names and words that people refused.
// Lists and tables are put together as in the minutes (pkg/formats/doc/prose.go).
import type { ComponentChild } from "preact";
import type { NoteParagraphJson, NotePartJson } from "../gen/tavolo/api/v1/notes_pb";
import { useLive } from "../live";
import { sentenceBreaks } from "../record/sentences";
import { Button } from "../parts/form";
import type { useOpened } from "../parts/opened";
import { type Key, t } from "../words";
import type { Here } from "./here";
import "../numbering.css";
import "./wallnotes.css";

const gaps: Record<string, Key> = {
  NOTE_GAP_NAME: "web/notes-gap-name",
  NOTE_GAP_SENTENCE: "web/notes-gap-sentence",
  NOTE_GAP_ERASED: "web/notes-gap-erased",
};
const row = "PARAGRAPH_KIND_ROW";
const number = "PARAGRAPH_KIND_NUMBER";
const maxColumns = 30;
const columnsInFullSize = 7;

const kindOf = ({ layout }: NoteParagraphJson) => layout?.kind ?? "PARAGRAPH_KIND_UNSPECIFIED";
const depthOf = ({ layout }: NoteParagraphJson) => layout?.depth ?? 0;
const isWithheld = ({ parts = [] }: NoteParagraphJson) =>
  parts.some(({ gap }) => gap) && parts.every(({ gap, text }) => (gap ? gap === "NOTE_GAP_SENTENCE" : !text?.trim()));

function withGapsFilled(parts: NotePartJson[]): NotePartJson[] {
  let before = "";
  return parts.map((part) => {
    const key = gaps[String(part.gap)];
    let text = key ? t(key) : (part.text ?? "");
    if (key && (/(^|[\t\n]) *$/.test(before) || sentenceBreaks(`${before}X`).includes(before.length))) {
      text = text.replace(/^\p{L}/u, (first) => first.toUpperCase());
    }
    before += text;
    return { ...part, text };
  });
}

// A link is only underlined, because no one follows one on a wall.
function formatted({ text, bold, link }: NotePartJson) {
  const words = bold ? <strong>{text}</strong> : text;
  return link ? <u>{words}</u> : words;
}

const wordsOf = ({ parts = [] }: NoteParagraphJson) => withGapsFilled(parts).map(formatted);

function cellsOf({ parts = [] }: NoteParagraphJson) {
  const cells: ComponentChild[][] = [[]];
  for (const part of withGapsFilled(parts)) {
    for (const [i, text] of (part.text ?? "").split("\t").entries()) {
      if (i > 0 && cells.length < maxColumns) cells.push([]);
      cells.at(-1)?.push(formatted({ ...part, text }));
    }
  }
  return cells;
}

function follows(paragraph: NoteParagraphJson | undefined, first: NoteParagraphJson) {
  if (!paragraph || kindOf(paragraph) !== kindOf(first) || paragraph.layout?.blankLines) return false;
  return kindOf(first) === row || (depthOf(paragraph) === depthOf(first) && !paragraph.layout?.firstNumber);
}

// The functions that take `rest` remove from it what they show.
function takeTable(first: NoteParagraphJson, rest: NoteParagraphJson[]) {
  const rows = [cellsOf(first)];
  while (follows(rest[0], first)) rows.push(...rest.splice(0, 1).map(cellsOf));

  const length = Math.max(...rows.map((cells) => cells.length));
  return (
    <table style={{ fontSize: `${Math.min(1, columnsInFullSize / length)}em` }}>
      <tbody>
        {rows.map((cells, r) => (
          <tr key={r}>
            {Array.from({ length }, (_, c) => (
              <td key={c}>{cells[c]}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function takeList(first: NoteParagraphJson, rest: NoteParagraphJson[]) {
  const takePoint = (point: NoteParagraphJson) => {
    const end = rest.findIndex((p) => depthOf(p) <= depthOf(point) || p.layout?.blankLines || kindOf(p) === row);
    return (
      <li key={point.id}>
        {wordsOf(point)}
        {takeAll(rest.splice(0, end < 0 ? rest.length : end), depthOf(point) + 1)}
      </li>
    );
  };

  const points = [takePoint(first)];
  while (follows(rest[0], first)) points.push(...rest.splice(0, 1).map(takePoint));
  return kindOf(first) === number ? (
    <ol start={first.layout?.firstNumber || 1} data-numbering={first.layout?.numbering || undefined}>
      {points}
    </ol>
  ) : (
    <ul>{points}</ul>
  );
}

function takeAll(rest: NoteParagraphJson[], depth: number): ComponentChild[] {
  const blocks: ComponentChild[] = [];
  for (let first = rest.shift(); first; first = rest.shift()) {
    for (let n = first.layout?.blankLines ?? 0; n > 0; n--) blocks.push(<br />);

    if (kindOf(first) === row) blocks.push(takeTable(first, rest));
    else if (kindOf(first) !== "PARAGRAPH_KIND_UNSPECIFIED") blocks.push(takeList(first, rest));
    else blocks.push(<p style={{ marginInlineStart: `${1.5 * (depthOf(first) - depth)}em` }}>{wordsOf(first)}</p>);
  }
  return blocks;
}

// shownNotes sets paragraphs as their readers get them, without those that are left out.
export const shownNotes = (paragraphs: NoteParagraphJson[]): ComponentChild[] =>
  takeAll(
    paragraphs.filter((p) => !isWithheld(p)),
    0,
  );

export function NotesSwitch({ state: [isShown, show] }: { state: ReturnType<typeof useOpened> }) {
  return (
    <Button look="plain" onClick={() => show(!isShown)}>
      {t(isShown ? "web/notes-wall-hide" : "web/notes-wall-show")}
    </Button>
  );
}

export function WallNotes({ here: { workspace, session, view } }: { here: Here }) {
  const { data } = useLive("SessionService/GetNotes", { workspace, session }, workspace, `notes:${session}`);
  const paragraphs = (data?.paragraphs ?? []).filter((p) => p.item === view.currentItem);

  return (
    <div class="wall-notes">
      <div>{shownNotes(paragraphs)}</div>
    </div>
  );
}
