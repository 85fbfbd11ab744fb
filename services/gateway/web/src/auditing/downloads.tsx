// The files of a department and its report, at addresses that stay.
import { may } from "../me";
import { type Key, spoken, t } from "../words";
import { Files } from "./files";
import { type Filters, shared, write } from "./filters";

const files: [string, Key][] = [
  ["tavolo.xlsx", "web/file-xlsx"], ["roles-it.csv", "web/file-csv-it"], ["roles.csv", "web/file-csv"], ["roles.sav", "web/file-sav"], ["people-it.csv", "web/file-people"], ["tavolo-data.zip", "web/file-zip"], ["tavolo-votes.json", "web/file-popolo"],
];

// reportAddress is the address of a department's report as a Word file.
export function reportAddress(workspace: string, f: Filters): string {
  const kept = write(shared(f));
  return `/v1/workspaces/${encodeURIComponent(workspace)}/report.docx${kept}${kept ? "&" : "?"}lang=${spoken.value.language}`;
}

export function Downloads({ workspace, f }: { workspace: string; f: Filters }) {
  const kept = write(shared(f)), with_ = (name: string) => `${kept}${kept ? "&" : "?"}lang=${name}`;
  const base = `/v1/workspaces/${encodeURIComponent(workspace)}/export/`, language = spoken.value.language;
  return (
    <>
      <p>{t("web/downloads-what")}</p>
      <ul class="plain-list">
        <li><a href={`/w/${encodeURIComponent(workspace)}/report${with_(language)}`}>{t("web/report")}</a></li>
        <li><a href={reportAddress(workspace, f)} download>{t("web/report-docx")}</a></li>
        {/* For administrators that page is a switch, which is in the settings of a group. */}
        {!may("GRANT_ADMINISTER", workspace, "") && <li><a href={`/w/${encodeURIComponent(workspace)}/influence?lang=${language}`}>{t("web/perceived")}</a></li>}
        <li><a href={`/w/${encodeURIComponent(workspace)}/coding?lang=${language}`}>{t("web/by-hand")}</a></li>
        {files.map(([name, says]) => <li key={name}><a href={`${base}${name}${with_(language)}`} download>{t(says)}</a></li>)}
      </ul>
    </>
  );
}

// Of many departments at once: those of a place, or only some of them.
const ofMany: [string, Key][] = [["tavolo.xlsx", "web/file-xlsx"], ["roles.sav", "web/file-sav"], ["findings-it.csv", "web/file-findings"], ["decisions-it.csv", "web/file-decisions"], ["tavolo-data.zip", "web/file-zip"]];
// Of Table 3 alone.
const ofTable3: [string, Key][] = [["table3-it.csv", "web/file-csv-it"], ["table3.csv", "web/file-csv"], ["table3.sav", "web/file-sav"], ["tavolo.xlsx", "web/file-xlsx"]];

export function DownloadsOf({ place, chosen = "", f, table3 = false }: { place: string; chosen?: string; f: Filters; table3?: boolean }) {
  const of = `place=${place || "nation"}${chosen && `&departments=${chosen.split(",").map(encodeURIComponent).join()}`}`;
  const kept = write({ ...shared(f), place: "" }).replace("?", "&");
  return (
    <>
      <p>{t("web/downloads-what")}</p>
      {!table3 && (
        <ul class="plain-list">
          <li><a href={`/report?${of}${kept}&lang=${spoken.value.language}`}>{t("web/report")}</a></li>
          <li><a href={`/v1/report.docx?${of}${kept}&lang=${spoken.value.language}`} download>{t("web/report-docx")}</a></li>
        </ul>
      )}
      <Files files={(table3 ? ofTable3 : ofMany).map(([name, says]) => ({ href: `/v1/export/${name}?${of}${kept}&lang=${spoken.value.language}`, says }))} />
    </>
  );
}
