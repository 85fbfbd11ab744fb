// The main ways of a participant and a note-taker in Debian's Firefox: `task firefox`.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startFirefox } from "./marionette.mjs";
import { becomes, initiative, startTavolo, until, workspace } from "./tavolo.mjs";

const session = `${initiative}:firefox`;
const item = `${initiative}:orto`;
const decision = `${session}:orto`;

let tavolo, firefox;
const call = (method, request) => tavolo.call(method, { workspace, ...request });
const go = (path) => firefox.send("Navigate", { url: tavolo.base + path });

// find waits for the element of an XPath, and returns its id.
const find = async (value) => Object.values(await firefox.send("FindElement", { using: "xpath", value }))[0];
const click = async (xpath) => firefox.send("ElementClick", { id: await find(xpath) });
const button = (name) =>
  `//button[normalize-space()="${name}" and not(@aria-disabled or contains(@class, "settling"))]`;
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
  const name = await find('//input[@id=//label[.="Come ti chiami?"]/@for]');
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
  await press("Rispondo dopo");
  await click('//label[normalize-space()="A favore"]');
  await press("Conferma il voto");
  await until("the ballot", async () => (await call("DecisionService/GetDecision", { decision })).ballots?.length);

  await call("DecisionService/CloseVoting", { decision });
  await find('//*[@class="told"]//*[.="Approvata"]');
});

test("Each tab of the group opens from the start page", async () => {
  await go("/");

  for (const name of ["Incontri", "Decisioni", "Documenti", "Persone", "Inizio"]) {
    const tab = `//nav[@class="group-tabs"]//a[.="${name}"]`;
    await click(tab);
    await find(`${tab}[@aria-current]`);
    await find("//main//h1");

    const script = "return document.documentElement.scrollWidth - document.documentElement.clientWidth";
    assert.equal(await firefox.send("ExecuteScript", { script, args: [] }), 0, `${name} scrolls sideways`);
  }
});

test("A facilitator takes notes with a list, a table and a name", async () => {
  const { secret } = await call("AccountService/Invite", { initiative, grant: "GRANT_FACILITATE" });
  await firefox.send("DeleteAllCookies", {});
  await go(`/enter#${secret}`);
  await firefox.send("ElementSendKeys", {
    id: await find('//input[@id=//label[.="Come ti chiami?"]/@for]'),
    text: "Marta",
  });
  await press("Entra");
  await until("the sign-in", async () => !(await firefox.send("GetCurrentURL", {})).includes("/enter"));
  await go(`/w/${workspace}/s/${session}`);

  const field = '//*[@role="textbox" and @aria-label="Appunti: Un orto nel cortile"]';
  const keyOf = { "\n": "\ue006", "\t": "\ue004", "\b": "\ue003" };
  const type = (text) => {
    const actions = [...text].flatMap((key) =>
      ["keyDown", "keyUp"].map((type) => ({ type, value: keyOf[key] ?? key })),
    );
    return firefox.send("PerformActions", { actions: [{ type: "key", id: "keys", actions }] });
  };
  await click(field);
  await type("Zeno propone:\n- pomodori\n\tciliegini\n\n\n");
  await press("Tabella");
  await type("Semi\t\t12\t\tStaa\bnga");
  await press("Esci dalla tabella");
  await type("Marta compra i semi.");
  await click(`${field}//*[@class="name" and .="Zeno"]`);
  await press("Non è un nome");

  const notes = async () => {
    const { paragraphs = [] } = await call("SessionService/GetNotebook", { session });
    const run = ({ text, name, notAName }) => (name ? `[${text}]` : notAName ? `(${text})` : text);
    return paragraphs.map(
      ({ runs, layout }) =>
        `${/B(?=ULLET)|R(?=OW)/.exec(layout.kind) ?? ""}${layout.depth || ""} ${runs.map(run).join("")}`,
    );
  };
  const want = [
    " (Zeno) propone:",
    "B pomodori",
    "B1 ciliegini",
    "R Semi\t\t12",
    "R \tStanga\t",
    " [Marta] compra i semi.",
  ];
  await becomes(async () => (await notes()).join("\n"), want.join("\n"));

  await firefox.send("Refresh", {});
  await find(`${field}/ul/li/ul/li[.="ciliegini"]`);
  await find(`${field}/table//td[.="Stanga"]`);
  await press("Siamo d'accordo");
  const wording = await find("//dialog//textarea");
  assert.equal(await firefox.send("GetElementProperty", { id: wording, name: "value" }), "Marta compra i semi.");
});
