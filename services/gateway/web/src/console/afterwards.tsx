// The notes of a closed meeting, which facilitators correct until its minutes are approved.
import { useEffect } from "preact/hooks";
import { runs } from "../me";
import { type Here, agendaOf } from "../meeting/here";
import { Loading, Section } from "../parts/screen";
import { titleOf } from "../parts/summary";
import { address } from "../route";
import { t } from "../words";
import { useBook } from "./book";
import { Notes } from "./notes";
import { RefusedEntries } from "./refused";
import { sendDrafts } from "./unfinished";
import "./notes.css";

// Afterwards also sends what a tab left unfinished, and shows refused entries to a person who no longer takes the notes.
export function Afterwards({ here }: { here: Here }) {
  useEffect(() => sendDrafts(here), []);

  const mayCorrect = here.closed && runs(here.workspace, here.initiative) && !here.view.session?.approval?.approvedAt;
  return (
    <>
      <RefusedEntries here={here} />
      {mayCorrect && agendaOf(here.view).length > 0 && (
        <Section id="notes" title={t("web/notes")}>
          <p class="hint">{t("web/notes-afterwards")}</p>
          <Corrections here={here} />
          <a class="link" href={`${address.session(here.workspace, here.session)}/attendance`}>
            {t("web/notes-attendance")}
          </a>
        </Section>
      )}
    </>
  );
}

function Corrections({ here }: { here: Here }) {
  const { book } = useBook(here);

  // The minutes lead here with ?notes.
  useEffect(() => {
    if (book && new URLSearchParams(location.search).has("notes")) document.getElementById("notes")?.scrollIntoView();
  }, [book === undefined]);

  if (!book) return <Loading />;

  return (
    <>
      {agendaOf(book.view).map((item) => (
        <div key={item.id} class="corrected-notes">
          <h3>{titleOf(item)}</h3>
          <Notes book={book} item={item} isActive />
        </div>
      ))}
    </>
  );
}
