// What forms are made of. A Form holds what is wrong with its fields and what the gateway said; its fields find their own problem by their id. What was
// typed stays where it is whatever happens: a form is emptied by the screen, after it was sent. On a slow line that is a while: in a form that closes then, or
// shows what came of it, the text waits too, so that nothing is typed to be lost; a form that goes on keeps what was typed since (`since`).
//
//	<Form check={() => name ? {} : { name: … }} send={() => tell(…)} action={t("web/save")}>
//	  <Field id="name" label={t("web/name")} value={name} set={setName} />
//	</Form>
import { type ComponentChildren, createContext } from "preact";
import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { Refusal } from "../api";
import { over } from "../typed";
import { type Key, type Message, say, t } from "../words";
import { fieldKey, keep, kept, useKept } from "./kept";
import { isOutage, whenReachable } from "./reachable";
import { useSettling } from "./settle";
import { type Passkeys, supplied } from "./supplied";
import { sentence, speakAloud } from "./voice";

// Problems are by the id of the field.
export type Problems = Record<string, Message>;
const Wrong = createContext<Problems>({}), Waits = createContext(false), DraftKeys = createContext<Set<string> | undefined>(undefined);

// since gives what was typed in a field after what it held was sent: what comes after it, or all of it when it was changed elsewhere.
export const since = (sent: string, now: string): string => now.startsWith(sent.trim()) ? now.slice(sent.trim().length).trimStart() : now;

// Counts the sends that failed. A form's send can show its failure itself and resolve, and the drafts must stay then too.
let failures = 0;

// Sending is one thing that is sent at a time, and what came back when it was refused.
export interface Sending {
  busy: boolean;
  refused?: Refusal;
  // send tells whether it arrived. While it is under way another press of the button does nothing.
  send: (put: () => Promise<unknown>) => Promise<boolean>;
  // again sends what was refused once more.
  again?: () => Promise<unknown>;
  dismiss: () => void;
}

// useSending forgets a failure of the connection when that is back. With holdsInput it stays, because it then also says that the input is unsent.
export function useSending({ holdsInput = false } = {}): Sending {
  const [state, set] = useState<Omit<Sending, "send" | "dismiss">>({ busy: false });
  const under = useRef(false), isGone = useRef(false), refusal = useRef(state.refused);
  const dismiss = () => set(({ busy }) => ({ busy }));
  refusal.current = state.refused;
  useEffect(() => isOutage(state.refused) && !holdsInput ? whenReachable(dismiss) : undefined, [state.refused]);
  useEffect(() => () => {
    isGone.current = true;
    refusal.current?.keep?.();
  }, []);

  const send = async (put: () => Promise<unknown>) => {
    if (under.current) return false;
    under.current = true;
    set({ busy: true });
    try {
      await put();
      set({ busy: false });
      return true;
    } catch (cause) {
      if (isGone.current && cause instanceof Refusal) cause.keep?.();
      failures++;
      set({ busy: false, refused: cause instanceof Refusal ? cause : new Refusal({ key: "web/error-other", with: { code: String(cause) } }), again: () => send(put) });
      return false;
    } finally {
      under.current = false;
    }
  };
  return { ...state, send, dismiss };
}

interface FormProps {
  // Stands next to the button that sends.
  beside?: ComponentChildren;
  // What is wrong with what was typed; nothing: it is sent.
  check?: () => Problems;
  send: () => Promise<unknown>;
  // The words on the button that sends.
  action: string;
  // A second button that gives up.
  cancel?: (() => void) | undefined;
  // The words on it, where giving up is an answer.
  instead?: string;
  // One can type on while it is sent: the screen keeps what was typed since.
  goesOn?: boolean;
  // What the form is called, where several are on a screen.
  label?: string | undefined;
  children?: ComponentChildren;
}

export function Form({ check = () => ({}), send, action, cancel, instead, goesOn = false, label, beside, children }: FormProps) {
  const [problems, setProblems] = useState<Problems>({});
  const sending = useSending({ holdsInput: true }), summary = useRef<HTMLDivElement>(null);
  const wrong = Object.entries(problems), draftKeys = useRef(new Set<string>()).current;
  const sendAndDiscard = async () => {
    const sent = [...draftKeys].map((key) => [key, kept(key)] as const);
    const failuresBefore = failures;
    await send();
    if (failures > failuresBefore) return;
    for (const [key, text] of sent) if (kept(key) === text) keep(key, undefined);
  };
  const giveUp = () => {
    for (const key of draftKeys) keep(key, undefined);
    cancel?.();
  };
  useEffect(() => {
    if (wrong.length === 0) return undefined;
    summary.current?.focus(); // a screen reader says only the summary's name
    return speakAloud(wrong.map(([, m]) => sentence(say(m))).join(" "));
  }, [problems]);
  const submit = (event: Event) => {
    event.preventDefault();
    const found = check();
    setProblems({ ...found });
    if (Object.keys(found).length === 0) void sending.send(sendAndDiscard);
  };
  return (
    <Wrong.Provider value={problems}>
      <form noValidate class="form" aria-label={label} onSubmit={submit}>
        {wrong.length > 0 && (
          <div ref={summary} class="problem" role="group" tabIndex={-1} aria-label={t("web/form-wrong")}>
            <p>{t("web/form-wrong")}</p>
            <ul>{wrong.map(([id, m]) => <li key={id}><a href={`#${id}`} onClick={(e) => { e.preventDefault(); focusOn(id); }}>{say(m)}</a></li>)}</ul>
          </div>
        )}
        <Waits.Provider value={sending.busy && !goesOn}><DraftKeys.Provider value={draftKeys}>{children}</DraftKeys.Provider></Waits.Provider>
        <Refused sending={sending} />
        <p class="buttons">
          <Button submit busy={sending.busy}>{action}</Button>
          {beside}
          {cancel && <Button look="plain" onClick={giveUp}>{instead ?? t("web/form-cancel")}</Button>}
        </p>
      </form>
    </Wrong.Provider>
  );
}

