// A committee of nine that talks until it agrees. Marta facilitates; the others are listed by name, without a device.
import { timeIn } from "./clock.mjs";
import { everyCheck } from "./screens.mjs";
import { enterAs, open, until, workspace } from "./tavolo.mjs";

export const phone = { width: 360, height: 740 };
export const laptop = { width: 1280, height: 800 };

const sides = {
  Ada: "user",
  Bruno: "user",
  Enzo: "user",
  Franca: "user",
  Giorgio: "family",
  Hanna: "professional",
  Irene: "family",
  Mino: "user",
};

// Mino does not want his name in the minutes.
const consentsOf = (name) => [
  { consent: "name_in_minutes", given: name !== "Mino", version: 3 },
  { consent: "words_in_minutes", given: true, version: 3 },
];

export async function foundCommittee(tavolo, browser, initiative = "comitato") {
  const call = (method, request) => tavolo.call(method, { workspace, ...request });
  await call("InitiativeService/OpenInitiative", { initiative, title: { clear: "Comitato del Centro diurno" } });
  await call("InitiativeService/SetStandingRule", {
    initiative,
    rule: { method: "METHOD_AGREEMENT" },
    lastWord: "LAST_WORD_GROUP",
  });

  const enrolments = Object.entries(sides).map(([name, constituency]) => ({
    name: { clear: name },
    constituency,
    consents: consentsOf(name),
  }));
  await call("InitiativeService/EnrolParticipants", { initiative, byName: true, enrolments });

  const members = async () => (await call("InitiativeService/GetInitiative", { initiative })).participants;

  // join signs a new member in, on a device of their own unless one is given. Entering gives no receipt to wait for.
  const join = async (name, { grant = "GRANT_TAKE_PART", context, ...more } = {}) => {
    context ??= await browser.newContext({ viewport: phone, offlineCopy: true });
    const { secret } = await call("AccountService/Invite", { initiative, grant });
    const consentsGiven = ["name_in_minutes", "words_in_minutes"];
    const entry = { constituency: "user", consentsGiven, consentsVersion: 3, ...more };
    const { memberships } = await enterAs(context, tavolo.base, secret, name, entry);
    const { participant } = memberships.find((m) => m.initiative === initiative);
    await until("the views have the member", async () => (await members()).some((m) => m.participant === participant));
    return { context, participant };
  };
  const marta = await join("Marta", { grant: "GRANT_FACILITATE", constituency: "professional" });

  // prepare announces a meeting for now, with items of these titles.
  let meetings = 0;
  const prepare = async (titles) => {
    const session = `${initiative}:s${++meetings}`;
    const items = titles.map((_, n) => `${initiative}:a${meetings}-${n}`);
    const details = { title: { clear: "Incontro di febbraio" }, place: { clear: "Sala grande" }, minutes: 90 };
    await call("SessionService/PrepareSession", { session, ...details, startsAt: timeIn(0) });
    for (const [n, item] of items.entries())
      await call("ItemService/ProposeItem", { item, title: { clear: titles[n] } });
    await call("SessionService/SetAgenda", { session, items });

    const path = `/w/${workspace}/s/${session}`;
    return {
      session,
      items,
      path,
      view: () => call("SessionService/GetSession", { session }),
      notes: async (item) => {
        const { paragraphs = [] } = await call("SessionService/GetNotebook", { session });
        return paragraphs.filter((p) => !item || p.item === item).map((p) => p.text);
      },
      show: async ({ context }, size = laptop, where = path) => {
        const page = await open(context, tavolo.base, where, "it", []);
        await page.setViewportSize(size);
        return page;
      },
    };
  };

  // hold opens such a meeting, with everyone present.
  const hold = async (titles) => {
    const meeting = await prepare(titles);
    const seats = (await members()).map(({ participant }) => ({ participant }));
    await call("SessionService/OpenSession", { session: meeting.session });
    await call("SessionService/SeatParticipants", { session: meeting.session, seats });
    return meeting;
  };

  return { initiative, call, join, marta, members, prepare, hold };
}

// hasCopy reports whether the browser could show a meeting without a connection. The copy must contain text, and the
// meeting of the page's address if that has one. Beside a notebook, a copy from before the opening does not count.
export const hasCopy = (page, text = "") =>
  page.evaluate(async (wanted) => {
    const [meetings, client] = await Promise.all(["/copy/meetings", "/copy/page"].map((key) => caches.match(key)));
    const kept = (await meetings?.text()) ?? "";
    const session = /\/s\/([^/]+)/.exec(location.pathname)?.[1] ?? "";
    const isCurrent = ({ room }) =>
      room.session.id === session && (room.session.openedAt || !document.querySelector(".console"));
    const hasMeeting = !session || JSON.parse(kept || "{}").groups?.some((group) => group.meetings.some(isCurrent));
    // A page that loads while the worker activates has no controller, but the worker serves the next one.
    const worker = (await navigator.serviceWorker.getRegistration("/"))?.active;
    return Boolean(worker?.state === "activated" && client && hasMeeting) && kept.includes(wanted);
  }, text);

// withoutOfflineCopy takes service workers from a context, as plain HTTP does. Its notebooks then save the work of
// starting a worker, and of storing the page at each change.
export async function withoutOfflineCopy(context) {
  if (!everyCheck) await context.addInitScript(() => delete Navigator.prototype.serviceWorker);
  return context;
}
