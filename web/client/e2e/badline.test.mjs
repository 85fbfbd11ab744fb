// Two phones of one member vote, propose and raise her hand while their lines come and go at random, and the facilitator
// moves on. Every entry must end in the record or in a visible refusal, and each screen must agree with the record.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee } from "./committee.mjs";
import { everyCheck } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";
import { joinWithTwoPhones, mainButton, openVote, tap, vote } from "./twophones.mjs";

// Its first steps have a late and an overtaken ballot, a lost response, and a hand and a proposal without a connection.
const usualSeed = 21_044;
const seeds = process.env.SEEDS?.split(",").map(Number) ?? [usualSeed, ...(everyCheck ? [463, 2024, 2071] : [])];
const steps = everyCheck ? 60 : 22;

const choices = { CHOICE_FOR: "A favore", CHOICE_AGAINST: "Contro" };

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// seededPicker returns a function that picks from a list, in the same way in every run.
function seededPicker(seed) {
  let state = seed;
  return (list) => {
    state = (state * 48_271) % 2_147_483_647;
    return list[state % list.length];
  };
}

const textOf = async (page, selector) => (await page.locator(selector).allInnerTexts()).join("\n");

class Evening {
  // The votes so far. `accepted` has the ballots that Tavolo confirmed, with their sequence.
  votes = [];
  proposals = [];

  static async begin(t, seed) {
    const committee = await foundCommittee(tavolo, browser, `linea-${seed}`);
    const { participant, enter } = await joinWithTwoPhones(t, { tavolo, browser, committee }, "Nives");
    const meeting = await committee.hold(["La gita", "La cena", "Il giardino"]);
    await committee.call("SessionService/SetCurrentItem", { session: meeting.session, item: meeting.items[0] });

    const evening = Object.assign(new Evening(), { committee, meeting, participant, pick: seededPicker(seed) });
    evening.phones = await enter(meeting.path);
    for (const phone of evening.phones) await evening.equip(phone);
    await evening.agree();
    return evening;
  }

  // equip notes the fate of each ballot of a phone, and opens the form for proposals in a second tab. Either tab may
  // be the one that sends a ballot.
  async equip(phone) {
    phone.lastBallots = new Map();
    phone.context.on("response", async (response) => {
      if (!/CastBallots/.test(response.url())) return;

      const { decision, ballots } = response.request().postDataJSON();
      const asked = this.votes.find((other) => other.decision === decision);
      const { sequence } = await response.json();
      if (response.ok()) asked.accepted.push({ choice: ballots[0].choice, sequence: Number(sequence) });
      phone.lastBallots.set(asked, response.ok() ? "recorded" : response.headers()["tavolo-code"]);
    });

    phone.form = await phone.context.newPage();
    await this.openForm(phone);
  }

  openForm = ({ form }) => form.goto(`${tavolo.base}/w/${workspace}/i/${this.committee.initiative}/items/new`);

  get openVote() {
    return this.votes.find(({ isClosed }) => !isClosed);
  }

  // moveOn opens a vote, or closes it and turns to the next item.
  async moveOn() {
    const { session, items } = this.meeting;
    const item = items[this.votes.length % items.length];
    const { openVote: current, committee } = this;
    if (current) {
      await committee.call("DecisionService/CloseVoting", { decision: current.decision });
      await committee.call("SessionService/SetCurrentItem", { session, item });
      current.isClosed = true;
      return;
    }

    const number = this.votes.length + 1;
    const next = { decision: `${session}:v${number}`, question: `Domanda ${number}?`, accepted: [] };
    this.votes.push(next);
    await openVote(committee, { session, item, decision: next.decision, question: next.question });
  }

  async vote(phone) {
    const loseResponse = (route) => route.fetch().then(() => route.abort());
    if (!phone.isCut() && this.pick([true, false, false])) {
      await phone.context.route(/CastBallots/, loseResponse, { times: 1 });
    }

    phone.lastBallots.set(phone.shownVote, "waiting");
    await vote(phone.page, this.pick(Object.values(choices)));
    if (phone.isCut()) await becomes(() => textOf(phone.page, ".line"), /Non ancora inviato/);
  }

  async hand(phone) {
    const wasUp = await this.isHandUp();
    await tap(mainButton(phone.page));
    if (phone.isCut()) await becomes(() => textOf(phone.page, ".line"), /Tavolo non risponde/);
    else await becomes(() => this.isHandUp(), !wasUp);
  }

