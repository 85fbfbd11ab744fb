// The document beside the form. Each line links to the fields that were filled from it; unused lines are listed
// first. Two taps make any sentence a decision, an item or a list of people.
import { useRef, useState } from "preact/hooks";
import { Refusal } from "../api";
import { announce } from "../parts/announce";
import { Button, Notice, Refused, useSending } from "../parts/form";
import { Section } from "../parts/screen";
import { own } from "../typed";
import { type Key, t } from "../words";
import { ToLine, toPlace } from "./guess";
import type { Meeting } from "./meeting";
import { type Sentence, type Use, labelled, sentencesOf, withSentence } from "./sentence";

const uses: [Use, Key][] = [
  ["decision", "web/past-decide"],
  ["item", "web/past-point-first"],
  ["present", "web/past-use-present"],
  ["absent", "web/past-use-absent"],
];

// A sentence is a button that looks like text. The style is here because every screen loads the style sheet.
const asText = { background: "none", border: 0, color: "inherit", minHeight: 44, textAlign: "left", width: "100%" };

function Choosable({ words, take }: { words: string; take: (use: Use) => Promise<void> }) {
  const [open, setOpen] = useState(false),
    sending = useSending();
  const choose = (use: Use) => void sending.send(() => take(use).then(() => setOpen(false)));
  return (
    <>
      <button type="button" style={asText} aria-expanded={open} onClick={() => setOpen(!open)}>
        {words}
      </button>
      {open && (
        <p class="chips">
          {uses.map(([use, says]) => (
            <Button key={use} look="small" busy={sending.busy} onClick={() => choose(use)}>
              {t(says)}
            </Button>
          ))}
        </p>
      )}
      <Refused sending={sending} />
    </>
  );
}

// fieldsOf returns the ids and labels of the fields that were filled from each line.
function fieldsOf(m: Meeting): Map<number, [id: string, label: string][]> {
  const fields = new Map<number, [string, string][]>();
  const put = (line: number | undefined, id: string, label: string) => {
    if (line) fields.set(line, [...(fields.get(line) ?? []), [id, label]]);
  };
  put(m.sources.day, "past-day", t("web/past-day"));
  put(m.sources.title, "past-title", t("web/past-title"));
  put(m.sources.place, "past-place", t("web/past-place"));
  put(m.sources.from, "past-from", t("web/past-from"));
  put(m.sources.until, "past-until", t("web/past-until"));
  for (const line of new Set(m.people.map((p) => p.line))) put(line, "past-who", t("web/past-who"));
  m.points.forEach((p, n) => {
    put(p.line, `past-title-${p.id}`, t("web/past-point", { n: n + 1 }));
    p.decisions.forEach((d, i) => {
      if (d.source) put(d.source, `past-words-${p.id}-${i}`, `${t("web/past-decided")}, ${n + 1}`);
    });
  });
  return fields;
}

export function Paper({
  m,
  seen,
  parse,
  put,
}: {
  m: Meeting;
  seen: () => void;
  // Has the server read a text.
  parse: (text: string) => Promise<Meeting>;
  put: (now: Meeting) => void;
}) {
  const fields = fieldsOf(m),
    latest = useRef(m); // the person can go on typing while the server reads
  latest.current = m;
  const take = (sentence: Sentence) => async (use: Use) => {
    const parsed = use === "item" ? m : await parse(labelled(sentence, use)),
      now = withSentence(latest.current, sentence, use, parsed);
    if (now === latest.current) throw new Refusal({ key: "web/past-no-names" });
    put(now);
    announce({ key: "web/past-found" });
  };
  return (
    <div class="paper">
      <Section id="past-paper" title={t("web/past-paper")}>
        {m.text.includes("\ufffd") && <Notice>{t("web/past-text-missing")}</Notice>}
        {m.unused.length > 0 && (
          <div class={m.lines.unused === undefined ? "" : "notice care"}>
            <p id="past-unused" tabIndex={-1}>
              {t("web/past-unused")}
            </p>
            <ul class="lines">
              {m.unused.map((u, i) => (
                <li key={i}>
                  <q>{own(u.words)}</q> <ToLine line={u.line} />
                </li>
              ))}
            </ul>
            {m.lines.unused !== undefined && (
              <Button look="plain" onClick={seen}>
                {t("web/past-unused-seen")}
              </Button>
            )}
          </div>
        )}
        <p class="hint">{t("web/past-choose")}</p>
        <ol class="lines">
          {m.text.split("\n").map((l, i) =>
            l.trim() ? (
              <li key={i} id={`past-line-${i + 1}`} value={i + 1} tabIndex={-1}>
                {sentencesOf(l).map((words, k) => (
                  <Choosable key={k} words={words} take={take({ line: i + 1, words })} />
                ))}
                {(fields.get(i + 1) ?? []).map(([id, label]) => (
                  <Button key={id} look="small" onClick={() => toPlace(id)}>
                    {label}
                  </Button>
                ))}
              </li>
            ) : null,
          )}
        </ol>
      </Section>
    </div>
  );
}
