// The result of a vote among several options: one sentence, and a bar for each option.
import type { DecisionViewJson, OptionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { OptionBar } from "../parts/optionbar";
import { untold } from "../parts/result";
import { type Key, label, list, t } from "../words";
import { titled, titleOf } from "./marks";

const votes = (o: OptionViewJson): number => Number(o.votes ?? 0);

// sentence describes the result in one sentence.
function sentence(d: DecisionViewJson): string {
  const options = d.options ?? [],
    won = options.filter((o) => (o.place ?? 0) > 0).sort((a, b) => (a.place ?? 0) - (b.place ?? 0)),
    tied = options.filter((o) => o.tied);
  if (won.length > 0 && d.lot?.among?.length) return t("web/lot-won", { what: list(won.map(titleOf)) });
  if (d.lot?.awaited) return t("web/lot-awaited", { what: list(tied.map(titleOf)) });
  if (won.length > 0) return t("web/chosen-won", { what: list(won.map(titleOf)) });
  if (tied.length > 0) return t("web/chosen-level", { what: list(tied.map(titleOf)) });
  return t(d.outcome === "OUTCOME_REJECTED" ? "web/chosen-nothing" : "web/chosen-open");
}

// whatBarsSay returns the text that explains the bars: votes, points, or how a ranking was counted.
function whatBarsSay(rule: RuleJson | undefined): Key {
  if (rule?.method === "METHOD_DOTS") return "web/bars-dots";
  if (rule?.method !== "METHOD_RANKED") return "web/bars-votes";
  const rounds = (rule.places ?? 0) > 1 || rule.counting === "COUNTING_IRV" || rule.counting === "COUNTING_STV";
  return rounds ? "web/bars-rounds" : "web/bars-order";
}

export function Chosen({ d }: { d: DecisionViewJson }) {
  const options = d.options ?? [],
    most = Math.max(1, ...options.map(votes)),
    advised = options.filter((o) => Number(o.advised ?? 0) > 0),
    rule = d.charter?.rule;
  if (untold(d))
    return (
      <div class="chosen">
        <p class="big">{sentence(d)}</p>
        <p>{untold(d)}</p>
      </div>
    );
  return (
    <div class="chosen">
      <p class="big">{sentence(d)}</p>
      <p class="note d-block">{t(whatBarsSay(rule))}</p>
      <ul class="option-bars">
        {options.map((o) => (
          <OptionBar key={o.id} look={(o.place ?? 0) > 0 ? "won" : o.tied ? "level" : ""} votes={votes(o)} most={most}>
            {titleOf(o)}
            {(o.place ?? 0) > 0 && <strong> – {t("web/option-won")}</strong>}
          </OptionBar>
        ))}
      </ul>
      {advised.length > 0 && (
        <p>
          {t("web/options-advised", {
            what: list(advised.map((o) => t("web/option-dots", { what: titleOf(o), n: Number(o.advised) }))),
          })}
        </p>
      )}
      {(d.lot?.among ?? []).length > 0 && <Lot d={d} />}
    </div>
  );
}

// again returns the shell command that computes the number of an option in a draw. The smallest number wins.
const again = (seed: string, id: string): string => `printf '${seed} ${id}' | sha256sum`;

// Lot shows what is needed to verify a draw: the hash published before the vote, the seed published after it, and a
// command for each tied option.
export function Lot({ d }: { d: DecisionViewJson }) {
  const { seed = "", hash = "", among = [] } = d.lot ?? {};
  const named = (id: string): string => (d.options?.length ? titled(d, id) : (label("choice", id) ?? id));
  return (
    <details class="fold">
      <summary>{t("web/lot-how")}</summary>
      <p>{t("web/lot-among", { what: list(among.map(named)) })}</p>
      {seed && (
        <>
          <p>{t("web/lot-check")}</p>
          <dl class="lot">
            <dt>{t("web/lot-hash")}</dt>
            <dd>
              <code>{hash}</code>
            </dd>
            <dt>{t("web/lot-seed")}</dt>
            <dd>
              <code>{seed}</code>
            </dd>
            {among.map((id) => (
              <>
                <dt>{named(id)}</dt>
                <dd>
                  <code>{again(seed, id)}</code>
                </dd>
              </>
            ))}
          </dl>
        </>
      )}
    </details>
  );
}
