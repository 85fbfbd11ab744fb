// A ballot says what the method of its vote does not tell, with and without JavaScript.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { inspectInEachLanguage, photograph } from "./screens.mjs";
import { startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { shown: ["ada", "bruno"] });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("Both ballots state the rarer rules alike", async (t) => {
  const decision = `${group.session}:sabato`;
  const of = { workspace, decision };
  await tavolo.call("DecisionService/PoseDecision", {
    ...of,
    item: group.item,
    question: { clear: "Aprire il sabato?" },
  });
  await tavolo.call("DecisionService/WriteCharter", {
    ...of,
    charter: {
      rule: { method: "METHOD_MAJORITY", base: "BASE_PRESENT" },
      ratification: "RATIFICATION_NONE",
      electorate: { rule: "ELECTORATE_RULE_HERE", constituencies: ["user"], othersAdvise: true },
    },
    electors: [{ participant: group.of.bruno, standing: "STANDING_BINDING_VOTE", weight: "2" }],
  });
  await tavolo.call("DecisionService/OpenVoting", of);

  const terms =
    "Maggioranza. La regola dà il voto a: Chi usa i servizi. Gli altri danno un parere. " +
    "Conta per una parte solo chi la fa sapere al gruppo. Chi non lo fa conta con gli altri. " +
    "I voti non hanno tutti lo stesso peso. Un'astensione conta come un no. Alla fine decide il gruppo.";
  const abstain = { name: "Mi astengo: conta come un no" };

  const phone = await group.at("ada", "it", group.path, []);
  await phone.getByRole("button", { name: "Vota", exact: true }).click();
  await phone.getByRole("radio", abstain).waitFor();
  await phone.getByText(terms).waitFor();
  await photograph(phone, "rule-notes");
  await inspectInEachLanguage(phone, (text) => t.diagnostic(text));

  const form = await group.at("ada", "it", `/w/${workspace}/d/${decision}/ballot`, []);
  await form.getByRole("radio", abstain).waitFor();
  assert.equal(await form.locator(".terms").innerText(), terms);
  await photograph(form, "rule-notes-form");
});
