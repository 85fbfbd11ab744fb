// A member has lost her phone, and a facilitator has just let her new one in.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, phone } from "./committee.mjs";
import { open, startBrowser, startTavolo, until } from "./tavolo.mjs";

const initiative = "comitato";

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("A new device hides a shown side on its first day", async () => {
  const { call, join } = await foundCommittee(tavolo, browser, initiative);
  const { participant } = await join("Elvira", { consentsGiven: ["capacity_beside_name"] });
  const showsSide = async () => {
    const { participants } = await call("InitiativeService/GetInitiative", { initiative });
    const { consents } = participants.find((member) => member.participant === participant);
    return consents.some(({ consent, given }) => consent === "capacity_beside_name" && given);
  };
  await until("her side is shown", showsSide);

  const newPhone = await browser.newContext({ viewport: phone });
  const { secret } = await call("AccountService/Invite", { initiative });
  await tavolo.callAs(newPhone, "AccountService/AskBack", { secret, name: "Elvira" });
  const { returning } = await call("AccountService/ListGrants", { initiative });
  await call("AccountService/ConfirmReturn", { initiative, returnId: returning[0].returnId, participant });

  const page = await open(newPhone, tavolo.base, "/me?show=side", "it");
  await page.getByText("Il gruppo può leggere questa risposta accanto al mio nome").click();
  await page.getByRole("button", { name: "Salva" }).click();
  await page.waitForURL((url) => !url.searchParams.has("show"));
  await until("her side is hidden", async () => !(await showsSide()));
  assert.equal(await page.getByText("aspetta domani").count(), 0);
});
