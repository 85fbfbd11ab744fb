// A participant's main way in Debian's Firefox: `task firefox`.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startFirefox } from "./marionette.mjs";
import { initiative, startTavolo, until, workspace } from "./tavolo.mjs";

const session = `${initiative}:firefox`;
const item = `${initiative}:orto`;
const decision = `${session}:orto`;

let tavolo, firefox;
const call = (method, request) => tavolo.call(method, { workspace, ...request });
const go = (path) => firefox.send("Navigate", { url: tavolo.base + path });

// find waits for the element of an XPath, and returns its id.
const find = async (value) => Object.values(await firefox.send("FindElement", { using: "xpath", value }))[0];
const click = async (xpath) => firefox.send("ElementClick", { id: await find(xpath) });
const button = (name) => `//button[normalize-space()="${name}" and not(@aria-disabled)]`;
const press = (name) => click(button(name));

before(async () => {
  tavolo = await startTavolo();
  firefox = await startFirefox();
  await call("SessionService/PrepareSession", { session, title: { clear: "Incontro di luglio" } });
  await call("ItemService/ProposeItem", { item, title: { clear: "Un orto nel cortile" } });
  await call("SessionService/SetAgenda", { session, items: [item] });
  await call("SessionService/OpenSession", { session });
  await call("SessionService/SetCurrentItem", { session, item });
});
after(async () => {
  await firefox?.end();
  await tavolo?.end();
});

test("A person enters by an invitation and takes a seat", async () => {
  const { secret } = await call("AccountService/Invite", { initiative, session, grant: "GRANT_TAKE_PART" });
  await go(`/enter#${secret}`);
  const name = await find('//input[@id=//label[.="Il tuo nome qui"]/@for]');
  await firefox.send("ElementSendKeys", { id: name, text: "Zeno" });
  await press("Entra");
  await press("Sono qui");
  await find(button("Alza la mano"));
});

test("A vote that opens reaches the page, and the ballot the record", async () => {
  const charter = { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_HERE" } };
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: "Fare un orto?" } });
  await call("DecisionService/WriteCharter", { decision, charter });
  await call("DecisionService/OpenVoting", { decision });

  await press("Vota");
  await press("Preferisco non dirlo");
  await click('//label[normalize-space()="A favore"]');
  await press("Conferma il voto");
  await until("the ballot", async () => (await call("DecisionService/GetDecision", { decision })).ballots?.length);

  await call("DecisionService/CloseVoting", { decision });
  await find('//*[@class="told"]//*[.="Decisa"]');
});

test("The start page leads to the group, and each of its tabs opens", async () => {
  await go("/");
  await click('//section[@aria-labelledby="groups"]//li/a');

  for (const name of ["Incontri", "Decisioni", "Documenti", "Persone", "Inizio"]) {
    const tab = `//nav[@class="group-tabs"]//a[.="${name}"]`;
    await click(tab);
    await find(`${tab}[@aria-current]`);
    await find("//main//h1");

    const script = "return document.documentElement.scrollWidth - document.documentElement.clientWidth";
    assert.equal(await firefox.send("ExecuteScript", { script, args: [] }), 0, `${name} scrolls sideways`);
  }
});
