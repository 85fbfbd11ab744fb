// The end of a past meeting's notebook: what is still open, and the button that imports the draft as a minutes file.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Refusal, ask, groupOf, tell } from "../api";
import type { InitiativeViewJson } from "../gen/tavolo/api/v1/record_pb";
import { announce } from "../parts/announce";
import { Button, Field, Form, Notice, type Problems, focusOn } from "../parts/form";
import { address, go } from "../route";
import { maxBody } from "../record/requestterms";
import { over, own } from "../typed";
import { say, t } from "../words";
import { looked, minor, unseen } from "./asked";
import type { Draft } from "./draft";
import { encoded, fileOf, formerMembersOf } from "./file";
import { lacksKind, lacksMatter } from "./kind";
import {
  type Meeting,
  presentIn,
  decisionsOf,
  excessVotes,
  keep,
  lacksMembership,
  lacksOutcome,
  maxMeetingTitle,
  maxPlace,
  maxTitle,
  maxWords,
  otherBody,
} from "./meeting";
import { contraryOutcome, lacksAnswer, preview, usersIn } from "./preview";
import { isReading } from "./take";

// groupWith asks for a group without its past, except for the meeting of a draft, which may be recorded already.
export const groupWith = (workspace: string, id: string, draft?: Meeting) => ({
  ...groupOf(workspace, id),
  including: draft ? [`${id}:${draft.id}`] : [],
});

function problemsOf({ m, preview }: Draft): Problems {
  const problems: Problems = {};
  const limit = (id: string, text: string, most: number) => {
    if (over(text, most) > 0) problems[id] = { key: "web/too-long", with: { n: over(text, most), most } };
  };

  if (!m.day) problems["past-day"] = { key: "web/past-day-missing" };
  if (m.until && m.from && m.until < m.from) problems["past-until"] = { key: "web/past-until-wrong" };
  if (lacksMembership(m)) problems["past-today"] = { key: "web/past-today-lacks" };
  limit("past-title", m.title, maxMeetingTitle);
  limit("past-place", m.place, maxPlace);
  for (const item of m.points) limit(`title-${item.id}`, item.title, maxTitle);

  for (const d of decisionsOf(m)) {
    const id = `past-decision-${d.id}`;
    limit(id, d.words, maxWords);
    limit(id, otherBody(d), maxBody);
    if (lacksMatter(d)) problems[id] = { key: "web/matter-lacks" };
    if (lacksKind(d)) problems[id] = { key: "web/past-lacks-kind" };
    if (d.how === "elsewhere" && presentIn(m).length === 0) problems["past-who"] = { key: "web/past-lacks-heard" };
    if (excessVotes(m, d) || (!preview.isStale && contraryOutcome(preview.decisions.get(d.id)))) {
      problems[id] = { key: "web/past-clash-open" };
    }
  }

  if (isReading()) problems["past-likely"] = { key: "web/past-still-reading" };
  if (unseen(m) > 0) problems["past-looked"] = { key: "web/past-unseen", with: { n: unseen(m) } };
  return problems;
}

