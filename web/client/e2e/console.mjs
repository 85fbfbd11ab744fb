// The notebook, as the browser tests use it.

const press = (where, name) => where.getByRole("button", { name, exact: typeof name === "string" }).click();

// fromMenu chooses an entry of the notebook's menu.
export async function fromMenu(page, name) {
  await page.locator("#console-menu").click();
  await press(page.locator(".console-menu > div"), name);
}

// activeItem is the item that the note-taker works on, which has the five outcomes as buttons.
export const activeItem = (page) => page.locator(".console-stage");

export const notesOf = (page, title) => page.getByRole("textbox", { name: `Appunti: ${title}`, exact: true });

// writeNotes types at the end of an item's notes. Each "\n" is the key Enter, which sends the paragraph before it.
export async function writeNotes(page, title, text) {
  await notesOf(page, title).focus();
  await page.keyboard.press("Control+End");
  for (const [n, line] of text.split("\n").entries()) {
    if (n > 0) await page.keyboard.press("Enter");
    if (line) await page.keyboard.insertText(line);
  }
}

// readNotes returns the text of an item's notes, with a line for each paragraph or row, and tabs between cells.
export const readNotes = (page, title) =>
  notesOf(page, title).evaluate((field) => {
    const textOf = (line) => (line.cells ? [...line.cells].map(textOf).join("\t") : line.textContent);
    return [...field.querySelectorAll("p, tr")].map(textOf).join("\n");
  });

// turnTo moves the meeting to an item.
export const turnTo = (page, title) => press(page, `Passa al punto: ${title}`);

// markPresent taps a name in the attendance.
export async function markPresent(page, name) {
  await page.locator(".attendance").waitFor();
  if (await page.locator(".attendance.is-folded .to-fold").isVisible()) await press(page, "Mostra i nomi");
  await page.locator(".attendance").getByRole("button", { name, exact: true, pressed: false }).click();
}

// agree records an agreement on the active item. A group without a usual last word has to choose the kind.
export async function agree(page, { wording, kind } = {}) {
  await press(activeItem(page), "Siamo d'accordo");
  if (wording) await page.getByLabel("Su che cosa?").fill(wording);
  if (kind) await page.getByRole("radio", { name: kind, exact: true }).check();
  await press(page, "Nessuno è contrario");
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

// beginVote opens the first step of a vote on the active item.
export async function beginVote(page) {
  await press(activeItem(page), "Metti ai voti");
  await page.locator("#decide-question").waitFor();
}

// finishVote goes through both steps and opens the vote. Each choice is the label of an option.
export async function finishVote(page, { question, rule, secret, kind = "Lo decidiamo noi" } = {}) {
  const choose = (name) => page.getByRole("radio", { name, exact: true }).check();
  if (question) await page.locator("#decide-question").fill(question);
  if (rule) await choose(rule);
  await press(page, "Avanti");

  if (secret) for (const name of ["Segreto", secret]) await choose(name);
  await choose(kind);
  await press(page, "Apri la votazione");
  await page.locator(".vote-sheet").waitFor({ state: "detached" });
}

export const beginElection = (page) => fromMenu(page, "Scegliere tra più cose");

export async function openVote(page, choices) {
  await beginVote(page);
  await finishVote(page, choices);
}

// openGuide goes to the guide for unusual rules.
export async function openGuide(page, question) {
  await beginVote(page);
  if (question) await page.locator("#decide-question").fill(question);
  await press(page, "Altre regole");
}

// endMeeting closes the meeting, which leads to its minutes.
export async function endMeeting(page) {
  await page.locator("#console-end").click();
  await press(page, "Chiudi e leggi il verbale");
  await page.waitForURL(/\/minutes$/);
}

// voteStepHeight returns where the button of the current step of opening a vote ends, in pixels from the sheet's top.
export const voteStepHeight = (page) =>
  page.locator(".vote-sheet .btn-primary").evaluate((button) => {
    const sheet = button.closest("dialog");
    return Math.round(button.getBoundingClientRect().bottom - sheet.getBoundingClientRect().top + sheet.scrollTop);
  });
