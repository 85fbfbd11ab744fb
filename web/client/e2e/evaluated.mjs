// The program with everything that evaluators can read: the example minutes, one more decision, a vote without a
// quorum, and a list of areas that the operator added.
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { item, prepareRoom, session, vote } from "./room.mjs";
import { signIn, startTavolo, workspace } from "./tavolo.mjs";

const partition = join(mkdtempSync(join(tmpdir(), "tavolo-areas-")), "two.json");
writeFileSync(
  partition,
  JSON.stringify({
    list: "two",
    version: 3,
    areas: [
      { code: "alps", it: "Alpi e Po", en: "Alps and Po", regions: ["01", "02", "03", "04", "05", "06", "08"] },
      {
        code: "rest",
        it: "Il resto",
        en: "The rest",
        regions: ["07", "09", "10", "11", "12", "13", "14", "15", "16", "17", "18", "19", "20"],
      },
    ],
  }),
);

// noQuorum closes a vote in which no one took part, which no figure counts.
async function noQuorum(tavolo, { people }) {
  const unmet = `${session}:cancello`;
  await tavolo.call("DecisionService/PoseDecision", {
    workspace,
    decision: unmet,
    item,
    question: { clear: "Dipingere il cancello?" },
  });
  await tavolo.call("DecisionService/WriteCharter", {
    workspace,
    decision: unmet,
    charter: {
      rule: {
        method: "METHOD_MAJORITY",
        threshold: { fraction: { numerator: 1, denominator: 2 } },
        base: "BASE_MEMBERS",
        tie: "TIE_STATUS_QUO",
        quorum: { count: 3 },
      },
      ratification: "RATIFICATION_NONE",
    },
  });
  await tavolo.call("DecisionService/OpenVoting", {
    workspace,
    decision: unmet,
    electors: people.map((participant) => ({
      participant,
      standing: "STANDING_BINDING_VOTE",
      weight: "1",
      present: false,
    })),
  });
  await tavolo.call("DecisionService/CloseVoting", { workspace, decision: unmet });
}

export async function startEvaluated() {
  const tavolo = await startTavolo({ more: ["--partition", partition] }),
    seated = await prepareRoom(tavolo);
  await vote(tavolo, seated);
  await noQuorum(tavolo, seated);
  return tavolo;
}

// closeMeeting lets evaluators read the wording of the meeting's decisions.
export const closeMeeting = (tavolo) => tavolo.call("SessionService/CloseSession", { workspace, session });

// evaluatorIn signs an evaluator of the whole department in and returns their browser context.
export async function evaluatorIn(browser, tavolo) {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 900 },
    reducedMotion: "reduce",
    acceptDownloads: true,
  });
  await signIn(context, tavolo, { name: "Rita", grant: "GRANT_READ", whole: true });
  await context.newPage(); // empty: the process stays when a test closes its page, and the next page opens in half the time
  return context;
}

// agreeToResearch records a yes for each member who has not answered, which people from minutes files need to have a row.
export async function agreeToResearch(tavolo, group) {
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", group);
  for (const { participant, consentSources, forgotten } of participants) {
    if (consentSources?.research || forgotten) continue;
    const consents = [{ consent: "research", given: true }];
    await tavolo.call("InitiativeService/StateConsents", { ...group, participant, consents });
  }
}
