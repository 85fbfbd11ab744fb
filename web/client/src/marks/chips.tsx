// The names in a plain field, as a line of buttons below it. One tap corrects a mark, or marks the selected words.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { MarkedTextJson } from "../gen/tavolo/api/v1/notes_pb";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { fieldKey, keep, kept } from "../parts/kept";
import { called } from "../parts/people";
import { OutsidersRead } from "../sheets/outsiders";
import { own } from "../typed";
import { t } from "../words";
import { type Range, afterEdit, inPlainField, isMarked, trimmed, wholeWords, withRanges, withRuns } from "./edits";
import { type FieldText, markedAs, onScreen, passedOn } from "./fields";
import { NameMenu } from "./namemenu";
import { type NameFinder, markNames } from "../record/recognise";
import { type Run, gap, plainOf } from "../record/runs";
import { withSurnames } from "./surnames";
import "./chips.css";

interface Props extends FieldText {
  findNames: NameFinder;
  groupIsPublic: boolean;
  members: ParticipantViewJson[];
  // The recorded texts that the field may begin with. The first that has its words gives it its marks.
  stored: MarkedTextJson[];
  // passesOn reports whether a later step still needs the marks when the field leaves the screen.
  passesOn?: () => boolean;
}

const maxNameWords = 4;

function useMarks({ field, text, findNames, stored, passesOn, corrected }: Props) {
  const [first] = useState(() => {
    const draftKey = `${fieldKey(field)}:marks`;
    return { text, passed: markedAs(text.trim()), draftKey, draft: kept<Run[]>(draftKey) };
  });
  const [corrections, setCorrections] = useState(0);

  // The recorded and the chosen marks. Recognised names are not among them, because they come and go with each key.
  const fixed = useRef<Run[]>(undefined);
  // After a reload, the field restores its words a moment later.
  const isRestored = useRef(false);
  if (first.draft && !isRestored.current && corrections === 0 && plainOf(first.draft) === text) {
    [fixed.current, isRestored.current] = [first.draft, true];
  }
  const start =
    fixed.current ?? first.passed?.runs ?? stored.find(({ runs = [] }) => plainOf(runs) === first.text)?.runs;
  fixed.current = start && afterEdit(inPlainField(start), text, findNames);
  const base = fixed.current ?? [{ text }];
  const runs = withSurnames(markNames(base, findNames));

  const isCorrected = corrections > 0 || isRestored.current || !!first.passed?.isCorrected;
  useLayoutEffect(() => void onScreen.set(field, { text: text.trim(), runs: trimmed(runs), isCorrected }));
  useLayoutEffect(
    () => () => {
      const marked = onScreen.get(field);
      if (marked && passesOn?.()) passedOn.unshift(marked);
      onScreen.delete(field);
      keep(first.draftKey, undefined);
    },
    [field],
  );

  // The marks last as long as the draft of their words, which for a single line is only the tab's.
  useLayoutEffect(() => {
    if (isCorrected) keep(first.draftKey, base, document.getElementById(field) instanceof HTMLInputElement);
  }, [text, corrections]);
  useEffect(() => {
    if (corrections > 0) corrected?.();
  }, [corrections]);

  const mark = (range: Range, marked: Run[]) => {
    fixed.current = withRuns(base, range, marked);
    setCorrections(corrections + 1);
  };
  return { runs, mark };
}

// useSelection returns the selected words of a field if they can be a name. They stay selected when it loses the focus.
function useSelection(field: string, text: string): Range | undefined {
  const [selected, select] = useState<string>("");
  useEffect(() => {
    const stop = new AbortController();
    const read = () => {
      const input = document.getElementById(field) as HTMLInputElement | null;
      const { selectionStart: from = 0, selectionEnd: to = 0 } = input ?? {};
      select(from === to ? "" : `${from} ${to}`);
    };
    for (const event of ["selectionchange", "select", "input"]) {
      document.addEventListener(event, read, { capture: true, signal: stop.signal });
    }
    return () => stop.abort();
  }, [field]);

  const [from = 0, to = 0] = selected.split(" ").map(Number);
  const range = wholeWords(text, [from, to]);
  const words = text.slice(...range);
  const count = words.split(/\s+/).length;

  // The tab key selects the whole of a field.
  const isWhole = count > 1 && to - from >= text.length;
  return words && !words.includes(gap) && count <= maxNameWords && !isWhole ? range : undefined;
}

export function NameChips(props: Props) {
  const { field, text, members, findNames, isPublished, groupIsPublic } = props;
  const { runs, mark } = useMarks(props);
  const selected = useSelection(field, text);
  const [open, setOpen] = useState<number>();

  const marks = withRanges(runs).filter(({ run }) => isMarked(run));
  const isNew = selected && !marks.some(({ range }) => range.join() === selected.join());
  const chips = [...marks, ...(isNew ? [{ run: undefined, range: selected }] : [])].map(({ run, range }) => ({
    run,
    range,
    // The button of a selection becomes that of its mark, and so keeps the focus.
    id: `${field}-name-${range.join("-")}`,
    words: text.slice(...range),
  }));
  const asked = open === undefined ? undefined : chips[open];

  const close = () => {
    setOpen(undefined);
    document.getElementById(asked?.id ?? "")?.focus();
  };

  return (
    <>
      {chips.length > 0 && (
        <fieldset class="name-chips" aria-label={t("web/name-chips")}>
          <span aria-hidden="true">{t("web/name-chips")}:</span>
          {chips.map(({ id, run, words }, i) => (
            <button
              key={id}
              id={id}
              type="button"
              class={(run?.name?.participants?.length ?? 0) > 1 ? "is-unsure" : undefined}
              aria-haspopup="menu"
              aria-expanded={i === open}
              onClick={() => setOpen(i)}
            >
              {describe(words, run, members)}
            </button>
          ))}
        </fieldset>
      )}
      {asked && (
        <NameMenu
          words={asked.words}
          mark={asked.run}
          members={members}
          near={() => document.getElementById(asked.id)?.getBoundingClientRect() ?? new DOMRect()}
          choose={(chosen) => {
            mark(asked.range, [{ text: asked.words, ...chosen }]);
            close();
          }}
          shorten={(shorter) => {
            mark(asked.range, shorter);
            setOpen(undefined);
            document.getElementById(field)?.focus();
          }}
          close={close}
          leave={() => setOpen(undefined)}
        />
      )}
      {isPublished && <OutsidersRead runs={trimmed(runs)} findNames={findNames} groupIsPublic={groupIsPublic} />}
    </>
  );
}

function describe(words: string, run: Run | undefined, members: ParticipantViewJson[]): string {
  if (!run) return t("web/name-mark", { words });
  if (!run.name) return t("web/name-is-none", { words });

  const { participants = [] } = run.name;
  if (participants.length === 0) return t("web/name-is-other", { words });
  if (participants.length > 1) return t("web/name-who", { words });

  const member = members.find(({ participant }) => participant === participants[0]);
  return !member?.name || called(member) === own(words)
    ? t("web/name-quoted", { words })
    : t("web/name-is", { words, who: called(member) });
}
