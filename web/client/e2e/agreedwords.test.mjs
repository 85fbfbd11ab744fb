// The notebook records a member's agreement and a passage's adoption only when the facilitator says so.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, hasCopy, laptop } from "./committee.mjs";
import { agree } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, until } from "./tavolo.mjs";

let tavolo, browser, committee, call, meeting, lead, ids;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  ({ call } = committee);
  ids = Object.fromEntries((await committee.members()).map(({ name, participant }) => [name, participant]));

  meeting = await committee.prepare(["Regole"]);
  const { session, items } = meeting;
  const seats = [ids.Marta, ids.Ada, ids.Bruno].map((participant) => ({ participant }));
  await call("SessionService/OpenSession", { session });
  await call("SessionService/SeatParticipants", { session, seats });
  await call("SessionService/SetCurrentItem", { session, item: items[0] });
  lead = await meeting.show(committee.marta);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const wording = "Teniamo la regola.";
const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const sheet = () => lead.getByRole("dialog");
const outcome = async () => (await meeting.view()).items[0].decisions?.[0];

async function save() {
  await press(sheet(), "Salva");
  await sheet().waitFor({ state: "detached" });
}

async function look(name) {
  await inspect(lead, "it");
  await photograph(lead, name);
  await lead.setViewportSize(laptop);
}

test("The notebook has the words for a meeting that was called off", async () => {
  const [item] = meeting.items;
  const { session } = await committee.prepare(["Neve"]);
  const written = { by: ids.Enzo, kind: "CONTRIBUTION_KIND_STATEMENT", text: { clear: "Dormo presto." } };
  await call("SessionService/SetAgenda", { session, items: [item] });
  await call("ItemService/RecordContributions", { session, item, contributions: [{ ...written, beforehand: true }] });
  await call("SessionService/CallOffSession", { session, reason: { clear: "Neve." } });

  await lead.getByText("Dormo presto.").waitFor();
  await until("the copy", () => hasCopy(lead, "Dormo presto."));
});

test("An outcome adopts a passage only once it is ticked, also without a connection", async () => {
  const silence = "Silenzio dopo le 22.";
  const rules = { jointdocument: `${committee.initiative}:regole` };
  const status = async () =>
    (await call("JointDocumentService/ListJointDocuments", rules)).documents[0].passages[0].status;
  await call("JointDocumentService/CreateJointDocument", { ...rules, title: { clear: "Regole" } });
  await call("JointDocumentService/WritePassage", { ...rules, by: ids.Ada, text: { clear: silence } });
  await call("JointDocumentService/TablePassage", { ...rules, by: ids.Bruno, passage: 1, item: meeting.items[0] });
  await until("the passage", () => hasCopy(lead, silence));

  await agree(lead, { wording });
  await until("the outcome", outcome);
  assert.equal(await status(), "PASSAGE_STATUS_OPEN");

  await until("the copy", () => hasCopy(lead, wording));
  await lead.context().setOffline(true);
  await lead.reload();
  await press(lead, `Cambia: ${wording}`);
  await sheet().getByLabel(silence).check();
  await look("agreed-passage");
  await save();
  await press(lead, `Cambia: ${wording}`);
  assert.equal(await sheet().getByLabel(silence).isChecked(), true);
  await save();

  await lead.context().setOffline(false);
  await becomes(status, "PASSAGE_STATUS_AGREED");
});

test("The only family member is added after the close", async () => {
  await call("SessionService/CloseSession", { session: meeting.session });
  await lead.goto(`${tavolo.base}${meeting.path}?notes`);
  await press(lead.locator(".attendance"), "Giorgio");
  await sheet().getByRole("radio", { name: "C'era", exact: true }).check();
  await save();
  await until("he counts", async () => (await outcome()).correctable.people.includes(ids.Giorgio));
  await lead.goto(`${tavolo.base}${meeting.path}/minutes`);
  await photograph(lead, "agreed-minutes");
});
