// Questionnaires for the people at this meeting: a link for phones, how many people have answered, and then the result.
import { own } from "../typed";
import { t } from "../words";
import type { Here } from "./here";

export function Questions({ here }: { here: Here }) {
  return (
    <ul class="lines">
      {(here.view.questionnaires ?? []).map((q) => (
        <li key={q.questionnaire}>
          <a
            class={q.open ? "btn btn-primary" : undefined}
            href={`/ask/${encodeURIComponent(here.workspace)}/${encodeURIComponent(q.questionnaire ?? "")}`}
          >
            {t(q.open ? "web/questions-answer" : "web/questions-result")}: {own(q.title ?? "")}
          </a>{" "}
          {t("web/questions-answered", { n: q.answered ?? 0 })}
        </li>
      ))}
    </ul>
  );
}

export function QuestionsOnWall({ here }: { here: Here }) {
  return (
    <>
      {(here.view.questionnaires ?? []).map((q) => (
        <p key={q.questionnaire} class="wall-small">
          {q.open ? (
            own(q.title ?? "")
          ) : (
            <a href={`/ask/${encodeURIComponent(here.workspace)}/${encodeURIComponent(q.questionnaire ?? "")}`}>
              {t("web/questions-result")}: {own(q.title ?? "")}
            </a>
          )}
          . {t("web/questions-answered", { n: q.answered ?? 0 })}
        </p>
      ))}
    </>
  );
}
