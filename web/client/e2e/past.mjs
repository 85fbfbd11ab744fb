// Drives the notebook of a past meeting, in Italian.
import { read, until } from "./tavolo.mjs";

export const button = (within, name) => within.getByRole("button", { name, exact: typeof name === "string" });
export const sheetOf = (page) => page.getByRole("dialog");
export const rowOf = (page, wording) => page.locator(".topic-outcomes > li").filter({ hasText: wording });

// bring gives the page a document: a path, or { name, text }. On a phone its fold has to be open.
export async function bring(page, file) {
  const chosen = file.name ? { name: file.name, mimeType: "text/plain", buffer: Buffer.from(file.text) } : file;
  await page.getByLabel("Scegli il file").setInputFiles(chosen);
  await page.locator("summary", { hasText: "Il documento" }).waitFor();
}

// taken waits until the server has read the passages and lists that the test has tapped.
const taken = (page) =>
  until("the tapped passages", async () => (await page.locator(".past [aria-busy=true]").count()) === 0);

// previewed returns the role of service users in each decision, once the server has answered.
export async function previewed(page) {
  await taken(page);
  await until("the preview", async () => (await page.locator("[data-previewing]").count()) === 0);
  return page.locator(".past-users .role-name").allInnerTexts();
}

// confirmAll confirms everything that was read from the document and asks for no choice.
export async function confirmAll(page, tap = (control) => control.click()) {
  await taken(page);
  const buttons = button(page, /^(È giusto:|Titoli, luogo e ore sono giusti$)/);
  for (let left = await buttons.count(); left > 0; left = await buttons.count()) {
    await tap(buttons.first());
    await until("the question to go", async () => (await buttons.count()) < left);
  }
}

// record returns the full id of the recorded meeting. New people belong to the group, unless the test has answered.
export async function record(page, tap = (control) => control.click()) {
  await taken(page);
  const unanswered = page.locator("#past-today:not(.is-answered)");
  if (await unanswered.count()) await tap(button(unanswered, "Tutte"));
  await tap(button(page, "Registra l'incontro"));
  await page.waitForURL((url) => url.pathname.includes("/s/"));
  await read(page);
  return decodeURIComponent(new URL(page.url()).pathname.split("/")[4]);
}

// recorded returns the decisions of a meeting as its minutes file has them, each with the role of service users.
export async function recorded(tavolo, workspace, session) {
  const { file } = await tavolo.call("MinutesService/ExportMinutes", { workspace, session });
  const minutes = JSON.parse(Buffer.from(file, "base64"));
  const { decisions: roles } = await tavolo.call("RoleService/ListRoles", { workspace, session, who: "users:strict" });
  const decisions = minutes.items
    .flatMap((item) => item.decisions ?? item.decision ?? [])
    .map((d) => ({ ...d, users: roles.find(({ id }) => id === d.id)?.roles[0] }));

  return { ...minutes, decisions };
}
