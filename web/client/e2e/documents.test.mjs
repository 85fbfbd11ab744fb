// A photo of the board is taken with a phone, stored smaller and without its location, shown to the group and in the
// minutes, and deleted when its owner takes it back.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { everyCheck, inspect, languages, photograph, settled } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// board draws a photo of 4,000 pixels' width with a location in its metadata, as a phone takes it.
const board = (page) =>
  page.evaluate(async () => {
    const canvas = document.createElement("canvas"),
      pen = canvas.getContext("2d");
    [canvas.width, canvas.height] = [4000, 3000];
    pen.fillStyle = "#f4f1e8";
    pen.fillRect(0, 0, 4000, 3000);
    pen.fillStyle = "#023";
    pen.font = "260px sans-serif";
    for (const [i, line] of ["Idee per il giardino", "1. una panchina", "2. un albero", "3. le chiavi"].entries())
      pen.fillText(line, 250, 600 + i * 560);
    const drawn = await new Promise((done) => canvas.toBlob(done, "image/jpeg", 0.95)),
      bytes = new Uint8Array(await drawn.arrayBuffer());
    const place = new TextEncoder().encode("Exif\0\0MM\0*\0\0\0\x08\0\0\0\0\0\0 N45.6 E13.7 SECRET");
    const all = new Uint8Array(bytes.length + place.length + 4);
    all.set([0xff, 0xd8, 0xff, 0xe1, 0, place.length + 2]);
    all.set(place, 6);
    all.set(bytes.subarray(2), 6 + place.length);
    return btoa(Array.from(all, (byte) => String.fromCharCode(byte)).join("")); // a list of numbers is slow to transfer
  });

const room = (who) => group.at(who, "it", group.path, ["more", "documents"]);

const get = async (who, address) => {
  const answer = await group.contexts[who].request.get(tavolo.base + address);
  return { status: answer.status(), headers: answer.headers(), body: await answer.body() };
};

test("a photo is added, shown to the group and deleted", async () => {
  const ada = await room("ada"),
    bruno = await room("bruno"),
    photo = Buffer.from(await board(ada), "base64");
  assert.ok(photo.includes("SECRET"));
  await ada.getByRole("button", { name: "Aggiungi una foto o un PDF" }).click();
  await ada.getByText("Al massimo 8 MB.").waitFor();
  await ada.getByRole("button", { name: "Aggiungi", exact: true }).click();
  await ada.locator(".problem").getByText("Scegli una foto o un PDF.").waitFor();
  await ada.getByLabel("Foto o PDF").setInputFiles({ name: "IMG_20260702.jpg", mimeType: "image/jpeg", buffer: photo });
  await ada.getByLabel("Che cosa si vede?").fill("La lavagna <con le idee>");
  await photograph(ada, "document-form");
  await ada.getByRole("button", { name: "Aggiungi", exact: true }).click();
  await ada.getByText("La lavagna <con le idee>").waitFor();

  const address = `${group.path}/documents/1`,
    kept = await get("bruno", address);
  assert.equal(kept.status, 200);
  assert.equal(kept.headers["content-type"], "image/jpeg");
  assert.ok(!kept.body.includes("SECRET") && !kept.body.includes("Exif"), "the photo says where it was taken");
  assert.ok(kept.body.length < photo.length / 2, `${kept.body.length} of ${photo.length} bytes are left`);
  await bruno.getByText("Guarda la foto").click();
  await becomes(
    () => bruno.locator(`img[src="${address}"]`).evaluate((i) => i.complete && i.naturalWidth),
    2000,
    "Bruno sees the photo",
  );
  assert.equal(await bruno.getByRole("button", { name: /^Togli «La lavagna/ }).count(), 0, "it is not his");
  await photograph(bruno, "document-room");

  // The address of a photo downloads a file; it must not open as a page.
  const [download] = await Promise.all([
    bruno.waitForEvent("download"),
    bruno.evaluate((to) => {
      location.href = to;
    }, address),
  ]);
  assert.equal(download.suggestedFilename(), "tavolo-1.jpg");
  await bruno.close();

  const minutes = await group.contexts.ada.newPage();
  await minutes.goto(`${tavolo.base}${group.path}/minutes?all`);
  await minutes.getByRole("heading", { name: "Foto e documenti" }).scrollIntoViewIfNeeded();
  await becomes(
    () =>
      minutes
        .locator("#documents, section")
        .locator("img")
        .first()
        .evaluate((i) => i.complete && i.naturalWidth),
    2000,
    "the minutes show it",
  );
  await photograph(minutes, "document-minutes");
  for (const language of everyCheck ? languages : ["it"]) {
    await minutes.goto(`${tavolo.base}${group.path}/documents?lang=${language}`);
    await inspect(minutes, language);
    if (language === "it") await photograph(minutes, "document-page");
  }
  await minutes.close();
  const text = (
    await get("ada", `/v1/workspaces/${workspace}/sessions/${encodeURIComponent(group.session)}/minutes.md?lang=it`)
  ).body.toString();
  assert.match(text, /La lavagna \\<con le idee\\>.* – foto, 0,\d MB/);

  // The facilitator hides the photo, and Ada reads why. Then Ada takes it back.
  const giulia = await room("giulia");
  await giulia.getByRole("button", { name: "Nascondi «La lavagna <con le idee>»" }).click();
  await giulia.getByLabel("Perché?").fill("C'è un nome.");
  await giulia.getByRole("button", { name: "Nascondi", exact: true }).last().click();
  await ada.getByText("Motivo: C'è un nome.").waitFor();
  assert.equal((await get("ada", address)).status, 404);
  await giulia.getByRole("button", { name: "Mostra di nuovo" }).click();
  await ada.getByText("Guarda la foto").waitFor();
  await settled(ada);
  await ada.getByRole("button", { name: "Togli «La lavagna <con le idee>»" }).click();
  await ada.getByRole("button", { name: "Sì, togli" }).click();
  await giulia.getByText("Non ci sono ancora foto.").waitFor();
  for (const who of ["ada", "giulia"]) assert.equal((await get(who, address)).status, 404);
});
