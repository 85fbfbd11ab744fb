// Photos and PDFs of a session, such as the board or a text under discussion. The person who added one can delete it;
// the facilitator can hide it and has to give a reason.
import { useRef, useState } from "preact/hooks";
import { Refusal, ask, upload, useAsked } from "../api";
import type { DocumentViewJson } from "../gen/tavolo/api/v1/record_pb";
import { announce } from "../parts/announce";
import { Button, Field, Form } from "../parts/form";
import { named } from "../parts/people";
import { Empty } from "../parts/screen";
import { Fold } from "../preparing/fold";
import { address } from "../route";
import { own } from "../typed";
import { uuid } from "../uuid";
import { OwnReaders } from "../parts/ownreaders";
import { t } from "../words";
import { Trouble, useDoing } from "./doing";
import type { Here } from "./here";
import { shrink } from "./shrink";

// The maximum size in megabytes. Keep it equal to the limit in pkg/domain/session/document.go.
const most = 8;
const mega = 1 << 20;

export function Documents({ here }: { here: Here }) {
  const all = (here.view.documents ?? []).filter((d) => d.gone !== "WORDS_GONE_WITHDRAWN");
  return (
    <>
      {all.length === 0 ? (
        <Empty>{t("web/photos-none")}</Empty>
      ) : (
        <ul class="lines">
          {all.map((d) => (
            <Document key={d.number} here={here} document={d} />
          ))}
        </ul>
      )}
      {(here.takesPart || here.facilitates) && (
        <Fold id="document-add" label={t("web/photo-add")}>
          {(close) => <Add here={here} done={close} />}
        </Fold>
      )}
    </>
  );
}

// Reason shows why a document was hidden. The live document does not contain the reason, so this device requests it.
function Reason({ here, document: d }: { here: Here; document: DocumentViewJson }) {
  const of = { workspace: here.workspace, session: here.session };
  const asked = useAsked(`hidden document ${d.number} ${here.view.sequence}`, (signal) =>
    ask("SessionService/GetSession", of, signal),
  );
  const why = d.hiddenReason || asked.data?.documents?.find((x) => x.number === d.number)?.hiddenReason;
  return why ? <span class="under">{t("web/photo-hidden-why", { why })}</span> : null;
}

function Document({ here, document: d }: { here: Here; document: DocumentViewJson }) {
  const doing = useDoing(),
    of = { workspace: here.workspace, session: here.session, number: d.number ?? 0 },
    id = `document-${d.number}`;
  const forgotten = d.gone === "WORDS_GONE_FORGOTTEN",
    hidden = forgotten || d.gone === "WORDS_GONE_HIDDEN",
    yours = d.by ? d.by === here.mine : here.facilitates,
    what = d.title ?? "",
    page = `${address.session(here.workspace, here.session)}/documents/${d.number}`;
  return (
    <li>
      <strong class="text">{hidden ? t(forgotten ? "web/photo-forgotten" : "web/photo-hidden") : own(what)}</strong>
      {d.by && <span class="under">{t("web/photo-by", { who: named(here.all, d.by) })}</span>}
      {hidden && (yours || here.facilitates) && <Reason here={here} document={d} />}
      {!hidden &&
        (d.kind === "DOCUMENT_KIND_PDF" ? (
          <a href={page} download>
            {t("web/photo-open")}
          </a>
        ) : (
          <details class="fold">
            <summary>{t("web/photo-look")}</summary>
            <img class="img-fluid" src={page} alt={what} loading="lazy" />
          </details>
        ))}
      <div class="buttons">
        {yours && !forgotten && (
          <Fold id={`${id}-withdraw`} label={t("web/photo-withdraw")} name={t("web/photo-withdraw-of", { what })}>
            {() => (
              <>
                <p>{t("web/photo-withdraw-what")}</p>
                <Button
                  look="away"
                  busy={doing.busy}
                  onClick={() =>
                    void doing
                      .tell("SessionService/WithdrawDocument", of)
                      .then((went) => went && announce({ key: "web/photo-withdrawn" }))
                  }
                >
                  {t("web/photo-withdraw-yes")}
                </Button>
              </>
            )}
          </Fold>
        )}
        {here.facilitates && hidden && !forgotten && (
          <Button
            look="plain"
            busy={doing.busy}
            onClick={() => void doing.tell("SessionService/HideDocument", { ...of, show: true })}
          >
            {t("web/photo-show")}
          </Button>
        )}
        {here.facilitates && !hidden && (
          <Fold id={`${id}-hide`} label={t("web/photo-hide")} name={t("web/photo-hide-of", { what })}>
            {(close) => (
              <Hide
                id={id}
                send={(why) =>
                  doing
                    .tell("SessionService/HideDocument", { ...of, reason: { clear: why } })
                    .then((went) => went && close())
                }
                close={close}
              />
            )}
          </Fold>
        )}
      </div>
      <Trouble of={doing} all={here.all} />
    </li>
  );
}

function Hide({ id, send, close }: { id: string; send: (why: string) => Promise<unknown>; close: () => void }) {
  const [why, set] = useState("");
  return (
    <Form
      action={t("web/photo-hide")}
      label={t("web/photo-hide")}
      cancel={close}
      check={() => (why.trim() ? {} : { [`${id}-why`]: { key: "web/photo-hide-missing" } })}
      send={() => send(why.trim())}
    >
      <Field
        id={`${id}-why`}
        label={t("web/photo-hide-why")}
        hint={t("web/photo-hide-hint")}
        value={why}
        set={set}
        max={500}
      />
    </Form>
  );
}

function Add({ here, done }: { here: Here; done: () => void }) {
  const [title, set] = useState(""),
    file = useRef<HTMLInputElement>(null),
    id = useRef(uuid());
  const send = async () => {
    const chosen = file.current?.files?.[0];
    if (!chosen) return;
    const content = await shrink(chosen);
    if (content.size > most * mega)
      throw new Refusal({ key: "web/photo-large", with: { size: Math.ceil(content.size / mega), most } });
    const form = new FormData();
    form.append("command", id.current); // a retry sends the same id, so that it counts once
    form.append("text", title.trim());
    form.append("file", content, "file"); // not the original name, which may be private
    await upload(
      `/v1/workspaces/${encodeURIComponent(here.workspace)}/sessions/${encodeURIComponent(here.session).replaceAll("%3A", ":")}/documents`,
      form,
      id.current,
    );
    announce({ key: "web/photo-added" });
    done();
  };
  return (
    <Form
      action={t("web/photo-save")}
      label={t("web/photo-add")}
      cancel={done}
      send={send}
      check={() => ({
        ...(!file.current?.files?.length && { "document-file": { key: "web/photo-file-missing" } as const }),
        ...(!title.trim() && { "document-title": { key: "web/photo-title-missing" } as const }),
      })}
    >
      <div class="ask">
        <label for="document-file">{t("web/photo-file")}</label>
        <p class="hint" id="document-file-hint">
          {t("web/photo-file-hint", { most })}
        </p>
        <input
          ref={file}
          type="file"
          id="document-file"
          class="form-control"
          accept="image/*,application/pdf"
          aria-describedby="document-file-hint"
        />
      </div>
      <Field
        id="document-title"
        label={t("web/photo-title")}
        hint={t("web/photo-title-hint")}
        value={title}
        set={set}
        max={200}
      />
      <OwnReaders named line="web/who-reads-document" />
    </Form>
  );
}
