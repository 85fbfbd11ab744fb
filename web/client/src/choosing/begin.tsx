// The form that opens a vote among several options: the question, one option a line, and the voting method. The ledger
// adds the group's quorum and voters. The room reads the vote before a second tap opens it.
import { useState } from "preact/hooks";
import { type Announcement, useAnnouncer, useAnnouncing } from "../deciding/announcing";
import { KindFields } from "../deciding/kindfields";
import { type VoteKind, kindProblems, kindTerms } from "../deciding/votekind";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { MethodJson, TieJson } from "../gen/tavolo/event/v1/decision_pb";
import { FieldNames } from "../marks/fields";
import { Act } from "../meeting/doing";
import { Check, Choice, Field, Form, type Problems } from "../parts/form";
import { Heading } from "../parts/heading";
import { own } from "../typed";
import { t } from "../words";
import { none, titleOf } from "./marks";
import { Blindly } from "../blind/later";
import { Secretly } from "./secretly";
import "../deciding/decide.css";

export interface BeginProps {
  workspace: string;
  // Full ids.
  session: string;
  item: string;
  // Whether users of the services have a vote: only then can the vote require their consent.
  users: boolean;
  // The number of people who have a vote.
  voters: number;
  // A tied decision, to vote again among its tied options.
  again?: DecisionViewJson;
  // A prepared vote to change. The form saves it; it is opened elsewhere, like every prepared vote.
  posed?: DecisionViewJson;
  // The group's usual kind. A prepared vote keeps its own.
  usual?: VoteKind;
  posing?: (decision: string) => void;
  close: () => void;
}

const most = 20,
  dots = 5;

const focus = (element: HTMLElement | null) => element?.focus();

