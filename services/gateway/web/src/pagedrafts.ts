// Keeps drafts of the multi-line fields on the server's pages. site/forms/drafts.go marks the fields and loads this.
import { openStore, readDraft, writeDraft } from "./offline/drafts";

interface Draft {
  text: string;
  subject: string | undefined;
}

const settings = document.getElementById("drafts")?.dataset ?? {};
const author = { account: settings.account, shared: "shared" in settings };
const fields = [...document.querySelectorAll<HTMLTextAreaElement>("textarea[data-draft]")];

const key = (field: HTMLTextAreaElement): string => `page:${field.dataset.draft}`;
const discard = (field: HTMLTextAreaElement): void => writeDraft(author, key(field), undefined);

// The list in which the writer chose what the text is about, such as the item of an agenda.
const subjectOf = (field: HTMLTextAreaElement) =>
  field.closest("form")?.querySelector<HTMLSelectElement>("select[name=who]");

function save(field: HTMLTextAreaElement): void {
  const isSaved = field.value === field.defaultValue && !("unsaved" in field.dataset);
  if (isSaved || !field.value) discard(field);
  else {
    const draft: Draft = { text: field.value, subject: subjectOf(field)?.value };
    writeDraft(author, key(field), draft);
  }
}

function restore(field: HTMLTextAreaElement): void {
  const draft = readDraft<Draft>(author, key(field));
  if (!draft || draft.text === field.defaultValue) return;

  field.value = draft.text;
  for (const option of subjectOf(field)?.options ?? []) if (option.value === draft.subject) option.selected = true;
  for (let fold = field.closest("details"); fold; fold = fold.parentElement?.closest("details") ?? null) {
    fold.open = true;
  }

  const note = Object.assign(document.createElement("div"), {
    className: "notice",
    id: `draft-${field.dataset.draft}`,
  });
  const hints = field.getAttribute("aria-describedby") ?? "";
  const button = Object.assign(document.createElement("button"), { type: "button", className: "act" });
  button.textContent = settings.discard ?? "";
  button.addEventListener("click", () => {
    discard(field);
    field.value = field.defaultValue;
    field.setAttribute("aria-describedby", hints);
    note.remove();
    field.focus();
  });
  note.append(Object.assign(document.createElement("p"), { textContent: settings.restored }), button);
  field.before(note);
  field.setAttribute("aria-describedby", `${hints} ${note.id}`.trim());
}

for (const field of fields) {
  field.addEventListener("input", () => save(field));
  subjectOf(field)?.addEventListener("change", () => save(field));
}

// Words that were typed while the store opened are newer than the draft.
const submitted = new Set<HTMLTextAreaElement>();
void openStore().then(() => {
  for (const field of fields) {
    if (submitted.has(field)) discard(field);
    else if ("unsaved" in field.dataset || field.value !== field.defaultValue) save(field);
    else restore(field);
  }
});

// A page submits the fields of all its forms together, but only the form around the pressed button is saved. If the
// server refuses it, the next page has the text again, marked as unsaved.
addEventListener("submit", ({ submitter, target, defaultPrevented }) => {
  const form = submitter && !submitter.hidden ? submitter.closest("form") : target;
  for (const field of fields) {
    if (defaultPrevented || field.closest("form") !== form) continue;
    submitted.add(field);
    discard(field);
  }
});
