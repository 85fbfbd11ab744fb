// Says in one line whom a request goes to and by when, and asks for both when that line is changed.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { FieldNames } from "../marks/fields";
import { Button, Check, Choice, Field, focusOn } from "../parts/form";
import { nearDay } from "../record/weekday";
import { t } from "../words";
import { type RequestTerms, maxBody, termsProblems } from "../record/requestterms";

interface Props {
  id: string;
  value: RequestTerms;
  set: (terms: RequestTerms) => void;
  // A member answers for the management, so a request to it needs no sending.
  reachesManagement: boolean;
  // A correction cannot change the time for the answer, or whether it is a question.
  keepsDay?: boolean;
  keepsKind?: boolean;
  // Further questions, which appear with the others.
  children?: ComponentChildren;
}

export function RequestFields({ id, value, set, reachesManagement, keepsDay, keepsKind, children }: Props) {
  const [isOpened, setOpened] = useState(false);
  const { body, isQuestion, answerBy } = value;
  const open = () => {
    setOpened(true);
    requestAnimationFrame(() => focusOn(`${id}-to`));
  };
  const change = (changed: Partial<RequestTerms>) => {
    setOpened(true);
    set({ ...value, ...changed });
  };
  const isSentAtOnce = reachesManagement && body === undefined;

  if (!isOpened && Object.keys(termsProblems(id, value)).length === 0) {
    return (
      <p class="over-fact">
        <span>
          <b>{body === undefined ? t("web/ask-to-management") : t("web/ask-to-body", { body })}</b>{" "}
          {isQuestion && `${t("web/ask-question")}. `}
          {!keepsDay && t(isSentAtOnce ? "web/ask-by" : "web/ask-by-if-sent", { day: nearDay(answerBy) })}
        </span>
        <Button look="small" class="as-text" name={t("web/ask-change")} onClick={open}>
          {t("web/sheet-change")}
        </Button>
      </p>
    );
  }

  return (
    <>
      <div class="side-by-side">
        <Choice
          id={`${id}-to`}
          label={t("web/ask-to")}
          value={body === undefined ? "management" : "others"}
          set={(to) => change({ body: to === "management" ? undefined : "" })}
          options={[
            { value: "management", label: t("web/agree-management") },
            { value: "others", label: t("web/ask-others") },
          ]}
        />
      </div>
      {body !== undefined && (
        <Field
          id={`${id}-body`}
          label={t("web/ask-body")}
          hint={t("web/ask-body-hint")}
          value={body}
          set={(body) => change({ body })}
          max={maxBody}
        />
      )}
      {body !== undefined && <FieldNames field={`${id}-body`} text={body} />}
      {!keepsDay && (
        <Field
          id={`${id}-day`}
          type="date"
          draft={false}
          label={t("web/ask-day")}
          hint={!isSentAtOnce && t("web/ask-day-hint")}
          value={answerBy}
          set={(answerBy) => change({ answerBy })}
        />
      )}
      {!keepsKind && (
        <Check
          id={`${id}-question`}
          label={t("web/ask-question")}
          hint={t("web/ask-question-hint")}
          value={isQuestion}
          set={(isQuestion) => change({ isQuestion })}
        />
      )}
      {children}
    </>
  );
}
