// A group's life as its founder taps it: from the first link to the first meeting, the handover and the end.
import { read } from "./tavolo.mjs";

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const heading = (page, name) => page.getByRole("heading", { level: 1, name }).waitFor();

// createGroup begins on the page of the first link, and ends at the checklist.
export async function createGroup(page, { founder = "Marta", group = "Comitato", department = "DSM Val Chiara" } = {}) {
  await page.getByLabel("Come ti chiami?").fill(founder);
  await press(page, "Comincia");
  await page.getByLabel("Nome del gruppo").fill(group);
  await page.getByLabel("Dipartimento", { exact: true }).fill(department);
  await press(page, "Crea il gruppo");
  await heading(page, "Tre passi per cominciare");
}

// followChecklist ends on the page of the first meeting, and returns its ids. Without a day the meeting has none yet,
// and with the day "now" it is open. `look` is called at each step.
export async function followChecklist(page, choices = {}) {
  const { rule = "Parliamo fino a trovare un accordo", lastWord = "Il gruppo", names = [], day, place, look } = choices;
  for (const name of [rule, lastWord]) await page.getByRole("radio", { name, exact: true }).check();
  await look?.("rule");
  await press(page, "Avanti");

  await page.getByLabel("Chi c'è nel gruppo, oltre a te?").fill(names.join("\n"));
  await look?.("people");
  const add = names.length === 1 ? "Aggiungi 1 persona" : `Aggiungi ${names.length} persone`;
  await press(page, names.length > 0 ? add : "Lo faccio all'incontro");

  if (place) await page.getByLabel("Luogo").fill(place);
  if (day && day !== "now") {
    await page.getByLabel("Giorno", { exact: true }).fill(day);
    await page.getByLabel("Ora di inizio").fill("15:00");
    await look?.("meeting");
    await press(page, "Prepara l'incontro");
  } else {
    await press(page, day ? "Siamo già qui: comincia ora" : "Trova un giorno insieme");
  }

  await page.waitForURL(/\/s\//);
  await read(page);
  const path = decodeURIComponent(new URL(page.url()).pathname);
  const [, workspace, session] = /^\/w\/([^/]+)\/s\/(.+)$/.exec(path);
  const [initiative] = session.split(":");
  return { workspace, initiative, session, path, group: `/w/${workspace}/i/${initiative}` };
}

export async function found(page, choices) {
  await createGroup(page, choices);
  return followChecklist(page, choices);
}

// askInPrivate begins on the first step of "Ask in private". `answers` has the labels that each person chooses, by name.
export async function askInPrivate(page, answers) {
  for (const _ of Object.keys(answers)) {
    const title = await page.getByRole("heading", { level: 1, name: "Chiedi in privato a" }).innerText();
    const [, labels] = Object.entries(answers).find(([name]) => title.includes(name));

    await answerOneQuestion(page, labels);
    if (page.url().includes("second=")) await answerOneQuestion(page, labels);
  }
}

// A question for which there is no label is left for later.
async function answerOneQuestion(page, labels) {
  const step = page.url();
  const isResearch = (await page.getByLabel("Sì", { exact: true }).count()) > 0;
  const chosen = labels.filter((label) => ["Sì", "No"].includes(label) === isResearch);
  for (const label of chosen) await page.getByLabel(label, { exact: true }).check();

  if (chosen.length > 0) await page.getByRole("button", { name: /^(Salva|Avanti)/ }).click();
  else
    await page
      .getByRole("link", { name: /^Salta questa domanda|più tardi$/ })
      .first()
      .click();
  await page.waitForURL((url) => url.href !== step);
}

export async function endGroup(page, group, reason) {
  await page.goto(new URL(`${group}/settings`, page.url()).href);
  await page.getByRole("link", { name: "Chiudi il gruppo" }).click();
  await page.getByLabel("Perché lo chiudi?").fill(reason);
  await press(page, "Sì, chiudi il gruppo");
  await page.getByRole("heading", { name: /^Chiuso (il |l')\d/ }).waitFor();
}
