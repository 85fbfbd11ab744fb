// Getting in and handing over, as people tap it. `group` is the path of a group's start page.
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const visit = (page, path) => page.goto(new URL(path, page.url()).href);

// askToEnter leaves the phone of a listed member waiting for the facilitator.
export async function askToEnter(phone, link, name) {
  await phone.goto(link);
  await phone.getByLabel("Come ti chiami?").fill(name);
  await press(phone, "Entra");
  await press(phone, "Sì, sono io");
  await phone.getByRole("heading", { name: `${name}, ci sei quasi` }).waitFor();
}

export async function letIn(page, group) {
  await visit(page, group);
  await press(page, "Fai entrare");
  await page.locator(".announcer", { hasText: "può entrare" }).waitFor();
}

// handOver makes the founder leave. The successor needs a phone or a printed card.
export async function handOver(page, group, name, { installation = false, look } = {}) {
  await visit(page, `${group}/people`);
  await page.locator("main").getByRole("link", { name }).click();
  await page.getByRole("link", { name: `Passa tutto a ${name}` }).click();
  await page.getByLabel("Esco dal gruppo").check();
  if (installation) await page.getByLabel("Passa anche la gestione di tutto Tavolo").check();
  await look?.();
  await press(page, "Passa tutto ed esci");
  await page.getByRole("heading", { name: `Ora facilita ${name}` }).waitFor();
}

export async function acceptInstallation(phone) {
  await visit(phone, "/");
  await press(phone, "Accetta");
  await phone.locator(".announcer", { hasText: "Ora gestisci tu." }).waitFor();
}