// useProblem holds what is wrong in a form that is no Form, and speaks it at each attempt.
export function useProblem(): [Message | undefined, (key: Key | false | undefined) => void] {
  const [problem, set] = useState<Message>();
  useEffect(() => problem && speakAloud(say(problem)), [problem]);
  return [problem, (key) => set(key ? { key } : undefined)];
}

// keepLong keeps every form of the page from being sent while a text in it is too long, and goes there: the field says by how much.
export function keepLong(event: Event): void {
  const long = (event.target as HTMLFormElement).querySelector<HTMLElement>("[data-over]");
  if (!long) return;
  event.preventDefault();
  event.stopPropagation();
  const message = document.getElementById(`${long.id}-wrong`)?.textContent;
  if (message && long === document.activeElement) speakAloud(message); // otherwise the focus reads it
  long.focus();
}

// focusOn brings somebody to a field: a control, or the first choice of several.
export function focusOn(id: string): void {
  const e = document.getElementById(id);
  (e?.matches("fieldset") ? e.querySelector<HTMLElement>("input") ?? e : e)?.focus();
}

// Refused says why something that was sent was not accepted, and is heard at once.
export function Refused({ sending }: { sending: Sending }) {
  const { refused, again } = sending, [passkeys, set] = useState<Passkeys>(), lacks = refused?.code.split("passkey-")[1];
  useEffect(() => { if (lacks) void supplied.passkeys?.().then(set); }, [lacks]);
  return (
    <>
      {refused && <div role="alert"><p class="notice bad">{say(refused.says)}</p></div>}
      {lacks && passkeys?.Confirm({ lacks, again: again! })}
    </>
  );
}

// described gives a control what it must say of itself: the ids of hint and error, and whether it is wrong.
function described(id: string, hint: ComponentChildren, problem: Message | undefined) {
  const by = [problem && `${id}-wrong`, hint && `${id}-hint`].filter(Boolean).join(" ");
  return { "aria-describedby": by || undefined, "aria-invalid": problem ? true : undefined };
}

function Around({ id, hint, problem }: { id: string; hint: ComponentChildren; problem: Message | undefined }) {
  return (
    <>
      {hint && <p class="hint" id={`${id}-hint`}>{hint}</p>}
      {problem && <p class="wrong" id={`${id}-wrong`}>{say(problem)}</p>}
    </>
  );
}

interface FieldProps {
  id: string;
  label: string;
  value: string;
  set: (value: string) => void;
  hint?: ComponentChildren;
  type?: "text" | "number" | "date" | "time" | "url" | "email";
  // Lines of a longer text; without it there is one.
  lines?: number;
  // The text is kept as a draft under the page's address and the id, which must therefore be stable. False is for a secret, and for a text that its screen keeps.
  draft?: boolean;
  // Characters that there is room for. More of them stay where they are and are told, and the form is not sent (keepLong).
  max?: number;
  // What is wrong with it, in a form of another kind.
  wrong?: Message | undefined;
  // It is being sent, in a form of another kind.
  locked?: boolean;
  class?: string;
  autoComplete?: string;
}

// Field is a text, a number, a day or a time, with its label, a hint and what is wrong with it.
export function Field({ id, label, value, set, hint, wrong, locked = false, type = "text", lines, draft = true, max, class: look = "", autoComplete = "off" }: FieldProps) {
  const long = max ? over(value, max) : 0, found = useContext(Wrong)[id] ?? wrong;
  const problem: Message | undefined = long ? { key: "web/too-long", with: { n: long, most: max ?? 0 } } : found;
  const key = draft && !/^(P\d|past-)/.test(id) ? fieldKey(id) : undefined, save = useKept(key, !!lines, value, set), typed = (now: string) => { save(now); set(now); };
  const draftKeys = useContext(DraftKeys);
  if (key) draftKeys?.add(key);
  const own = { id, value, "data-over": long || undefined, readOnly: useContext(Waits) || locked, class: "form-control", onInput: (e: InputEvent) => typed((e.target as HTMLInputElement).value), ...described(id, hint, problem) };
  return (
    <div class={`ask ${look} ${problem ? "is-wrong" : ""}`}>
      <label for={id}>{label}</label>
      <Around id={id} hint={hint} problem={problem} />
      {lines ? <textarea rows={lines} {...own} /> : <input type={type as "text"} min={type === "number" ? 0 : undefined} inputMode={type === "number" ? "numeric" : type === "url" || type === "email" ? type : "text"} autoComplete={autoComplete} {...own} />}
    </div>
  );
}