  // propose sends the proposal that the form still holds, or a new one.
  async propose(phone) {
    const { form } = phone;
    if (!phone.unconfirmed) {
      phone.unconfirmed = `Proposta ${this.proposals.length + 1}`;
      this.proposals.push(phone.unconfirmed);
      await form.locator("textarea").fill(phone.unconfirmed);
    }

    await form.locator("main form button[type=submit]").click();
    if (phone.isCut()) return form.getByRole("alert").getByText("Tavolo non ha confermato l'invio.").waitFor();

    await form.getByRole("listitem").getByText(phone.unconfirmed, { exact: true }).waitFor();
    phone.unconfirmed = undefined;
    return this.openForm(phone);
  }

  async isHandUp() {
    return (await this.meeting.view()).floor?.hands?.includes(this.participant) ?? false;
  }

  async recordedChoice({ decision }) {
    const request = { workspace, session: this.meeting.session, participant: this.participant };
    const { ballots } = await tavolo.callAs(this.phones[0].context, "DecisionService/GetOwnBallots", request);
    return choices[ballots.find((ballot) => ballot.decision === decision).choice];
  }

  // agree waits until the record has the last confirmed ballots, and each connected phone shows the record.
  async agree() {
    const connected = this.phones.filter((phone) => !phone.isCut());
    const fates = () => connected.flatMap(({ lastBallots }) => [...lastBallots.values()]);
    await until("an answer to each ballot", () => !fates().includes("waiting"));

    for (const asked of this.votes) {
      const last = asked.accepted.toSorted((a, b) => a.sequence - b.sequence).at(-1);
      asked.counts = choices[last?.choice];
      await becomes(() => this.recordedChoice(asked), asked.counts);
    }
    for (const phone of connected) await this.showsRecord(phone);
  }

  async showsRecord(phone) {
    const { page, lastBallots } = phone;
    const current = this.openVote;
    const hand = (await this.isHandUp()) ? "Abbassa la mano" : "Alza la mano";
    const ballot = current?.counts ? `Hai votato: ${current.counts}. Cambia` : "Vota";
    await becomes(() => textOf(page, ".dock .one"), current ? ballot : hand);
    await becomes(() => textOf(page, "#now"), await this.currentTitle());
    await becomes(async () => /non risponde|Non ancora|interrotto/.test(await textOf(page, ".line")), false);
    phone.shownVote = current;

    const refused = [...lastBallots].filter(([, fate]) => fate !== "recorded");
    await becomes(() => page.locator(".unsent > li").count(), refused.length);
    for (const [{ question, counts }, code] of refused) {
      const notice = page.locator(".unsent > li", { hasText: `Il tuo voto su «${question}» non è stato contato.` });
      const reason = code === "decision/overtaken" ? /più recente, e vale quello/ : /già chiusa\.\s+Ho capito/;
      await becomes(() => notice.innerText(), counts && code === "decision/not-open" ? /Vale il voto/ : reason);
    }
  }

  async currentTitle() {
    const { items, currentItem } = await this.meeting.view();
    return items.find(({ id }) => id === currentItem).title;
  }

  async step() {
    const phone = this.pick(this.phones);
    const action = this.pick(["line", "line", "press", "press", "press", "propose", "move on", "move on"]);
    if (action === "line") await (phone.isCut() ? phone.restore() : phone.cut());
    if (action === "press") await (phone.shownVote ? this.vote(phone) : this.hand(phone));
    if (action === "propose") await this.propose(phone);
    if (action === "move on") await this.moveOn();
    await this.agree();
  }

  async end() {
    for (const phone of this.phones) await phone.restore();
    await this.agree();

    for (const phone of this.phones.filter(({ unconfirmed }) => unconfirmed)) {
      assert.equal(await phone.form.locator("textarea").inputValue(), phone.unconfirmed);
      await this.propose(phone);
    }
    const { initiative, call } = this.committee;
    const { items } = await call("GroupService/ListGroupItems", { initiative });
    const proposed = items.map(({ item }) => item.title).filter((title) => title.startsWith("Proposta"));
    assert.deepEqual(proposed.toSorted(), this.proposals.toSorted());
  }
}

for (const seed of seeds) {
  test(`Nothing is lost on a bad line: seed ${seed}`, async (t) => {
    const evening = await Evening.begin(t, seed);
    for (let n = 0; n < steps; n++) await evening.step();
    await evening.end();
  });
}
