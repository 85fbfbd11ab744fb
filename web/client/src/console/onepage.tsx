// An outcome of the group on one page: to correct it, or to write down a vote without names.
import type { ComponentChildren } from "preact";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Check, Form, type Problems } from "../parts/form";
import { Spoken } from "../parts/voice";
import { type Hands, handsResult, talksUntilAgreed } from "../record/handsresult";
import { handsOf, totalsOf } from "../record/showofhands";
import { tallyOf } from "../record/totals";
import { Dialog } from "../sheets/dialog";
import { HandsFields, type Voting } from "../sheets/hands";
import { KindField } from "../sheets/kindfield";
import { hasMatter, matterProblems } from "../sheets/matter";
import { MatterField } from "../sheets/matterfield";
import { type SheetProps, TakeBack, Wording, useAnswers } from "../sheets/outcome";
import { own } from "../typed";
import { t } from "../words";
import { type Allowed, isRefused, resultChange, taskLoss, whyKindStays } from "./correctable";
import { type OutcomeDraft, countOf, isOfGroup } from "./outcomedraft";
import { PaperTotals, totalsProblems } from "./papertotals";

interface Props extends SheetProps<OutcomeDraft> {
  voting: Voting;
  // Absent: the outcome is new.
  recorded: DecisionViewJson | undefined;
  // It takes the place of an answered outcome, and keeps that one's ballots.
  replaces: boolean;
  allowed: Allowed;
  hasTasks: boolean;
  // A vote without names can have totals.
  takesTotals: boolean;
  // Members may have read its count, which therefore cannot go.
  keepsCount: boolean;
  children: ComponentChildren;
}

const noHands: Hands = { against: [], abstaining: [] };
const namesAnyone = ({ against, abstaining }: Hands): boolean => against.length + abstaining.length > 0;

const totals = (hands: Hands, { room }: Voting): string =>
  t("web/tally", {
    for: handsResult(room, hands).inFavour,
    against: hands.against.length,
    abstain: hands.abstaining.length,
  });

export function OnePage(props: Props) {
  const { id, first: draft, voting, recorded, replaces, allowed, save, children } = props;
  const { change, close } = useAnswers(props);
  const { way, kind, hands } = draft;
  const wording = draft.wording.trim();
  const isGroups = isOfGroup(draft);
  const claim = { ...draft, kind: isGroups ? kind : undefined };
  const asksMatter = way !== "member" && hasMatter(claim);
  const asksHands = way === "agreement" && allowed.people && !replaces;
  const asksMajority = asksHands && hands && !recorded?.showOfHands && talksUntilAgreed(voting.room.rule);
  const isRecounted = recorded && asksHands && JSON.stringify(hands) !== JSON.stringify(handsOf(recorded));
  const asksTotals = way === "voted" && props.takesTotals && allowed.people && !replaces;
  const isRetotalled = recorded && (asksTotals || totalsOf(recorded));
  const effect = isRecounted || isRetotalled ? resultChange(recorded, countOf(draft, voting.room)) : undefined;
  const kindHint = whyKindStays(allowed);

  const check = (): Problems => ({
    ...(!recorded && voting.people.length === 0 && { "sheet-present": { key: "web/sheet-lacks-present" } }),
    ...(allowed.wording && !wording && { [`${id}-wording`]: { key: "web/elsewhere-lacks-wording" } }),
    ...(isGroups && !kind && { [`${id}-kind`]: { key: "web/kind-lacks" } }),
    ...(asksMatter && matterProblems(id, claim)),
    ...(asksMajority && !hands.byMajority && { [`${id}-majority`]: { key: "web/change-lacks-majority" } }),
    ...(isRefused(allowed, effect) && { [`${id}-against`]: { key: "web/change-result-fixed" } }),
    ...(asksTotals && totalsProblems(id, draft.totals, voting.room, props.keepsCount)),
    ...props.checkMore?.(),
  });

  return (
    <Dialog title={t(recorded || replaces ? "web/sheet-change" : "web/voted")} close={close}>
      {children}
      <Form action={t("web/save")} check={check} send={async () => save({ ...draft, wording })}>
        {allowed.wording ? (
          <Wording
            id={id}
            label={t("web/agree-on")}
            value={draft.wording}
            set={(wording) => change({ wording })}
            max={undefined}
          />
        ) : (
          <>
            <p class="hands-wording">{own(wording)}</p>
            <p class="hint">{t("web/change-wording-fixed")}</p>
          </>
        )}
        {asksTotals && (
          <PaperTotals
            isNew={!recorded}
            id={id}
            room={voting.room}
            value={draft.totals}
            set={(totals) => change({ totals })}
          />
        )}
        {way === "voted" && !asksTotals && !tallyOf(draft.totals) && (
          <p class="hint">{t("web/voted-without-totals-what")}</p>
        )}
        {isGroups && allowed.kind && <KindField id={`${id}-kind`} value={kind} set={(kind) => change({ kind })} />}
        {kindHint && <p class="hint">{t(kindHint)}</p>}
        {asksMatter && <MatterField id={id} value={claim} change={change} />}
        {asksHands && (
          <HandsFields
            id={id}
            people={voting.people}
            value={hands ?? noHands}
            set={(now) => change({ hands: namesAnyone(now) ? now : undefined })}
          />
        )}
        {(asksHands || replaces) && hands && (
          <p>
            <Spoken>{totals(hands, voting)}</Spoken>
          </p>
        )}
        {asksMajority && (
          <Check
            id={`${id}-majority`}
            label={t("web/change-majority")}
            value={Boolean(hands.byMajority)}
            set={(byMajority) => change({ hands: { ...hands, byMajority } })}
          />
        )}
        {props.more}
        <div role="status">
          {effect && (
            <p class="notice know">
              {t(isRefused(allowed, effect) ? "web/change-result-fixed" : effect)}{" "}
              {allowed.result && props.hasTasks && taskLoss(effect)}
            </p>
          )}
        </div>
      </Form>
      <TakeBack run={props.takeBack} dropsTasks={props.hasTasks} />
    </Dialog>
  );
}