export interface Option {
  value: string;
  label: string;
  hint?: ComponentChildren;
}

interface ChoiceProps {
  id: string;
  label: string;
  options: Option[];
  // The value that is chosen. Undefined: none yet.
  value: string | undefined;
  set: (value: string) => void;
  hint?: ComponentChildren;
}

// Choice is one of several, all of them to be seen; none is chosen beforehand unless the screen says so.
export function Choice({ id, label, options, value, set, hint, above }: ChoiceProps & { above?: ComponentChildren }) {
  const problem = useContext(Wrong)[id];
  return (
    <fieldset id={id} class={`ask one-of ${problem ? "is-wrong" : ""}`} {...described(id, hint, problem)} aria-invalid={undefined}>
      <legend>{label}</legend>
      <Around id={id} hint={hint} problem={problem} />
      {above}
      {options.map((o) => (
        <div key={o.value} class="option">
          <input type="radio" id={`${id}-${o.value || "none"}`} name={id} value={o.value} checked={value === o.value} onChange={() => set(o.value)} aria-describedby={o.hint ? `${id}-${o.value || "none"}-hint` : undefined} />
          <label for={`${id}-${o.value || "none"}`}>{o.label}</label>
          {o.hint && <p class="hint" id={`${id}-${o.value || "none"}-hint`}>{o.hint}</p>}
        </div>
      ))}
    </fieldset>
  );
}

// Select is one of many, where a list to read through would be too long.
export function Select({ id, label, options, value, set, hint }: ChoiceProps) {
  const problem = useContext(Wrong)[id];
  return (
    <div class={`ask ${problem ? "is-wrong" : ""}`}>
      <label for={id}>{label}</label>
      <Around id={id} hint={hint} problem={problem} />
      <select id={id} class="form-control" value={value ?? ""} onChange={(e) => set(e.currentTarget.value)} {...described(id, hint, problem)}>
        {options.map((o) => <option key={o.value} value={o.value}>{o.label}</option>)}
      </select>
    </div>
  );
}

// Check is a yes that can be left out.
export function Check({ id, label, value, set, hint }: { id: string; label: string; value: boolean; set: (value: boolean) => void; hint?: ComponentChildren }) {
  return (
    <div class="ask option">
      <input type="checkbox" id={id} checked={value} onChange={(e) => set(e.currentTarget.checked)} aria-describedby={hint ? `${id}-hint` : undefined} />
      <label for={id}>{label}</label>
      {hint && <p class="hint" id={`${id}-hint`}>{hint}</p>}
    </div>
  );
}

interface ButtonProps {
  children: ComponentChildren;
  onClick?: () => void;
  // main: what one is here for; plain: anything else; away: takes something away; small: one of many, beside what it is about.
  look?: "main" | "plain" | "away" | "small";
  submit?: boolean;
  busy?: boolean | undefined;
  disabled?: boolean | undefined;
  // The whole of what it does, where the words on it say that only to who sees what is around it.
  name?: string | undefined;
  id?: string;
  expanded?: boolean | undefined;
  pressed?: boolean | undefined;
  class?: string;
}

const looks = { main: "btn btn-primary", plain: "btn btn-outline-primary", away: "btn btn-outline-danger", small: "act" } as const;

// Button keeps the focus while it is busy: one that is disabled would lose it.
export function Button({ children, onClick, look = "main", submit, busy, disabled, name, id, expanded, pressed, class: more = "" }: ButtonProps) {
  const settling = useSettling(children), press = (event: MouseEvent) => {
    if (settling && event.detail > 0) event.preventDefault(); // a form is not sent either; a key, with detail 0, is pressed where the focus is
    else if (!busy && !disabled) onClick?.();
  };
  return (
    <button type={submit ? "submit" : "button"} id={id} class={`${looks[look]} ${more}${settling ? " settling" : ""}`} aria-label={name} aria-disabled={busy || disabled ? true : undefined} aria-busy={busy ? true : undefined}
      aria-expanded={expanded} aria-pressed={pressed} onClick={press}>
      {children}
    </button>
  );
}

// SendButton sends one thing, and says below itself why that was refused.
export function SendButton({ send, look = "plain", name, children }: Pick<ButtonProps, "look" | "name" | "children"> & { send: () => Promise<unknown> }) {
  const sending = useSending();
  return (
    <>
      <Button look={look} name={name} busy={sending.busy} onClick={() => void sending.send(send)}>{children}</Button>
      <Refused sending={sending} />
    </>
  );
}

// Notice sets something apart: to know, or to be careful about.
export function Notice({ look = "care", children }: { look?: "know" | "care"; children: ComponentChildren }) {
  return <div class={`notice ${look}`}>{children}</div>;
}
