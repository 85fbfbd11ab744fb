// Keeps drafts of the text fields on the server's pages, until Tavolo has confirmed them. services/gateway/site/forms/drafts.go marks the
// fields.
import { type Author, openStore, readDraft, unlessSlow, writeDraft } from "./offline/drafts";

type Field = HTMLInputElement | HTMLTextAreaElement;
type Control = HTMLInputElement | HTMLSelectElement;

interface Draft {
  text: string;
  // What the writer changed in the form's other controls, such as the item that the text is about.
  choices?: Record<string, string | boolean>;
  // Version 1 kept only this choice.
  subject?: string;
  // The id under which the form was sent. With the same id, sending it again records it once.
  command?: string | undefined;
}

const author = (): Author => ({ account: document.body.dataset.account, shared: "shared" in document.body.dataset });
const key = (field: Field): string => `page:${field.dataset.draft}`;
const discard = (field: Field): void => writeDraft(author(), key(field), undefined);

const fieldsIn = (part: ParentNode): Field[] => [...part.querySelectorAll<Field>("[data-draft]")];
const commandOf = (form: Element) => form.querySelector<HTMLInputElement>("[name=command]");
const sentForms = new WeakSet<Element>();

const isTick = (control: Control): control is HTMLInputElement & { type: "radio" | "checkbox" } =>
  ["radio", "checkbox"].includes(control.type);

// controlsOf returns the controls that have no draft of their own, under names that are the same at the next visit.
function controlsOf(form: Element): [string, Control][] {
  const visible = ":is(select, input)[name]:not([data-draft], [type=hidden], [type=file], [type=password])";
  const controls = [...form.querySelectorAll<Control>(visible)];
  return controls.map((control) => {
    const position = controls.filter(({ name }) => name === control.name).indexOf(control);
    return [`${control.name} ${isTick(control) ? control.value : position}`, control];
  });
}

const stateOf = (control: Control): string | boolean => (isTick(control) ? control.checked : control.value);

function defaultOf(control: Control): string | boolean | undefined {
  if (isTick(control)) return control.defaultChecked;
  if (control instanceof HTMLInputElement) return control.defaultValue;
  return ([...control.options].find((option) => option.defaultSelected) ?? control.options[0])?.value;
}

// After a refusal, a page has the writer's input as its defaults.
const isEdited = (field: Field): boolean => field.value !== field.defaultValue || "unsaved" in field.dataset;

function save(form: Element): void {
  const wasRefused = form.querySelector("[data-unsaved]") !== null;
  const changed = controlsOf(form).filter(([, control]) => wasRefused || stateOf(control) !== defaultOf(control));
  const choices = Object.fromEntries(changed.map(([name, control]) => [name, stateOf(control)]));
  const command = sentForms.has(form) ? commandOf(form)?.value : undefined;

  for (const field of fieldsIn(form)) {
    const draft: Draft = { text: field.value, choices, command };
    writeDraft(author(), key(field), field.value && isEdited(field) ? draft : undefined);
  }
}

function restoreChoices(form: Element, { subject, choices = subject ? { "who 0": subject } : {} }: Draft): void {
  for (const [name, control] of controlsOf(form)) {
    const state = choices[name];
    const isOffered = control instanceof HTMLInputElement || [...control.options].some(({ value }) => value === state);
    if (typeof state === "boolean" && isTick(control)) control.checked = state;
    else if (typeof state === "string" && isOffered) control.value = state;
  }
}

function restore(form: Element, field: Field): void {
  const draft = readDraft<Draft>(author(), key(field));
  if (!draft || draft.text === field.defaultValue) return;

  field.value = draft.text;
  restoreChoices(form, draft);
  const command = commandOf(form);
  if (command && draft.command) {
    command.value = draft.command;
    sentForms.add(form);
  }
  for (let fold = field.closest("details"); fold; fold = fold.parentElement?.closest("details") ?? null) {
    fold.open = true;
  }
  offerToDiscard(field);
}

function offerToDiscard(field: Field): void {
  const { restored, discard: label = "" } = document.body.dataset;
  const note = Object.assign(document.createElement("div"), {
    className: "notice",
    id: `draft-${field.dataset.draft}`,
  });
  const hints = field.getAttribute("aria-describedby") ?? "";
  const button = Object.assign(document.createElement("button"), { type: "button", className: "act" });
  button.textContent = label;
  button.addEventListener("click", () => {
    discard(field);
    field.value = field.defaultValue;
    field.setAttribute("aria-describedby", hints);
    note.remove();
    field.focus();
  });
  note.append(Object.assign(document.createElement("p"), { textContent: restored }), button);
  field.before(note);
  field.setAttribute("aria-describedby", `${hints} ${note.id}`.trim());
}

// keepDrafts restores the drafts of the page that is shown, and saves each change.
export function keepDrafts(): void {
  for (const form of document.querySelectorAll("main form")) {
    if (fieldsIn(form).length === 0) continue;

    // Words that were typed while the store opened are newer than the draft.
    void openStore().then(() => {
      const hasNewer = fieldsIn(form).some(isEdited);
      for (const field of fieldsIn(form)) if (!isEdited(field)) restore(form, field);
      if (hasNewer) save(form);
      form.addEventListener("input", () => save(form));
    });
  }
}

// sendingDrafts notes that a form is being sent, and returns the two ways in which its drafts end.
export function sendingDrafts(form: Element) {
  const fields = fieldsIn(form);
  const opened = fields.length > 0 ? openStore() : Promise.resolve();
  sentForms.add(form);
  void opened.then(() => save(form));

  const discardWhere = (isDone: (field: Field) => boolean) =>
    unlessSlow(opened.then(() => fields.filter(isDone).forEach(discard)));
  return {
    discard: () => discardWhere(() => true),
    // A page that has a refused text again keeps it as its own draft.
    handOver: (page: Document) => discardWhere((sent) => fieldsIn(page).some(({ value }) => value === sent.value)),
  };
}
