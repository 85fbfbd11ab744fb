// A vote that is over: its wording, what is known of the ballots, and whether the group decided or asked.
import { Button, Choice, Form, type Problems } from "../parts/form";
import { Many } from "../parts/many";
import type { TypedTotals } from "../record/totals";
import { t } from "../words";
import { Dialog } from "./dialog";
import { Hand } from "./hand";
import type { Kind } from "./kind";
import { KindField } from "./kindfield";
import { type About, hasMatter, matterProblems } from "./matter";
import { MatterField } from "./matterfield";
import { type SheetProps, TakeBack, Wording, useAnswers } from "./outcome";
import { TakesNote } from "./takesnote";
import { Totals, choices } from "./totals";

export type Ballot = "for" | "against" | "abstain";

interface Vote extends About {
  wording: string;
  known: "all" | "counted" | "named";
  tally: TypedTotals;
  ballots: Record<string, Ballot>;
  kind: Kind | undefined;
}

interface Voter {
  id: string;
  name: string;
}

interface Props extends SheetProps<Vote> {
  voters: Voter[];
  // The body that a request would go to. Undefined: the management.
  otherBody: string | undefined;
  toElsewhere: (wording: string) => void;
}

export function VoteSheet(props: Props) {
  const { id, first, voters, save, children } = props;
  const { answers: vote, change, close } = useAnswers(props);
  const wording = vote.wording.trim();
  const asksMatter = hasMatter({ kind: vote.kind, terms: { body: props.otherBody } });

  const check = (): Problems => ({
    ...(!wording && { [`${id}-wording`]: { key: "web/elsewhere-lacks-wording" } }),
    ...(vote.known === "named" && voters.length === 0 && { "sheet-present": { key: "web/sheet-lacks-present" } }),
    ...(vote.kind && asksMatter && matterProblems(id, vote)),
  });

  return (
    <Dialog title={t("web/voted")} close={close} focus={first.wording ? undefined : `${id}-wording`}>
      {children}
      <Form action={t("web/elsewhere-save")} check={check} send={async () => save({ ...vote, wording })}>
        <Wording
          id={id}
          label={t("web/agree-on")}
          value={vote.wording}
          set={(wording) => change({ wording })}
          max={props.maxWording}
        />
        <TakesNote wording={wording} toElsewhere={props.toElsewhere} />
        <div class="side-by-side">
          <Choice
            id={`${id}-known`}
            label={t("web/voted-known")}
            value={vote.known}
            set={(known) => change({ known: known as Vote["known"] })}
            options={[
              { value: "all", label: t("web/voted-all") },
              { value: "counted", label: t("web/voted-totals") },
              { value: "named", label: t("web/voted-names") },
            ]}
          />
        </div>
        {vote.known === "counted" && <Totals id={id} tally={vote.tally} set={(tally) => change({ tally })} />}
        {vote.known === "named" && (
          <Hands id={id} voters={voters} ballots={vote.ballots} set={(ballots) => change({ ballots })} />
        )}
        <KindField id={`${id}-kind`} value={vote.kind} set={(kind) => change({ kind })} />
        {asksMatter && <MatterField id={id} value={vote} change={change} />}
        {props.more}
      </Form>
      <TakeBack run={props.takeBack} />
    </Dialog>
  );
}

interface HandsProps {
  id: string;
  voters: Voter[];
  ballots: Vote["ballots"];
  set: (ballots: Vote["ballots"]) => void;
}

function Hands({ id, voters, ballots, set }: HandsProps) {
  const unmarked = voters.filter((voter) => !ballots[voter.id]);
  const restInFavour = () => set({ ...ballots, ...Object.fromEntries(unmarked.map((voter) => [voter.id, "for"])) });

  return (
    <div class="ask">
      <Many all={voters} name={(voter) => voter.name}>
        {(some) =>
          some.map((voter) => (
            <fieldset key={voter.id} class="hands-of">
              <legend>{voter.name}</legend>
              <Hand
                name={`${id}-${voter.id}`}
                options={choices.map((choice) => [choice, t(`choice/${choice}`)])}
                value={ballots[voter.id]}
                set={(choice) => set({ ...ballots, [voter.id]: choice })}
              />
            </fieldset>
          ))
        }
      </Many>
      <p class="hint">{t("web/voted-names-hint")}</p>
      <p class="over-fact">
        <Button look="small" class="as-text" onClick={restInFavour}>
          {t("web/voted-rest-for")}
        </Button>
        <Button look="small" class="as-text" onClick={() => set({})}>
          {t("web/voted-clear")}
        </Button>
      </p>
    </div>
  );
}
