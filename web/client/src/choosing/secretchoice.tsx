// The form in which a person fills in a secret ballot.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Chosen, Given } from "../deciding/ballots";
import type { Desk } from "../deciding/desk";
import { Choices } from "../deciding/choices";
import { abstainLabel } from "../parts/rulenotes";
import { forgetChoice, noteChoice } from "../deciding/unconfirmed";
import { Act } from "../meeting/doing";
import { closes } from "../parts/closes";
import { focusOn, useProblem } from "../parts/form";
import { Readers } from "../parts/readers";
import { label, t } from "../words";
import { type Marks, selectionOf, shuffled } from "./marks";
import { howToChoose, Picker } from "./picker";

const choices: Given[] = ["CHOICE_FOR", "CHOICE_AGAINST", "CHOICE_ABSTAIN"];

interface ChooseProps {
  desk: Desk;
  who: string;
  voted: boolean;
  busy?: boolean;
  // Who could still learn the choice.
  limit: string;
  // Why the ballot could not be sent, shown above the button that sends it again.
  trouble?: ComponentChildren;
  cast: (chosen: Chosen) => unknown;
  leave: () => void;
}

export function Choose({ desk, who, voted, busy = false, limit, trouble, cast, leave }: ChooseProps) {
  const { d } = desk,
    among = (d.options ?? []).length > 0,
    [choice, choose] = useState<Given | undefined>(undefined),
    [marks, mark] = useState<Marks>({}),
    [lacks, setLacks] = useProblem(),
    id = `secret-${desk.id}-${who}`;
  useLayoutEffect(() => focusOn(id), []);
  const confirm = () => {
    const selection = selectionOf(marks),
      empty = among ? selection.marks?.length === 0 : !choice;
    setLacks(empty && (among ? "web/choice-lacks" : "web/vote-lacks-choice"));
    if (empty) focusOn(id);
    else {
      forgetChoice(desk.id);
      void cast(among ? { selection } : { choice });
    }
  };
  return (
    <form
      noValidate
      autocomplete="off" // or the browser writes the choice into its files, to restore the tab
      class="choose"
      onSubmit={(event) => {
        event.preventDefault();
        confirm();
      }}
    >
      <Choices d={d} id={id} legend={among ? howToChoose(d) : "web/vote-question"} lacks={lacks}>
        {among ? (
          <Picker
            d={d}
            id={id}
            marks={marks}
            set={(now) => {
              mark(now);
              noteChoice(desk.id, voted);
            }}
            options={shuffled(d.options ?? [], `${desk.id} ${who}`)}
          />
        ) : (
          choices.map((c, i) => (
            <label key={c} class="big-choice">
              <input
                id={i === 0 ? id : undefined}
                type="radio"
                name={id}
                checked={choice === c}
                onChange={() => {
                  choose(c);
                  noteChoice(desk.id, voted);
                }}
              />{" "}
              <span>{c === "CHOICE_ABSTAIN" ? abstainLabel(d) : label("choice", c)}</span>
            </label>
          ))
        )}
      </Choices>
      {trouble}
      <Readers
        says={`${t(d.box?.fewCanVote ? "web/secret-few" : "web/who-reads-secret-ballot")} ${d.comparable?.[0] ? t("web/secret-comparable") : ""}`}
      />
      <div class="acts">
        <Act look="main" class="wide" submit busy={busy}>
          {t("web/secret-put")}
        </Act>
        <Act look="small" onClick={leave}>
          {t("web/form-cancel")}
        </Act>
      </div>
      <p class="note d-block">
        {d.closesAt && closes(d)} {limit}
      </p>
    </form>
  );
}
