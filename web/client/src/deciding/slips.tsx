// Counting a secret vote on slips: the facilitator types the totals, says who handed one in, and checks both before
// the vote closes. The totals stay in the page's memory, because the server may withhold them.
import { useId, useState } from "preact/hooks";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { Check, Field, Form, type Problems } from "../parts/form";
import { Heading } from "../parts/heading";
import { Many, enumerate } from "../parts/many";
import { named } from "../parts/people";
import { Settle } from "../parts/settle";
import { type Key, t } from "../words";
import { closingEffect } from "./closing";
import { type Desk, of, votes } from "./desk";
import { Listed } from "./listing";
import "./slips.css";

type Pile = "inFavour" | "against" | "abstain";
const piles: [Pile, Key][] = [
  ["inFavour", "web/slips-for"],
  ["against", "web/slips-against"],
  ["abstain", "web/slips-abstain"],
];

interface Draft {
  totals: Record<Pile, string>;
  // The ticks that the facilitator changed, by pseudonym.
  changed: Record<string, boolean>;
}

type Count = Record<Pile, number> & { tookPart: string[] };

const firstRows = 24;
const idOf = (voter: ElectorJson): string => voter.participant ?? "";
const isExpected = (voter: ElectorJson): boolean => Boolean(voter.present || voter.proxy);

export function CountSlips({ desk }: { desk: Desk }) {
  const [isOpen, setOpen] = useState(false);
  const [draft, setDraft] = useState<Draft>({ totals: { inFavour: "", against: "", abstain: "" }, changed: {} });
  const [count, setCount] = useState<Count>();

  const step = isOpen ? (count ? "check" : "type") : "wait";
  return (
    <div>
      <Settle by={step}>
        {isOpen ? (
          <Listed desk={desk}>
            {(whole) =>
              count ? (
                <Confirm desk={whole} count={count} back={() => setCount(undefined)} />
              ) : (
                <Totals desk={whole} draft={draft} setDraft={setDraft} next={setCount} leave={() => setOpen(false)} />
              )
            }
          </Listed>
        ) : (
          <div class="acts">
            <Act look="main" onClick={() => setOpen(true)}>
              {t("web/slips-count")}
            </Act>
          </div>
        )}
      </Settle>
    </div>
  );
}

interface TotalsProps {
  desk: Desk;
  draft: Draft;
  setDraft: (draft: Draft) => void;
  next: (count: Count) => void;
  leave: () => void;
}

function Totals({ desk, draft, setDraft, next, leave }: TotalsProps) {
  const id = useId();
  const { totals, changed } = draft;
  const name = (voter: ElectorJson) => named(desk.all, voter.participant);
  const voters = (desk.d.electors ?? []).filter(votes).sort((a, b) => name(a).localeCompare(name(b)));
  const away = voters.filter((voter) => !isExpected(voter));
  const handedIn = (voter: ElectorJson) => changed[idOf(voter)] ?? isExpected(voter);

  // An empty field counts as none, which the comparison with the voters then proves.
  const count: Count = {
    inFavour: Number(totals.inFavour),
    against: Number(totals.against),
    abstain: Number(totals.abstain),
    tookPart: voters.filter(handedIn).map(idOf),
  };
  const check = (): Problems => {
    const wrong = piles.find(([pile]) => !/^\d*$/.test(totals[pile]));
    const slips = count.inFavour + count.against + count.abstain;
    const people = count.tookPart.length;
    if (wrong) return { [`${id}-${wrong[0]}`]: { key: "web/slips-number" } };
    if (slips === 0) return { [`${id}-inFavour`]: { key: "web/slips-none" } };
    return slips === people ? {} : { [`${id}-who`]: { key: "web/slips-differ", with: { slips, people } } };
  };

  const ticks = (all: ElectorJson[]) => (
    <Many all={all} name={name} first={firstRows}>
      {(some) => (
        <div class="slip-voters">
          {some.map((voter) => (
            <Check
              key={idOf(voter)}
              id={`${id}-${idOf(voter)}`}
              label={name(voter)}
              hint={voter.proxy && t("web/slips-proxy", { who: named(desk.all, voter.proxy.to) })}
              value={handedIn(voter)}
              set={(did) => setDraft({ totals, changed: { ...changed, [idOf(voter)]: did } })}
            />
          ))}
        </div>
      )}
    </Many>
  );

  return (
    <Form
      label={t("web/slips-count")}
      action={t("web/decide-next")}
      cancel={leave}
      instead={t("web/not-yet")}
      check={check}
      send={async () => next(count)}
    >
      <p>{t("web/slips-quietly")}</p>
      <div class="slip-totals">
        {piles.map(([pile, label]) => (
          <Field
            key={pile}
            id={`${id}-${pile}`}
            type="number"
            draft={false}
            label={t(label)}
            value={totals[pile]}
            set={(typed) => setDraft({ changed, totals: { ...totals, [pile]: typed } })}
          />
        ))}
      </div>
      <fieldset id={`${id}-who`} class="ask">
        <legend>{t("web/slips-who", { n: count.tookPart.length })}</legend>
        {ticks(voters.filter(isExpected))}
        {away.length > 0 && (
          <details class="fold" open={away.some(handedIn) || undefined}>
            <summary>{t("web/slips-left")}</summary>
            {ticks(away)}
          </details>
        )}
      </fieldset>
    </Form>
  );
}

// largerPile puts into words what two swapped numbers would hide.
const largerPile = ({ inFavour, against }: Count): Key =>
  inFavour > against ? "web/slips-more-for" : inFavour < against ? "web/slips-more-against" : "web/slips-even";

function Confirm({ desk, count, back }: { desk: Desk; count: Count; back: () => void }) {
  const doing = useDoing();
  const id = useId();
  const without = (desk.d.electors ?? [])
    .filter((voter) => votes(voter) && isExpected(voter) && !count.tookPart.includes(idOf(voter)))
    .map((voter) => named(desk.all, voter.participant));
  const close = () => void doing.tell("DecisionService/CloseVoting", { ...of(desk), slips: count });

  return (
    <section class="sure" aria-labelledby={id}>
      <Heading id={id}>{t("web/slips-sure")}</Heading>
      <dl class="slip-check">
        {piles.map(([pile, label]) => (
          <div key={pile}>
            <dt>{t(label)}</dt>
            <dd>{count[pile]}</dd>
          </div>
        ))}
      </dl>
      <p>
        <strong>{t(largerPile(count))}</strong>
      </p>
      {without.length > 0 && <p>{t("web/slips-without", { who: enumerate(without) })}</p>}
      {closingEffect(desk.d, 0) === "no-quorum" && (
        <p>
          <strong>{t("web/close-no-quorum")}</strong>
        </p>
      )}
      <p>{t("web/slips-final")}</p>
      <Trouble of={doing} all={desk.all} />
      <div class="acts">
        <Act look="main" busy={doing.busy} onClick={close}>
          {t("web/close-yes")}
        </Act>
        <Act look="small" onClick={back}>
          {t("web/slips-change")}
        </Act>
      </div>
    </section>
  );
}
