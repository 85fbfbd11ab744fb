// The client's lines on readers follow rights and consents that other people change (docs/rules/promises.md).
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { photograph } from "./screens.mjs";
import { becomes, initiative, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const description = (control) =>
  control.evaluate((element) =>
    (element.getAttribute("aria-describedby") ?? "")
      .split(" ")
      .map((id) => document.getElementById(id)?.textContent)
      .join(" "),
  );
const lookAgain = (page) => page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
const recordConsents = (participant, answer) =>
  tavolo.call("InitiativeService/StateConsents", {
    workspace,
    initiative,
    participant,
    consents: ["name_in_minutes", "words_in_minutes"].map((consent) => ({ participant, consent, ...answer })),
  });

test("A private question names a new facilitator at its button", async () => {
  const carla = await group.at("carla", "en", "/me?show=side");
  const save = carla.getByRole("button", { name: "Save", exact: true });
  await becomes(() => description(save), /now or later \(today: Giulia/);

  await signIn(await browser.newContext(), tavolo, { name: "Dott. Neri", grant: "GRANT_FACILITATE" });
  await lookAgain(carla);
  await becomes(() => description(save), /today: Dott\.\sNeri.*Giulia/);
  await photograph(carla, "readers-side");
  await carla.close();
});

test("The room follows the consents that a facilitator records", async () => {
  const { session, item, of } = group;
  await tavolo.call("ItemService/RecordContributions", {
    workspace,
    session,
    item,
    contributions: [{ by: of.bruno, kind: "CONTRIBUTION_KIND_STATEMENT", text: { clear: "Apriamo." } }],
  });
  await recordConsents(of.elena, { unasked: true });
  const ada = await group.at("ada", "en", group.path, ["more", "said"]);
  const said = ada.locator(`[id="c-${item}-1"]`);
  await said.getByRole("button", { name: /^(Answer|Reply)/ }).click();
  await becomes(() => description(said.getByRole("textbox")), /read your words at once, with your name/);

  await recordConsents(of.ada, { given: false });
  await lookAgain(ada);
  await becomes(() => description(said.getByRole("textbox")), /No one reads what you write.*a number in place/);
  await photograph(ada, "readers-refused");
  await ada.close();

  await tavolo.call("SessionService/CloseSession", { workspace, session });
  const elena = await group.at("elena", "en");
  const promise = elena.getByText("Until you answer");
  await promise.waitFor();
  await recordConsents(of.elena, { given: true });
  await becomes(() => lookAgain(elena).then(() => promise.count()), 0);
});
