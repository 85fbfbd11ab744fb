// A member's path and a whole vote for people who use a keyboard or a screen reader.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { activeItem } from "./console.mjs";
import { gather } from "./group.mjs";
import { byKeyboard } from "./keyboard.mjs";
import { timesSpoken } from "./screenreader.mjs";
import { photograph } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const title = "Aprire il giardino del Centro anche il sabato pomeriggio, ma solo quando ci sono almeno due volontari";

let tavolo, browser, group, lead, ada;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { title });
  [lead, ada] = await Promise.all(["giulia", "ada"].map((who) => group.at(who, "it", group.path, [])));
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// focusedText runs in the page.
function focusedText() {
  const active = document.activeElement;
  return active === document.body ? "nothing" : (active.labels?.[0] ?? active).textContent.trim();
}

const hasFocus = (page, wanted) => becomes(() => page.evaluate(focusedText), wanted);

async function press(page, name, focusAfterwards, within = page) {
  await byKeyboard(within.getByRole("button", { name, exact: true }));
  await hasFocus(page, focusAfterwards);
}

test("Only the facilitator hears each raised hand", async () => {
  const heard = (page) => timesSpoken(page, "Mano alzata: Ada.");
  for (const times of [1, 2]) {
    await press(ada, "Alza la mano", "Abbassa la mano");
    await becomes(() => heard(lead), times);
    assert.equal(await heard(ada), 0);
    await press(ada, "Abbassa la mano", "Alza la mano");
  }
});

test("A whole vote by keyboard keeps the focus", async () => {
  await press(lead, "Metti ai voti", "Metti ai voti", activeItem(lead));
  await press(lead, "Avanti", /2 di 2/);
  await byKeyboard(lead.getByRole("radio", { name: "Lo decidiamo noi", exact: true }));
  await lead.keyboard.press("Space");
  await hasFocus(lead, "Lo decidiamo noi");
  await press(lead, "Apri la votazione", "Impegno"); // the neighbour of the button that opened the sheet

  await hasFocus(ada, "Vota");
  await press(ada, "Vota", "A favore");
  await press(ada, "Annulla", "Vota");
  await ada.setViewportSize({ width: 360, height: 560 });
  await press(ada, "Vota", "A favore");
  const cut = await ada.getByRole("heading", { name: title }).evaluate((h) => h.scrollHeight - h.clientHeight);
  assert.ok(cut < 10, `the ballot cuts ${cut} px of its question`);
  const { y } = await ada.getByRole("heading", { name: title }).boundingBox();
  assert.ok(y > -1, `the question begins ${-y} px above the screen`);
  await photograph(ada, "long-question");
  for (const [key, choice] of [
    ["ArrowUp", "Mi astengo: né sì né no"],
    ["ArrowDown", "A favore"],
  ]) {
    await ada.keyboard.press(key);
    await hasFocus(ada, choice);
  }
  await press(ada, "Conferma il voto", "Hai votato: A favore. Cambia");

  await press(lead, "Chiudi la votazione", "Chiudere la votazione?");
  await press(lead, "Non ancora", "Chiudi la votazione", lead.locator(".sure"));
  await press(lead, "Chiudi la votazione", "Chiudere la votazione?");
  await press(lead, "Sì, chiudi la votazione", "Come si è contato");
  await ada.locator(".told").getByText("Approvata", { exact: true }).waitFor();
  await hasFocus(ada, "Alza la mano");
});

test("A tap beside a button gives the focus up", async () => {
  await ada.locator("#now").click();
  const turn = { workspace, item: group.item, session: group.session, participant: group.of.ada };
  await tavolo.call("ItemService/GiveFloor", turn);
  await ada.getByRole("button", { name: "Fine intervento" }).waitFor();
  assert.equal(await ada.locator("button:focus").count(), 0);
});

test("Your role is a row on a phone's first screen", async () => {
  const page = await group.at("ada", "it", "/", []);
  await page.setViewportSize({ width: 360, height: 560 }); // what a small phone's browser leaves to the page
  const link = page.locator("a.row", { hasText: "Il tuo ruolo" });
  const { y, height } = await link.boundingBox();
  assert.ok(y + height < page.viewportSize().height, `the row ends at ${y + height} px`);
  await photograph(page, "start-with-role");

  await link.click();
  await page.getByRole("rowheader").getByRole("link", { name: title }).waitFor();
  assert.equal(await page.getByRole("table").getByRole("link").count(), 1, "her row has one link");
  await photograph(page, "own-role");
});