export function Recording({ draft }: { draft: Draft }) {
  const { workspace, view, m } = draft;
  const initiative = view.initiative?.id ?? "";
  const session = `${initiative}:${m.id}`;
  const [because, setBecause] = useState("");
  const [hasArrived, setArrived] = useState(false);
  // The meeting is recorded if the response to an earlier attempt was lost. Sending it again then corrects it.
  const isRecorded = (group: InitiativeViewJson) => (group.sessions ?? []).some(({ id }) => id === session);
  const corrects = hasArrived || isRecorded(view);

  const check = (): Problems => ({
    ...problemsOf(draft),
    ...(corrects && !because.trim() && { "past-because": { key: "web/past-because-missing" } }),
  });
  const record = async () => {
    const receipt = await tell("MinutesService/ImportMinutes", {
      name: t("web/past"),
      file: encoded(fileOf(m, workspace, view)),
      formerMembers: formerMembersOf(m, view),
      ...(corrects && { because: because.trim() }),
    });
    const approved = m.approves && draft.nearby.toApprove?.id;
    // Old minutes name no version of the ones that they approve, so the record as it is now stands for it.
    const read = { sequence: receipt.sequence ?? "0" };
    return approved
      ? tell("SessionService/AdoptMinutes", { workspace, session: approved, inSession: session, read })
      : receipt;
  };
  const send = async () => {
    const latest = draft.preview.isStale ? await preview(m, workspace, view).catch(() => []) : [];
    if (latest.some(contraryOutcome)) throw new Refusal({ key: "web/past-clash-open" });

    const { sequence = "0" } = await record().catch(async (cause) => {
      const group = await ask("InitiativeService/GetInitiative", groupWith(workspace, initiative, m)).catch(() => ({}));
      setArrived(isRecorded(group));
      throw cause;
    });

    void keep(initiative, undefined);
    await ask("SessionService/GetSession", { workspace, session, atLeastSequence: sequence });
    announce({ key: "web/past-recorded" });
    go(address.session(workspace, session));
  };

  return (
    <Form action={t("web/past-record")} label={t("web/past")} check={check} send={send}>
      <WithoutOutcome draft={draft} />
      <UnknownRoles draft={draft} />
      <Unseen draft={draft} />
      {view.public && (
        <Notice>
          <p>{t("web/past-public")}</p>
        </Notice>
      )}
      {corrects && (
        <Field
          id="past-because"
          label={t("web/past-because")}
          hint={t("web/past-because-hint")}
          value={because}
          set={setBecause}
          max={400}
        />
      )}
    </Form>
  );
}

// WithoutOutcome names what would be recorded without an outcome, because nothing becomes one unless a person says so.
function WithoutOutcome({ draft: { m } }: { draft: Draft }) {
  const items = m.points.flatMap((item, i) => (lacksOutcome(item) ? [{ item, number: i + 1 }] : []));
  const offers = m.unused.filter((u) => u.as === "decision" && !u.quiet).length;
  if (items.length === 0 && offers === 0) return null;

  const link = (id: string, label: ComponentChildren) => (
    <Button look="small" onClick={() => focusOn(id)}>
      {label}
    </Button>
  );

  return (
    <Notice>
      {items.length > 0 && (
        <>
          <p id="past-no-outcome">{t("web/past-no-outcome", { n: items.length })}</p>
          <ul class="past-without" aria-labelledby="past-no-outcome">
            {items.map(({ item, number }) => (
              <li key={item.id}>{link(`title-${item.id}`, own(item.title) || t("web/past-point", { n: number }))}</li>
            ))}
          </ul>
        </>
      )}
      {offers > 0 && (
        <p>
          {t("web/past-offers-left", { n: offers })} {link("past-likely", t("web/past-offers-see"))}
        </p>
      )}
    </Notice>
  );
}

function UnknownRoles({ draft: { preview } }: { draft: Draft }) {
  if (preview.problem) {
    return (
      <p class="past-missing">
        {t("web/past-no-preview")} {say(preview.problem.says)}{" "}
        <Button look="small" onClick={preview.again}>
          {t("web/retry")}
        </Button>
      </p>
    );
  }

  const n = [...preview.decisions.values()].filter((d) => lacksAnswer(usersIn(d))).length;
  return n > 0 ? <p class="past-missing">{t("web/past-unknown-roles", { n })}</p> : null;
}

function Unseen({ draft: { m, put } }: { draft: Draft }) {
  const left = unseen(m);
  if (left === 0) return null;

  const showNext = () => document.querySelector<HTMLElement>(".guess.is-unseen button")?.focus();
  return (
    <Notice>
      <p id="past-looked" tabIndex={-1}>
        {t("web/past-unseen", { n: left })}
      </p>
      <p class="guess-answers">
        {left > minor(m) && (
          <Button look="plain" onClick={showNext}>
            {t("web/past-next")}
          </Button>
        )}
        {minor(m) > 0 && (
          <Button look="plain" onClick={() => put(looked(m))}>
            {t("web/past-all-right")}
          </Button>
        )}
      </p>
    </Notice>
  );
}
