// Citing figures: a permanent address that keeps showing the same figures, and a sentence for a list of references.
import { useState } from "preact/hooks";
import { refusalOf } from "../api";
import { copy } from "../parts/copy";
import { Button, Refused, useSending } from "../parts/form";
import { spoken, t } from "../words";
import { type Filters, shared, write } from "./filters";

interface Snapshot {
  name: string;
  address: string;
  file: string;
  sha256: string;
  citation: string;
}

// take asks for the snapshot of a department, or without one that of Table 3 of a place.
async function take(workspace: string, f: Filters): Promise<Snapshot> {
  const kept = write(shared(f)).replace("?", "&"),
    of = `&place=${f.place || "nation"}${f.ws && `&departments=${encodeURIComponent(f.ws)}`}`,
    base = workspace ? `/v1/workspaces/${encodeURIComponent(workspace)}/snapshot` : "/v1/table3/snapshot",
    address = `${base}?lang=${spoken.value.language}${kept}${workspace ? "" : of}`;
  const answer = await fetch(address).catch(() => undefined);
  if (!answer?.ok) throw refusalOf(answer?.headers.get("Tavolo-Code") ?? "");
  return (await answer.json()) as Snapshot;
}

interface Props {
  workspace: string;
  f: Filters;
}

// Cite offers a citation of the selected figures. It starts afresh when the selection changes, so that a citation never
// stands beside other figures than its own.
export function Cite({ workspace, f }: Props) {
  return <Citation key={JSON.stringify([workspace, f])} workspace={workspace} f={f} />;
}

function Citation({ workspace, f }: Props) {
  const sending = useSending(),
    [made, setMade] = useState<Snapshot>();
  return (
    <>
      <p>{t("web/cite-what")}</p>
      <p class="buttons">
        <Button
          look="plain"
          busy={sending.busy}
          onClick={() => void sending.send(async () => setMade(await take(workspace, f)))}
        >
          {t("web/cite-make")}
        </Button>
      </p>
      <Refused sending={sending} />
      {made && (
        <div role="status" class="block">
          <label for="citation">{t("web/cite-text")}</label>
          <textarea
            id="citation"
            class="form-control"
            readOnly
            rows={4}
            value={made.citation}
            onFocus={(e) => e.currentTarget.select()}
          />
          <p class="buttons">
            <Button onClick={() => void copy("citation", "web/cite-copied", "web/cite-copy-yourself")}>
              {t("web/cite-copy")}
            </Button>
          </p>
          <p class="under">
            <a href={made.address}>{t("web/cite-page")}</a> · <a href={made.file}>{t("web/cite-file")}</a>
          </p>
          <p class="hint">{t("web/cite-sum")}</p>
          <p>
            <code class="long">{made.sha256}</code>
          </p>
        </div>
      )}
    </>
  );
}
