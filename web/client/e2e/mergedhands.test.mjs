// A show of hands whose result depends on a person who was in the list twice.
import { after, before, test } from "node:test";
import { foundCommittee } from "./committee.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, startBrowser, startTavolo } from "./tavolo.mjs";

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("The notebook names a merged person who has two votes, and counts her once", async () => {
  const committee = await foundCommittee(tavolo, browser);
  const meeting = await committee.hold(["Gita"]);
  const id = Object.fromEntries((await committee.members()).map((m) => [m.name, m.participant]));
  const counted = async () => {
    const [{ outcome, tally }] = (await meeting.view()).items[0].decisions ?? [{ tally: {} }];
    return `${outcome} ${tally.for} ${tally.against}`;
  };

  await committee.call("DecisionService/RecordAgreement", {
    decision: `${meeting.session}:d1`,
    item: meeting.items[0],
    wording: { clear: "Andiamo al lago." },
    lastWord: "LAST_WORD_GROUP",
    hands: { against: [id.Enzo, id.Giorgio, id.Hanna, id.Irene], byMajority: true },
  });
  await becomes(counted, "OUTCOME_ADOPTED 5 4");
  await committee.call("AccountService/MergeSeats", {
    initiative: committee.initiative,
    participant: id.Franca,
    with: id.Ada,
  });

  const page = await meeting.show(committee.marta);
  const row = page.locator(".topic-outcomes > li", { hasText: "Andiamo al lago." });
  await row.getByText(/era due volte nell'elenco, e qui ha ancora due voti/).waitFor();
  await photograph(page, "hands-counted-twice");
  await row.getByRole("button", { name: "Conta un voto solo" }).click();

  const sheet = page.getByRole("dialog");
  await sheet.getByRole("status").getByText("Andiamo al lago.").waitFor();
  await inspect(page, "it");
  await photograph(page, "hands-counted-once");
  await sheet.getByRole("button", { name: "Salva", exact: true }).click();
  await becomes(counted, "OUTCOME_REJECTED 4 4");
  await row.getByText(/due voti/).waitFor({ state: "detached" });
});
