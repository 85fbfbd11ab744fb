// Getting in and handing over, as people tap it. `group` is the path of a group's start page.
import { until } from "./tavolo.mjs";

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const visit = (page, path) => page.goto(new URL(path, page.url()).href);

// askToEnter leaves the phone of a person waiting for the facilitator.
export async function askToEnter(phone, link, name, { isAsked = false } = {}) {
  await phone.goto(link);
  await phone.getByLabel("Come ti chiami?").fill(name);
  await press(phone, "Entra");
  if (isAsked) await press(phone, "Sì, sono io"); // an invitation that admits at once asks a listed member
  await phone.getByRole("heading", { name: `${name}, ci sei quasi` }).waitFor();
}

// admitByName lets a newcomer in through the API, as soon as she waits.
export async function admitByName(tavolo, group, name) {
  let waiting;
  await until(`${name} to wait`, async () => {
    const { newcomers = [] } = await tavolo.call("AccountService/ListArrivals", group);
    waiting = newcomers.find((newcomer) => newcomer.name === name);
    return waiting;
  });
  await tavolo.call("AccountService/ConfirmReturn", { ...group, newcomerIds: [waiting.newcomerId] });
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
