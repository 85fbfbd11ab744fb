// Files to download. A file of many departments takes a few seconds, so the page shows how far it is.
import { useState } from "preact/hooks";
import { refusalOf } from "../api";
import { Refused, useSending } from "../parts/form";
import { type Key, t } from "../words";
import { uuid } from "../uuid";

export interface File {
  href: string;
  says: Key;
}

interface Progress {
  done: number;
  all: number;
}

const pollEvery = 400; // ms

// fetchFile downloads a file and reports how many of the server's steps are done.
async function fetchFile(href: string, report: (progress: Progress) => void): Promise<void> {
  const id = uuid();
  const timer = setInterval(async () => {
    const answer = await fetch(`/v1/export/progress/${id}`).catch(() => undefined);
    if (answer?.ok) report((await answer.json()) as Progress);
  }, pollEvery);
  try {
    const answer = await fetch(`${href}&progress=${id}`);
    if (!answer.ok) throw refusalOf(answer.headers.get("Tavolo-Code") ?? "");
    const address = URL.createObjectURL(await answer.blob()),
      link = document.createElement("a");
    link.href = address;
    link.download = /filename="([^"]+)"/.exec(answer.headers.get("Content-Disposition") ?? "")?.[1] ?? "tavolo";
    link.click();
    setTimeout(() => URL.revokeObjectURL(address), 60_000);
  } finally {
    clearInterval(timer);
  }
}

export function Files({ files }: { files: File[] }) {
  const sending = useSending(),
    [progress, report] = useState<Progress>({ done: 0, all: 0 });
  const start = (event: MouseEvent, href: string) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    report({ done: 0, all: 0 });
    void sending.send(() => fetchFile(href, report));
  };
  return (
    <>
      <ul class="plain-list">
        {files.map(({ href, says }) => (
          <li key={href}>
            <a href={href} download onClick={(e) => start(e, href)}>
              {t(says)}
            </a>
          </li>
        ))}
      </ul>
      <div role="status">
        {sending.busy && (
          <p>
            <label for="file-progress">{t("web/file-preparing")}</label>{" "}
            <progress id="file-progress" max={progress.all || 1} value={progress.all ? progress.done : undefined} />
          </p>
        )}
      </div>
      <Refused sending={sending} />
    </>
  );
}
