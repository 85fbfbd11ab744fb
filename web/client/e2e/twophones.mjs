// A member of the committee with two phones, whose lines a test can cut.
import { phone } from "./committee.mjs";
import { open, until, workspace } from "./tavolo.mjs";

// lineOf returns the switch of a context's connection. Playwright's own leaves open sockets alone.
async function lineOf(context) {
  const sockets = new Set();
  let isCut = false;
  await context.routeWebSocket(/v1\/live/, (socket) => {
    if (isCut) return socket.close();
    sockets.add(socket);
    return void socket.connectToServer();
  });

  return {
    isCut: () => isCut,
    async cut() {
      isCut = true;
      await context.setOffline(true);
      await Promise.all([...sockets].map((socket) => socket.close()));
      sockets.clear();
    },
    async restore() {
      isCut = false;
      await context.setOffline(false);
    },
  };
}

export async function joinWithTwoPhones(t, { tavolo, browser, committee }, name) {
  const contexts = await Promise.all([0, 1].map(() => browser.newContext({ viewport: phone })));
  t.after(() => Promise.all(contexts.map((context) => context.close())));

  const { participant } = await committee.join(name, { context: contexts[0] });
  const { words } = await tavolo.callAs(contexts[0], "AccountService/MakeWayBack", {});
  await tavolo.callAs(contexts[1], "AccountService/ComeBack", { words: words.map((word) => word.it).join(" ") });
  const { newDevices } = await tavolo.callAs(contexts[0], "AccountService/GetMe", {});
  await tavolo.callAs(contexts[0], "AccountService/KnowDevice", { device: newDevices[0].id });

  const phoneOf = async (context, path) => {
    context.on("dialog", (dialog) => dialog.accept());
    const line = await lineOf(context);
    return { ...line, context, page: await open(context, tavolo.base, path, "it") };
  };
  return {
    participant,
    enter: (path, count = 2) => Promise.all(contexts.slice(0, count).map((c) => phoneOf(c, path))),
  };
}

// admitPhone returns the context of a new phone, which the facilitator confirms as a member's.
export async function admitPhone(t, { tavolo, browser, committee }, { session, participant }) {
  const context = await browser.newContext({ viewport: phone });
  t.after(() => context.close());

  const group = { workspace, initiative: committee.initiative };
  const asFacilitator = (method, request) => tavolo.callAs(committee.marta.context, method, { ...group, ...request });
  const { secret } = await committee.call("AccountService/Invite", { ...group, session });
  await tavolo.callAs(context, "AccountService/AskBack", { secret, name: "Un telefono nuovo" });
  const { claims } = await asFacilitator("AccountService/ListArrivals");
  await asFacilitator("AccountService/ConfirmReturn", { returnId: claims[0].returnId, participant });
  await tavolo.callAs(context, "AccountService/GetMe", {});
  return context;
}

export async function openVote({ call }, { session, item, decision, question, options, ...terms }) {
  const charter = { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_GROUP" }, ...terms };
  await call("SessionService/SetCurrentItem", { session, item });
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: question } });
  await call("DecisionService/WriteCharter", { decision, charter, options });
  await call("DecisionService/OpenVoting", { decision });
}

export const mainButton = (page) => page.locator(".dock .one");

// tap waits until a button that has just changed its meaning takes taps again.
export async function tap(button) {
  await until("the button to take a tap", () => button.evaluate((element) => !element.matches(".settling")));
  await button.click();
}

// choose opens the choices in the room, and takes one.
export async function choose(page, choice) {
  const sheet = page.locator(".sheet");
  if (!(await sheet.isVisible())) await tap(mainButton(page).filter({ hasText: /vot[ao]|inviato/i }));
  await sheet.locator(".ballot").waitFor();
  if (!(await sheet.locator("form").isVisible())) await tap(sheet.locator(".ballot > .btn.wide"));
  await sheet.getByLabel(choice, { exact: true }).check();
}

export async function vote(page, choice) {
  await choose(page, choice);
  await tap(page.locator(".sheet button[type=submit]"));
  await page.locator(".sheet form").waitFor({ state: "detached" });
}
