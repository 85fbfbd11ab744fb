// The focus groups and questionnaires that prepared an item. Their respondents count as heard, so the group sees what
// they said before it decides.
import { ask, useAsked } from "../api";
import type { QuestionViewJson } from "../gen/tavolo/api/v1/asking_pb";
import type { ItemSourceJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ThemesViewJson } from "../gen/tavolo/api/v1/themes_pb";
import { runs } from "../me";
import { Trouble, useDoing } from "../meeting/doing";
import type { Here } from "../meeting/here";
import { isGone } from "../meeting/said";
import { Button } from "../parts/form";
import { Many } from "../parts/many";
import { Problem } from "../parts/screen";
import { sourceLinks } from "../parts/sourcelinks";
import { own } from "../typed";
import { number, t } from "../words";

const firstTexts = 3;

interface Of {
  book: Here;
  item: ItemViewJson;
}

const keyOf = (source: ItemSourceJson): string => `${source.questionnaire} ${source.session} ${source.title}`;

export function Sources({ book, item, isActive }: Of & { isActive: boolean }) {
  return (
    <>
      {(item.sources ?? []).map((source) => (
        <div key={keyOf(source)} class="heard">
          {sourceLinks(book.workspace, [source])}
          {isActive &&
            (source.open ? (
              <StillOpen here={book} source={source} />
            ) : (
              <Heard book={book} item={item} source={source} />
            ))}
        </div>
      ))}
    </>
  );
}

// OpenQuestionnaires stands in each sheet that leads to a decision, because open answers give no role.
export function OpenQuestionnaires({ book, item }: Of) {
  return (
    <>
      {(item.sources ?? [])
        .filter((source) => source.open)
        .map((source) => (
          <div key={keyOf(source)} class="heard">
            {sourceLinks(book.workspace, [source])}
            <StillOpen here={book} source={source} />
          </div>
        ))}
    </>
  );
}

function StillOpen({ here, source }: { here: Here; source: ItemSourceJson }) {
  const { questionnaire = "", answered = 0, tooFewAnswers } = source;
  const doing = useDoing();
  const close = () =>
    void doing.tell("QuestionnaireService/CloseQuestionnaire", { workspace: here.workspace, questionnaire });

  const mayClose = runs(here.workspace, here.initiative);

  return (
    <>
      <p>
        {answered > 0 && t("web/source-answered", { n: answered })}{" "}
        {t(mayClose ? "web/source-open" : "web/source-open-ask")}
      </p>
      {mayClose && tooFewAnswers && <p>{t("web/source-too-few")}</p>}
      {mayClose && (
        <Button look="plain" busy={doing.busy} onClick={close}>
          {t("web/source-close")}
        </Button>
      )}
      <Trouble of={doing} all={here.all} />
    </>
  );
}

interface Findings {
  questions: QuestionViewJson[];
  themes?: ThemesViewJson | undefined;
  texts?: string[];
}

async function loadFindings({ book, item }: Of, source: ItemSourceJson, signal: AbortSignal): Promise<Findings> {
  const { workspace, initiative } = book;
  const { questionnaire, session, stated } = source;
  if (stated) return { questions: stated.questions ?? [] };

  if (questionnaire) {
    const request = { workspace, initiative, questionnaire, atLeastSequence: book.view.sequence ?? "0" };
    const { questionnaires = [] } = await ask("QuestionnaireService/ListQuestionnaires", request, signal);
    return { questions: questionnaires[0]?.questions ?? [] };
  }

  const focusGroup = await ask(
    "SessionService/GetSession",
    { workspace, session: session ?? "", withoutLists: true },
    signal,
  );
  const said = focusGroup.items?.find(({ id }) => id === item.id)?.contributions ?? [];
  return { questions: [], themes: focusGroup.themes, texts: said.flatMap((c) => (c.text && !isGone(c) ? c.text : [])) };
}

function Heard({ book, item, source }: Of & { source: ItemSourceJson }) {
  const asked = useAsked(keyOf(source), (signal) => loadFindings({ book, item }, source, signal));
  const { questions = [], themes, texts } = asked.data ?? {};

  return (
    <>
      {source.answered ? (
        <p>{t(source.focusGroup ? "web/source-spoke" : "web/source-answered", { n: source.answered })}</p>
      ) : null}
      <Problem asked={asked} />
      <Texts themes={themes} texts={texts} />
      <Many all={questions} first={firstTexts} of="texts">
        {(some) => some.map((question) => <Answers key={question.code} question={question} />)}
      </Many>
    </>
  );
}

// Answers leaves out the counts that the server hides to protect respondents. The questionnaire's page explains them.
function Answers({ question }: { question: QuestionViewJson }) {
  const counted = (question.options ?? []).filter((o) => o.people && !o.bound && !o.almostAll);
  return (
    <div>
      <p>
        <b>{own(question.text ?? "")}</b>{" "}
        {counted
          .map((option) => `${own(option.title || option.code || "")}: ${number(option.people ?? 0)}`)
          .join(" · ")}
      </p>
      {counted.length === 0 && !question.texts?.length && <p class="small">{t("web/source-see-page")}</p>}
      <Texts themes={question.themes} texts={question.texts} />
    </div>
  );
}

function Texts({
  themes,
  texts = [],
}: Omit<Findings, "questions"> | (Pick<Findings, "themes"> & { texts: string[] | undefined })) {
  const lines = themes?.themes?.map((theme) => theme.text ?? "") ?? texts;
  if (lines.length === 0) return null;

  return (
    <Many all={[...new Set(lines)]} first={firstTexts} of="texts">
      {(some) => (
        <ul>
          {some.map((line) => (
            <li key={line} class="text">
              {line}
            </li>
          ))}
        </ul>
      )}
    </Many>
  );
}
