// A title or a name typed anywhere stands in no file of the log, no subject, no address and nothing that the program says. Here words that occur nowhere else are
// typed into the forms that make something.
import assert from "node:assert/strict";
import { test } from "node:test";
import { found } from "./founding.mjs";
import { openGuide } from "./console.mjs";
import { open, startBrowser, startTavolo } from "./tavolo.mjs";
import { note, watch } from "./typed.mjs";

test("What people call a department, an initiative, a meeting, an item and a decision is nowhere in clear", async () => {
  const [tavolo, browser] = await Promise.all([startTavolo({ demo: false }), startBrowser()]);
  let looked = 0;
  try {
    const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, reducedMotion: "reduce" });
    await watch(context);
    const page = await open(context, tavolo.base, tavolo.link.slice(tavolo.base.length), "it", ["agenda"]);
    page.setDefaultTimeout(60_000);
    const press = (name) => page.getByRole("button", { name, exact: true }).first().click();
    const names = { founder: "Zzfondatrice", group: "Zziniziativa di prova", department: "Zzdipartimento di prova" };
    await found(page, { ...names, names: ["Zzprima", "Zzseconda"], place: "Zzluogo di prova" });
    await page.getByLabel("Scrivi un altro punto").fill("Il ricovero di Zzmario Rossi");
    await press("Aggiungi il punto");
    await page.locator(".announcer", { hasText: "Proposto: Il ricovero di Zzmario Rossi" }).waitFor();
    await press("Apri l'incontro");
    await press("Passa al punto: Il ricovero di Zzmario Rossi");
    await page.getByRole("heading", { level: 2, name: "Il ricovero di Zzmario Rossi" }).waitFor();
    await openGuide(page);
    await page.getByLabel("La domanda").fill("Zzdomanda di prova?");
    await press("Salva e vai avanti");
    await page.getByText("Passo 2 di 4").first().waitFor();

    // What programs say comes to the same place.
    const [, workspace, session] = /^\/w\/([^/]+)\/s\/(.+)$/.exec(decodeURIComponent(new URL(page.url()).pathname)), [initiative] = session.split(":");
    const say = (text) => { note(text); return { clear: text }; };
    await tavolo.call("ItemService/ProposeItem", { workspace, item: `${initiative}:i1`, title: say("Zzpunto di un programma") });
    await tavolo.call("ItemService/ProposeItem", { workspace, item: `${initiative}:i2`, title: say("Zzsecondo punto di un programma") });
    const { sequence } = await tavolo.call("InitiativeService/DescribeInitiative", { workspace, initiative, title: say("Zztitolo di un programma"), scope: "SCOPE_STRATEGIC_PLANNING", stage: "STAGE_DESIGN" });
    const { items } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative, atLeastSequence: sequence });
    assert.deepEqual(items.map((i) => i.title).sort(), ["Il ricovero di Zzmario Rossi", "Zzpunto di un programma", "Zzsecondo punto di un programma"], "whoever may read it reads it");
  } finally {
    await browser.close();
    looked = await tavolo.end();
  }
  assert.ok(looked >= 10, `${looked} texts were looked for`);
});