export function Begin({ workspace, session, item, users, voters, again, posed, usual, posing, close }: BeginProps) {
  const before = (posed ?? again)?.options?.filter((o) => o.id !== none && (posed || o.tied)).map(titleOf) ?? [],
    was = posed?.charter?.rule;
  const [question, setQuestion] = useState((posed ?? again)?.question ?? ""),
    [titles, setTitles] = useState(before.length > 0 ? before : ["", "", ""]),
    [method, setMethod] = useState<string>(String(was?.method ?? "METHOD_APPROVAL")),
    [consent, setConsent] = useState((was?.requires ?? []).includes("user")),
    [tie, setTie] = useState<string>(String(was?.tie ?? "TIE_RUNOFF")),
    [secret, setSecret] = useState((posed ?? again)?.charter?.boxed === true),
    [blind, setBlind] = useState(false),
    may = voters >= 5;
  const [voteKind, setVoteKind] = useState(usual);
  const [isAnnounced, setAnnounced] = useState(false);
  const announcer = useAnnouncer({ workspace, session, item, posed, repeats: again?.id, posing });
  const options = titles.map((title) => title.trim()).filter(Boolean);
  const check = (): Problems => ({
    ...(question.trim() ? {} : { "choose-question": { key: "web/lacks-question" } }),
    ...(options.length >= 2 ? {} : { "choose-option-0": { key: "web/lacks-options" } }),
    ...(isAnnounced && voteKind && kindProblems(voteKind)),
  });
  const announcement = (): Announcement => {
    // Parts of the rule that this form does not ask, such as the number of winners, stay unchanged.
    const kept = was?.method === method ? was : { minSupport: was?.minSupport, quorum: was?.quorum },
      others = (was?.requires ?? []).filter((code) => code !== "user");
    const rule = {
      ...(method === "METHOD_DOTS" ? { dots, most: 3 } : {}),
      ...Object.fromEntries(Object.entries(kept).filter(([, value]) => value !== undefined)),
      method: method as MethodJson,
      tie: tie as TieJson,
      requires: method === "METHOD_APPROVAL" ? [...others, ...(consent ? ["user"] : [])] : [],
    };
    const { charter: kindCharter, ...ratifier } = voteKind ? kindTerms(voteKind) : { charter: {} };
    // A prepared vote that is secret stays secret even if too few people are present now; it then cannot be opened.
    const charter = posed
      ? { ...posed.charter, rule, boxed: secret }
      : { rule, ...kindCharter, ...(secret && may && { boxed: true }) };
    return {
      question: question.trim(),
      terms: {
        charter,
        ...(posed?.ratifier && { ratifier: { clear: posed.ratifier } }),
        ...ratifier,
        withGroupTerms: !posed,
        electors: posed?.plannedElectors ?? [],
        options: options.map((clear, i) => ({ id: `o${i + 1}`, title: { clear } })),
      },
    };
  };
  useAnnouncing(announcer, isAnnounced ? announcement() : undefined);

  const send = async () => {
    if (isAnnounced) return announcer.open(announcement(), secret && may && blind).then(close);

    await announcer.write(announcement());
    if (posed) close();
    else setAnnounced(true);
  };
  const change = (at: number, to: string) => setTitles(titles.map((title, i) => (i === at ? to : title)));
  const giveUp = posed ? close : () => void announcer.discard().then(close, close);

  if (isAnnounced && voteKind) {
    return (
      <section class="vote-sheet" aria-label={t("web/choose-among")}>
        <p class="under clipped" tabIndex={-1} ref={focus}>
          {t("web/decide-step", { n: 2 })} · {own(question)}
        </p>
        <Form
          key="kind"
          check={check}
          send={send}
          action={t("web/choose-open")}
          cancel={() => setAnnounced(false)}
          instead={t("web/decide-back")}
        >
          <KindFields workspace={workspace} session={session} value={voteKind} set={setVoteKind} />
        </Form>
      </section>
    );
  }

  return (
    <section class="wizard" aria-labelledby="choose-title">
      <Heading id="choose-title" class="h4">
        {t("web/choose-among")}
      </Heading>
      <Form check={check} send={send} action={t(posed ? "web/choose-save" : "web/decide-next")} cancel={giveUp}>
        <Field id="choose-question" label={t("web/plan-question")} value={question} set={setQuestion} max={500} />
        <FieldNames field="choose-question" text={question} isPublished />
        {titles.map((title, i) => (
          <Field
            key={i}
            id={`choose-option-${i}`}
            label={t("web/option-n", { n: i + 1 })}
            value={title}
            set={(to) => change(i, to)}
            max={200}
          />
        ))}
        {titles.length < most && (
          <Act look="small" onClick={() => setTitles([...titles, ""])}>
            {t("web/option-add")}
          </Act>
        )}
        <p class="note d-block">{t("web/none-is-there")}</p>
        <Choice
          id="choose-method"
          label={t("web/choose-how")}
          value={method}
          set={setMethod}
          options={[
            { value: "METHOD_APPROVAL", label: t("web/how-all"), hint: t("web/how-all-what") },
            { value: "METHOD_ONE", label: t("web/how-one") },
            { value: "METHOD_RANKED", label: t("web/how-order") },
            { value: "METHOD_DOTS", label: t("web/how-dots", { n: dots }) },
          ]}
        />
        {users && method === "METHOD_APPROVAL" && (
          <Check id="choose-consent" label={t("web/users-consent")} value={consent} set={setConsent} />
        )}
        <Choice
          id="choose-tie"
          label={t("web/choose-tie")}
          value={tie}
          set={setTie}
          options={[
            { value: "TIE_RUNOFF", label: t("web/tie-again") },
            { value: "TIE_LOT", label: t("web/tie-lot"), hint: t("web/tie-lot-what") },
          ]}
        />
        <Secretly id="choose-secret" may={may} value={secret} set={setSecret}>
          {!posed && <Blindly id="choose-blind" value={blind} set={setBlind} />}
        </Secretly>
        <p class="note d-block">{t("web/choose-who")}</p>
      </Form>
    </section>
  );
}
