// The menu in which a writer says whose name some words are, or that they are none.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { TextRunJson } from "../gen/tavolo/command/v1/text_pb";
import { called } from "../parts/people";
import { t } from "../words";
import "./namemenu.css";

export type Mark = Pick<TextRunJson, "name" | "notAName">;

interface Props {
  words: string;
  // The mark that the words have now. Absent: the writer has selected them.
  mark?: Mark | undefined;
  members: ParticipantViewJson[];
  // near returns the place of the words in the window.
  near: () => { left: number; top: number; bottom: number };
  // After choose, shorten and close, the caller removes the menu and takes the focus back.
  choose: (mark: Mark) => void;
  // Gets the same words, of which fewer are the name.
  shorten: (runs: TextRunJson[]) => void;
  close: () => void;
  // Replaces close after a tap elsewhere, which has moved the focus already.
  leave?: () => void;
}

const margin = 8; // pixels

const wordsOf = (text = ""): string[] =>
  text
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .match(/[\p{L}\p{N}]+/gu) ?? [];

const isCalled = ({ name }: ParticipantViewJson, words: string): boolean =>
  wordsOf(words).every((word) => wordsOf(name).includes(word));

const isFullName = ({ name }: ParticipantViewJson, words: string): boolean =>
  wordsOf(name).length > 1 && wordsOf(name).sort().join() === wordsOf(words).sort().join();

// shorterNames returns the ways to end a mark sooner: at the member's listed name, or one word earlier. The other words
// are dismissed, so that they are not proposed again.
function shorterNames(
  words: string,
  mark: Mark | undefined,
  owners: ParticipantViewJson[],
): Map<string, TextRunJson[]> {
  const parts = words.split(" ");
  const isListed = (text: string) => owners.some((owner) => isCalled(owner, text));
  const [first, end] = [Math.max(0, parts.findIndex(isListed)), parts.findLastIndex(isListed) + 1 || 1];
  const shorter = new Map<string, TextRunJson[]>();

  for (const [from, to] of mark?.name?.nickname
    ? [
        [first, end],
        [0, Math.max(end, parts.length - 1)],
      ]
    : []) {
    const [before, text = "", after] = [parts.slice(0, from), parts.slice(from, to), parts.slice(to)].map((some) =>
      some.join(" "),
    );
    shorter.set(text, [
      ...(before ? [{ text: before, notAName: true }, { text: " " }] : []),
      { text, name: { ...mark?.name, nickname: !isListed(text) } },
      ...(after ? [{ text: " " }, { text: after, notAName: true }] : []),
    ]);
  }
  shorter.delete(words);
  return shorter;
}

export function NameMenu({ words, mark, members, near, choose, shorten, close, leave = close }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const [step, setStep] = useState<"candidates" | "members" | "confirm">("candidates");
  const toConfirm = useRef<Mark>({});
  const entries = () => [...(box.current?.querySelectorAll("button") ?? [])];

  useLayoutEffect(() => {
    const menu = box.current;
    if (!menu) return;

    const stop = new AbortController();
    const place = () => placeNear(menu, near());
    addEventListener("scroll", place, { capture: true, signal: stop.signal });
    addEventListener("resize", place, stop);
    addEventListener("pointerdown", (event) => menu.contains(event.target as Node) || leave(), stop);
    place();
    entries()[0]?.focus({ preventScroll: true });
    return () => stop.abort();
  }, [step, words]);

  const onKeyDown = (event: KeyboardEvent) => {
    const all = entries();
    const at = all.indexOf(event.target as HTMLButtonElement);
    const next = { ArrowDown: at + 1, ArrowRight: at + 1, ArrowUp: at - 1, ArrowLeft: at - 1, Home: 0, End: -1 }[
      event.key
    ];
    if (next !== undefined) all.at(next % all.length)?.focus();
    else if (event.key === "Escape" || event.key === "Tab") close();
    else return;

    // Escape must not close the sheet around the menu.
    event.preventDefault();
    event.stopPropagation();
  };

  const chosen = mark?.name?.participants ?? [];
  const named = members.filter((member) => member.name).sort((a, b) => called(a).localeCompare(called(b)));
  const owners = named.filter(({ participant = "" }) => chosen.includes(participant));
  const shorter = shorterNames(words, mark, owners);
  const [shortest = words] = shorter.keys();
  const namesakes = named.filter((member) => isCalled(member, shortest));
  const candidates = named.filter((member) => namesakes.includes(member) || owners.includes(member));
  const offered = step === "candidates" && namesakes.length > 0 ? candidates : named;
  // Both "another person" and "not a name" end a member's wishes for these words.
  const dismiss = (verdict: Mark) => () => {
    const isDismissed = mark && chosen.length === 0;
    if (isDismissed || !named.some((member) => isFullName(member, shortest))) return choose(verdict);
    toConfirm.current = verdict;
    setStep("confirm");
  };
  const question = t(step === "confirm" ? "web/name-is-members" : "web/name-who", { words });

  return (
    <div class="name-menu" ref={box} role="menu" aria-label={question} tabIndex={-1} onKeyDown={onKeyDown}>
      <p aria-hidden="true">{question}</p>
      {step === "confirm" ? (
        <>
          <Entry key="keep" label={t("web/name-keep")} press={close} />
          <Entry key="dismiss" label={t("web/name-none-sure")} press={() => choose(toConfirm.current)} />
        </>
      ) : (
        <>
          <div class={offered.length > 4 ? "name-grid" : undefined}>
            {offered.map((member) => {
              const { participant = "" } = member;
              const name = { participants: [participant], ...(!isCalled(member, words) && { nickname: true }) };
              const on = chosen.length === 1 && chosen[0] === participant;
              return <Entry key={participant} label={called(member)} on={on} press={() => choose({ name })} />;
            })}
          </div>
          {offered.length < named.length && <Entry label={t("web/name-more")} press={() => setStep("members")} />}
          <Entry label={t("web/name-other")} on={!!mark?.name && chosen.length === 0} press={dismiss({ name: {} })} />
          {(mark?.name || mark?.notAName) && (
            <>
              <hr />
              {[...shorter].map(([words, runs]) => (
                <Entry key={words} label={t("web/name-only", { words })} press={() => shorten(runs)} />
              ))}
              <Entry label={t("web/name-none")} on={!!mark.notAName} press={dismiss({ notAName: true })} />
            </>
          )}
        </>
      )}
    </div>
  );
}

function Entry({ label, on, press }: { label: string; on?: boolean; press: () => void }) {
  return (
    <button type="button" role="menuitem" tabIndex={-1} aria-current={on || undefined} onClick={press}>
      {label}
    </button>
  );
}

// placeNear puts the menu below the words, or above them if there is more room.
function placeNear(menu: HTMLElement, { left, top, bottom }: ReturnType<Props["near"]>): void {
  const { clientWidth, clientHeight } = document.documentElement;
  const { offsetWidth, offsetHeight } = menu;
  const isBelow = bottom + offsetHeight + margin <= clientHeight || clientHeight - bottom > top;
  const within = (wanted: number, most: number) => `${Math.max(margin, Math.min(wanted, most - margin))}px`;

  menu.style.left = within(left - margin, clientWidth - offsetWidth);
  menu.style.top = within(isBelow ? bottom + 4 : top - 4 - offsetHeight, clientHeight - offsetHeight);
}
