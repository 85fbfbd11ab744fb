// Fills the draft from existing minutes, given as text or as a file. The server reads them and stores nothing.
import { useState } from "preact/hooks";
import { ask, refusalOf } from "../api";
import type { ReadDocumentResponseJson } from "../gen/tavolo/api/v1/draft_pb";
import { Button, Field, Refused, useSending } from "../parts/form";
import { Chip } from "../sheets/chips";
import { own } from "../typed";
import { day, t } from "../words";

const most = 8 << 20; // bytes; the same limit as in pkg/formats/minutesdraft
const megabytes = (bytes: number): number => Math.ceil(bytes / 2 ** 20);

// Brought is the text or file that was read, with the chosen sheet and day. It exists only in the memory of this
// page.
export interface Brought {
  text?: string;
  name?: string;
  file?: string;
  sheet?: string;
  day?: string;
}

const inBase64 = (file: File): Promise<string> =>
  new Promise((done, fail) => {
    const r = new FileReader();
    r.onload = () => done(String(r.result).replace(/^[^,]*,/, ""));
    r.onerror = () => fail(r.error);
    r.readAsDataURL(file);
  });

export function Bring({
  workspace,
  initiative,
  found,
}: {
  workspace: string;
  initiative: string;
  found: (d: ReadDocumentResponseJson, from: Brought) => Promise<void>;
}) {
  const [text, setText] = useState(""),
    sending = useSending();
  const put = (what: Brought) =>
    ask("MinutesService/ReadDocument", { workspace, initiative, ...what }).then((d) => found(d, what));
  const take = (e: Event) => {
    const input = e.currentTarget as HTMLInputElement,
      file = input.files?.[0];
    input.value = "";
    if (!file) return;
    void sending.send(async () => {
      if (file.size > most) throw refusalOf("draft/too-large", { found: megabytes(file.size), most: megabytes(most) });
      return put({ name: file.name, file: await inBase64(file) });
    });
  };
  return (
    <>
      <p class="hint">{t("web/past-bring-what")}</p>
      <div class="ask">
        <label for="past-file">{t("web/past-file")}</label>
        <p class="hint" id="past-file-hint">
          {t("web/past-file-hint")}
        </p>
        <input
          type="file"
          id="past-file"
          class="form-control"
          accept=".txt,.md,.docx,.odt,.pdf,.p7m,.xlsx,.ods,.csv"
          aria-describedby="past-file-hint"
          onChange={take}
        />
      </div>
      <Field id="past-text" label={t("web/past-text")} value={text} set={setText} lines={5} />
      <p class="buttons">
        <Button
          look="plain"
          busy={sending.busy}
          onClick={() => {
            if (text.trim()) void sending.send(() => put({ text }));
          }}
        >
          {t("web/past-read")}
        </Button>
      </p>
      <Template />
      <Refused sending={sending} />
    </>
  );
}

// Parts offers the sheets of a workbook or the days of a register. A tap on the one that was read confirms it.
export function Parts({
  label,
  all,
  read,
  open,
  choose,
}: {
  label: string;
  all: string[];
  read: string;
  open: boolean;
  choose: (one: string) => Promise<unknown>;
}) {
  const sending = useSending();
  if (all.length < 2) return null;
  return (
    <fieldset class={open ? "guess is-unseen" : "ask"}>
      <legend>{label}</legend>
      <p class="pills">
        {all.map((one) => (
          <Chip key={one} on={one === read} press={() => void sending.send(() => choose(one))}>
            {/^\d{4}-\d\d-\d\d$/.test(one) ? day(one) : own(one)}
          </Chip>
        ))}
      </p>
      <Refused sending={sending} />
    </fieldset>
  );
}

// Template links to empty tables for spreadsheet programs: one row a person, one column a decision.
const Template = () => (
  <p>
    {t("web/past-template")}{" "}
    {[
      ["xlsx", "Excel"],
      ["ods", "LibreOffice"],
      ["csv", "CSV"],
    ].map(([end, program], i) => (
      <>
        {i > 0 && ", "}
        <a key={end} href={`/past-meeting.${end}`} download={`tavolo.${end}`}>
          {program}
        </a>
      </>
    ))}
  </p>
);
