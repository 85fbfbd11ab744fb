// People control what they said (docs/rules/ownership.md, 5 and 6). Corrected text replaces the old one everywhere;
// withdrawn text, and text whose consent was withdrawn, disappears everywhere at once. "Everywhere" means the open
// screens of others, the projector, the minutes as page, text and data, and the responses of the API.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { becomes, open, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

let tavolo, browser, group, ada, bruno, wall;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser);
  [ada, bruno, wall] = await Promise.all([
    group.at("ada", "it", group.path, ["more", "said"]),
    group.at("bruno", "it", group.path, ["more", "said"]),
    group.at("dario", "it", `${group.path}/projector`),
  ]);
  for (const page of [ada, bruno, wall]) page.setDefaultTimeout(60_000);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).first().click();
const said = (page, n) => page.locator(`[id="c-${group.item}-${n}"]`);
const does = (page, n, name) =>
  said(page, n)
    .getByRole("button", { name: new RegExp(`^${name}`) })
    .click();

// say records a contribution from one person's own phone and returns its number.
let count = 0;
async function say(who, text) {
  const r = await group.contexts[who].request.post(`${tavolo.base}/tavolo.api.v1.ItemService/RecordContributions`, {
    headers: { Origin: tavolo.base },
    data: {
      workspace,
      item: group.item,
      session: group.session,
      contributions: [{ by: group.of[who], kind: "CONTRIBUTION_KIND_STATEMENT", text: { clear: text } }],
    },
  });
  assert.ok(r.ok(), await r.text());
  return ++count;
}

// readers returns every text of the meeting that Dario can read now, by its source.
async function readers() {
  const session = `${tavolo.base}/v1/workspaces/${workspace}/sessions/${group.session}`;
  const get = async (address) => (await group.contexts.dario.request.get(address)).text();
  const post = async (method, request) =>
    (
      await group.contexts.dario.request.post(`${tavolo.base}/tavolo.api.v1.${method}`, {
        headers: { Origin: tavolo.base },
        data: { workspace, ...request },
      })
    ).text();
  return {
    room: await ada.locator("main").innerText(),
    wall: await wall.locator("main").innerText(),
    page: await get(`${tavolo.base}${group.path}/minutes`),
    text: await get(`${session}/minutes.md`),
    data: await get(`${session}/minutes.json`),
    session: await post("SessionService/GetSession", { session: group.session }),
    item: await post("ItemService/ListContributions", { item: group.item, session: group.session }),
  };
}

// where returns the sources that contain a text.
const where = async (text) =>
  Object.entries(await readers())
    .filter(([, all]) => all.includes(text))
    .map(([place]) => place);
const everywhere = ["room", "page", "text", "data", "session", "item"];
// gone waits until no source contains the text any more: a projection may lag behind for a moment.
const gone = (text) => becomes(async () => (await where(text)).join(), "", `"${text}" is gone`);

test("A correction replaces the earlier words everywhere", async () => {
  const n = await say("bruno", "Il cancello è sempre chiusso.");
  await said(ada, n).getByText("chiusso").waitFor();
  await until("the words are everywhere", async () => (await where("chiusso")).length === everywhere.length);
  assert.deepEqual(await where("chiusso"), everywhere);
  await does(bruno, n, "Correggi");
  await said(bruno, n).getByLabel("Le parole dette").fill("Il cancello è sempre chiuso.");
  await press(said(bruno, n), "Invia");
  await said(ada, n).getByText("Il cancello è sempre chiuso.").waitFor();
  await said(ada, n)
    .getByText(/^Corretto (il |l')/)
    .waitFor();
  await gone("chiusso");
  assert.deepEqual(await where("sempre chiuso."), everywhere);
});

test("Withdrawn words disappear everywhere, but the turn stays recorded", async () => {
  const n = await say("bruno", "Di notte non dormo.");
  await said(ada, n).getByText("Di notte non dormo.").waitFor();
  await does(bruno, n, "Ritira le parole");
  await press(said(bruno, n), "Sì, ritirale");
  await said(ada, n).getByText("Parole non riportate.").waitFor();
  await gone("Di notte non dormo.");
});

test("Withdrawing a consent updates every open screen at once", async () => {
  const n = await say("bruno", "Mio fratello viene volentieri.");
  await said(ada, n).getByText("Mio fratello viene volentieri.").waitFor();
  await group.contexts.bruno.request.post(`${tavolo.base}/tavolo.api.v1.ItemService/RaiseHand`, {
    headers: { Origin: tavolo.base },
    data: { workspace, item: group.item, session: group.session, participant: group.of.bruno },
  });
  await wall.getByText("Bruno").first().waitFor();
  const me = await open(group.contexts.bruno, tavolo.base, "/me?show=minutes", "it");
  me.setDefaultTimeout(60_000);
  await me.getByRole("group", { name: "il tuo nome nel verbale" }).getByLabel("No, non voglio").check();
  await press(me, "Avanti");
  await me.getByRole("group", { name: "Vuoi le tue parole" }).waitFor();
  await press(me, "Annulla");
  await me.getByText("Senza il mio nome. Sulle mie parole non ho ancora risposto").waitFor();
  await me.getByRole("link", { name: /^Cambia ?: Nome nel verbale/ }).click();
  await press(me, "Avanti");
  await me.getByRole("group", { name: "Vuoi le tue parole" }).getByLabel("No, non voglio").check();
  await press(me, "Salva");
  await said(ada, n).getByText("Parole non riportate.").waitFor();
  await becomes(() => wall.getByText("Bruno").count(), 0, "the wall does not name him");
  await gone("Mio fratello viene volentieri.");
  await gone("Bruno");
  await said(bruno, n).getByText("Nessuno legge le tue parole, perché hai scelto così.").waitFor();
  // He gives the consent again, and his words reappear: withdrawing it deletes nothing.
  await me.getByRole("link", { name: /^Cambia ?: Nome nel verbale/ }).click();
  await press(me, "Avanti");
  await me.getByRole("group", { name: "Vuoi le tue parole" }).getByLabel("Sì, va bene").check();
  await press(me, "Salva");
  await said(ada, n).getByText("Mio fratello viene volentieri.").waitFor();
});
