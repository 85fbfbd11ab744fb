// "We agree": the wording is read out, and those present are asked for objections.
import { useState } from "preact/hooks";
import { Button, Form, type Problems } from "../parts/form";
import { type Key, t } from "../words";
import { Dialog } from "./dialog";
import type { Kind } from "./kind";
import { KindField } from "./kindfield";
import { type About, asksIfFinal, hasMatter, matterProblems } from "./matter";
import { MatterField } from "./matterfield";
import { type SheetProps, TakeBack, Wording, useAnswers } from "./outcome";
import { TakesNote } from "./takesnote";

export interface Agreement extends About {
  wording: string;
  kind: Kind | undefined;
}

export interface Alternative {
  icon: string;
  label: Key;
  hint: Key;
  run: (wording: string) => void;
}

interface Props extends SheetProps<Agreement> {
  present: number;
  // What the group can do if a person objects. Without any, the sheet does not offer that answer.
  alternatives?: Alternative[];
  // The meeting is over, so no one is left to ask.
  isPast?: boolean;
  // The body that a request would go to. Undefined: the management.
  otherBody: string | undefined;
  // Changes to the sheet of an outside decision.
  toElsewhere: (wording: string) => void;
}

export function AgreementSheet(props: Props) {
  const { id, first, present, alternatives = [], isPast, save, children } = props;
  const { answers, change, close } = useAnswers(props);
  const { wording, kind } = answers;
  const asksMatter = hasMatter({ kind, terms: { body: props.otherBody } });
  const [isDisputed, setDisputed] = useState(false);

  if (isDisputed) {
    return (
      <Dialog
        title={t("web/agree-not")}
        leave={{ label: t("web/sheet-back"), run: () => setDisputed(false) }}
        close={close}
      >
        <Alternatives alternatives={alternatives} wording={wording.trim()} />
      </Dialog>
    );
  }

  const check = (): Problems => ({
    ...(present === 0 && { "sheet-present": { key: "web/sheet-lacks-present" } }),
    ...(!wording.trim() && { [`${id}-wording`]: { key: "web/agree-lacks-wording" } }),
    ...(!kind && { [`${id}-kind`]: { key: "web/kind-lacks" } }),
    ...(kind && asksMatter && matterProblems(id, answers)),
    ...props.checkMore?.(),
  });

  return (
    <Dialog title={t("web/agree")} close={close} focus={first.wording ? undefined : `${id}-wording`}>
      {children}
      <Form
        action={t(isPast ? "web/agree-nobody-was" : "web/agree-nobody")}
        check={check}
        send={async () => save({ ...answers, wording: wording.trim() })}
      >
        <Wording
          id={id}
          label={t("web/agree-on")}
          value={wording}
          set={(wording) => change({ wording })}
          max={props.maxWording}
        />
        <TakesNote wording={wording} toElsewhere={props.toElsewhere} />
        <KindField id={`${id}-kind`} value={kind} set={(kind) => change({ kind })} />
        {asksMatter && <MatterField id={id} value={answers} change={change} />}
        {props.more}
        {!isPast && !asksIfFinal(answers) && (
          <div class="over-panel">
            <p class="hint">{t("web/agree-read", { n: present })}</p>
            <p class="aloud">{t("web/agree-ask")}</p>
          </div>
        )}
      </Form>
      {alternatives.length > 0 && (
        <Button look="small" class="as-text over-other" onClick={() => setDisputed(true)}>
          {t("web/agree-not")}
        </Button>
      )}
      <TakeBack run={props.takeBack} />
    </Dialog>
  );
}

function Alternatives({ alternatives, wording }: { alternatives: Alternative[]; wording: string }) {
  return (
    <>
      <p>{t("web/agree-not-what")}</p>
      <ul class="rows">
        {alternatives.map(({ icon, label, hint, run }) => (
          <li key={label}>
            <button type="button" class="row" onClick={() => run(wording)}>
              <span class={`disc ${icon}`} />
              <span>
                <b>{t(label)}</b> <span class="small">{t(hint)}</span>
              </span>
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}
