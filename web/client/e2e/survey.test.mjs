// A research team surveys departments: the questions come from LimeSurvey, the list from a table. Directors answer from
// the invitation, stop, and continue on another device.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { answerQuestions } from "./forms.mjs";
import { mailbox } from "./mailbox.mjs";
import { plainReader } from "./screens.mjs";
import { initiative, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const phone = { javaScriptEnabled: false, viewport: { width: 360, height: 740 } };
const letters = [];
let tavolo, browser, mail, read;
before(async () => {
  mail = await mailbox(letters, (to) => !to.includes("torrino"));
  const smtp = [
    "--smtp",
    `smtp://127.0.0.1:${mail.port}`,
    "--smtp-from",
    "avvisi@casa.example.it",
    "--news-every",
    "300ms",
  ];
  [tavolo, browser] = await Promise.all([startTavolo({ more: smtp }), startBrowser()]);
  read = plainReader(browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
  mail?.server.close();
});

// press also waits for the page that a form leads to.
async function press(page, name) {
  await page.getByRole("button", { name, exact: true }).click();
  await page.waitForLoadState();
}

const readable = (page, what) => read(page.context(), page.url().replace(/[?&]lang=[^&#]*/, ""), what);

// row and table write the tables of a LimeSurvey file.
const row = (fields) =>
  `<row>${Object.entries(fields)
    .map(([k, v]) => `<${k}><![CDATA[${v}]]></${k}>`)
    .join("")}</row>`;
const table = (name, ...rows) => `<${name}><rows>${rows.map(row).join("")}</rows></${name}>`;
const question = (qid, type, title, order, relevance = "1") => ({
  qid,
  parent_qid: 0,
  sid: 7,
  gid: 1,
  type,
  title,
  question_order: order,
  relevance,
});
const words = (qid, text) => ({ id: qid, qid, question: text, language: "it" });
const limeSurvey = `<?xml version="1.0" encoding="UTF-8"?><document><LimeSurveyDocType>Survey</LimeSurveyDocType>
<DBVersion>640</DBVersion>${table("surveys", { sid: 7, language: "it" })}${table("groups", { gid: 1, group_order: 1 })}
${table("surveys_languagesettings", { surveyls_language: "it", surveyls_title: "Indagine di prova" })}
${table(
  "questions",
  question(1, "L", "ruolo", 1),
  question(2, "N", "quanti", 2, 'ruolo.NAOK == "D"'),
  question(3, "T", "perche", 3, "quanti.NAOK > 3"),
  question(4, "|", "file", 4),
)}
${table(
  "question_l10ns",
  words(1, "Che ruolo hanno gli utenti?"),
  words(2, "Quanti utenti decidono?"),
  words(3, "Perché?"),
  words(4, "Un allegato"),
)}
${table("answers", ...["N", "C", "D", "A"].map((code, i) => ({ aid: i + 1, qid: 1, code, sortorder: i })))}
${table(
  "answer_l10ns",
  ...["Nessuno", "Li sentiamo", "Decidono", "Altro"].map((answer, i) => ({
    id: i + 1,
    aid: i + 1,
    answer,
    language: "it",
  })),
)}</document>`;

test("A survey goes from LimeSurvey to the tables", async () => {
  const team = await browser.newContext(phone);
  await signIn(team, tavolo, { name: "Giulia" });
  const page = await team.newPage();
  await page.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/questions/new?lang=it`);
  await page.getByText("Hai già le domande?", { exact: false }).click();
  const file = page.getByLabel("Hai le domande in LimeSurvey?", { exact: false });
  await file.setInputFiles({ name: "wrong.lss", mimeType: "text/xml", buffer: Buffer.from("no survey") });
  await press(page, "Prendi le domande");
  await page.getByRole("alert").waitFor();
  await page.getByText("Hai già le domande?", { exact: false }).click();
  await file.setInputFiles({ name: "indagine.lss", mimeType: "text/xml", buffer: Buffer.from(limeSurvey) });
  await press(page, "Prendi le domande");
  await page.getByText("Manca la domanda 4 (file)", { exact: false }).waitFor();
  await page.getByText("La domanda 3 (perche) ora si fa a tutti.", { exact: false }).waitFor();
  assert.equal(await page.getByLabel("Che cosa chiedete?").count(), 3);
  await page.getByLabel("È una domanda dell'indagine 2025?", { exact: false }).first().selectOption("role");

  // A wrong row refuses the whole table, and the form keeps everything.
  await page.getByLabel("Chi può rispondere?").or(page.getByLabel("Solo alcune persone")).last().check();
  await page.getByText("Scegli le persone").click();
  const csv = (torino) => `Nome;E-mail;Regione;Residenti;Territorio
DSM Torino;${torino};Piemonte;300.000;sì
DSM Bari;bari@example.it;Puglia;200000;sì
DSM Trento;trento@example.it;Trento;100000;sì
Ospedale;ospedale@example.it;Lazio;;no\n`;
  const upload = async (text) => {
    await page
      .getByLabel("Hai la tabella in un file?", { exact: false })
      .setInputFiles({ name: "lista.csv", mimeType: "text/csv", buffer: Buffer.from(text) });
    await press(page, "Leggi la tabella");
  };
  await upload(csv("torino.example.it"));
  await page.getByText("Riga 2, DSM Torino: «torino.example.it» non è un indirizzo e-mail.").waitFor();
  await upload(csv("torrino@example.it"));
  assert.match(
    await page.getByLabel("Delle organizzazioni?", { exact: false }).inputValue(),
    /DSM Bari\tbari@example.it/,
  );
  await page.getByRole("radio", { name: "Sì Il gruppo legge chi ha risposto che cosa." }).check();
  await page.getByRole("radio", { name: "45 giorni" }).check();
  await press(page, "Apri il questionario");
  const result = page.url().split("?")[0];

  await until("three invitations", () => letters.length === 3);
  await until("the wrong address", async () =>
    (await team.request.get(`${result}?lang=it`).then((r) => r.text())).includes("Indirizzo sbagliato"),
  );
  await page.goto(result);
  assert.match(await page.locator("main").innerText(), /Indirizzo sbagliato: torrino@example\.it/);
  await readable(page, "survey-open");
  await page.getByText("Aggiungi organizzazioni, o correggi un indirizzo").click();
  await page.getByLabel("Delle organizzazioni?", { exact: false }).fill("DSM Torinno; torino@example.it");
  await press(page, "Aggiungi e invita");
  await page.getByText("«DSM Torinno» non è nella lista.", { exact: false }).waitFor();
  await page.getByLabel("Delle organizzazioni?", { exact: false }).fill("DSM Torino; torino@example.it");
  await press(page, "Aggiungi e invita");
  await until("the corrected invitation", () => letters.some((l) => l.to.includes("<torino@")));

  // The director opens the link on a phone, answers the first question and stops.
  const letter = (to) => letters.find((l) => l.to.includes(to)).text;
  const link = /http\S+#\S+/.exec(letter("trento"))[0],
    code = /codice (\S+ \S+)\./.exec(letter("trento"))[1];
  const first = await (await browser.newContext({ viewport: phone.viewport, locale: "it" })).newPage();
  await first.goto(link);
  await first.getByText("Rispondi per: DSM Trento").waitFor();
  assert.doesNotMatch(first.url(), /#./, "the code stays in the address");
  await readable(first, "survey-code");
  await first.getByLabel("Decidono").check();
  if (process.env.SHOTS) await first.screenshot({ path: `${process.env.SHOTS}/survey-question.png`, fullPage: true });
  await press(first, "Fermati qui, continua dopo");
  await first.getByText("Non hai ancora finito. Le risposte date fin qui sono salvate.").waitFor();
  if (process.env.SHOTS) await first.screenshot({ path: `${process.env.SHOTS}/survey-stopped.png`, fullPage: true });
  assert.equal(await first.getByRole("button", { name: "Continua: mancano 2 domande" }).count(), 1);

  // With the code on another device, without JavaScript, the answers are still there.
  const second = await (await browser.newContext({ ...phone, locale: "it" })).newPage();
  await second.goto(`${tavolo.base}/rispondi?lang=it`);
  await second.getByRole("textbox").fill(code);
  await press(second, "Avanti");
  await second.getByLabel("Quanti utenti decidono?").fill("5");
  await press(second, "Avanti");
  await second.getByLabel("Perché?").fill("Sono nel consiglio");
  await press(second, "Invia le risposte");
  // The other directors are not asked for the number.
  for (const to of ["bari", "<torino"]) {
    const [, typed] = /codice (\S+ \S+)\./.exec(letter(to)),
      answers = ["Li sentiamo", "Sono nel consiglio"];
    await answerQuestions(await browser.newContext(), `${tavolo.base}/rispondi`, answers, typed);
  }

  await tavolo.call("RoleService/ListRoles", { workspace, caughtUp: true }); // a form's answers have no receipt to wait for
  await page.goto(result);
  const progress = await page.locator("main").innerText();
  assert.match(progress, /Tutte[\s\S]*3 su 4 \(75,0 %\)[\s\S]*600\.000 su 600\.000/);
  assert.doesNotMatch(progress, /Decidono|consiglio/, "the team reads answers before the close");
  await page.getByText("Chiudi prima, o annulla").click();
  await press(page, "Chiudi adesso");
  await page.goto(result);
  const text = (await page.locator("main").innerText()).replace(/\s+/g, " ");
  assert.match(text, /Li sentiamo n ?2 % ?66,7 Indagine 2025 ?35 su 61 \(57,4 %\)/);
  assert.match(text, /Base: 1\. Non chiesto: 2\. Senza risposta: 0\.|DSM Trento: 5/);
  assert.match(text, /DSM Trento: Sono nel consiglio/);
  await readable(page, "survey-result");
  for (const name of ["answers", "tables", "codebook", "questions"])
    for (const end of ["csv", "sav", "xlsx"]) {
      const download = await team.request.get(
        `${result.replace("/w/", "/v1/workspaces/").replace("/q/", "/questionnaires/")}/${name}.${end}`,
      );
      assert.equal(download.status(), 200, `${name}.${end}`);
      if (name + end === "answerscsv")
        assert.deepEqual((await download.text()).split("\r\n"), [
          "q1,q2,region,q3,respondent",
          "2,-8,16,Sono nel consiglio,DSM Bari",
          "2,-8,01,Sono nel consiglio,DSM Torino",
          "3,5,22,Sono nel consiglio,DSM Trento",
          "",
        ]);
    }
});
