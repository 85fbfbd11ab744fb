// The six words that sign a person in again. The server returns them once, so the tab keeps them until she dismisses them.
import { signal } from "@preact/signals";
import { ask } from "../api";
import type { WayBackJson } from "../gen/tavolo/api/v1/account_pb";
import { entered, me, recognise } from "../me";
import { Button, Refused, useSending } from "../parts/form";
import { keep, kept } from "../parts/kept";
import { spoken, t } from "../words";

const wordsKey = "words";
// This mark outlasts the tab. The words do not, or a lost phone would still have them after it was signed out.
const undismissedKey = "words undismissed";

const latest = signal<{ account: string | undefined; made: WayBackJson | undefined } | undefined>(undefined);

function shownWords(): WayBackJson | undefined {
  return latest.value?.account === me.value?.account ? latest.value?.made : kept<WayBackJson>(wordsKey);
}

function show(made: WayBackJson | undefined): void {
  keep(wordsKey, me.value?.shared ? undefined : made, true);
  keep(undismissedKey, made && true);
  latest.value = { account: me.value?.account, made };
}

// The server announces new words before their response arrives, and the offer must not vanish in between.
const isMaking = signal(false);

// needsWords reports whether the person has no words, or has not said that she wrote them down.
export const needsWords = (): boolean =>
  Boolean(shownWords() || isMaking.value || kept(undismissedKey) || !me.value?.hasWayBack);

// A facilitator cannot let a person back in who also belongs to another facilitator's group.
const hasSeveralGroups = (): boolean => (me.value?.memberships ?? []).filter((m) => m.initiative).length > 1;

// offersWordsFirst reports whether a person without words has just joined a further group.
export const offersWordsFirst = (): boolean => entered.value && hasSeveralGroups();

export async function makeWords(): Promise<void> {
  isMaking.value = true;
  try {
    show(await ask("AccountService/MakeWayBack", {}));
  } finally {
    isMaking.value = false;
  }
}

async function dismiss(): Promise<void> {
  await recognise().catch(() => {});
  show(undefined);
  entered.value = false;
}

export function WayBack() {
  const sending = useSending();
  const made = shownWords();
  const hasWords = me.value?.hasWayBack && !sending.busy;
  if (made) return <Words made={made} />;

  return (
    <>
      {!hasWords && hasSeveralGroups() && <p>{t("web/way-groups")}</p>}
      <p>{t(me.value?.card ? "web/card-words" : hasWords ? "web/way-have" : "web/way-offer")}</p>
      <div class="acts">
        <Button look="plain" busy={sending.busy} onClick={() => void sending.send(makeWords)}>
          {t(hasWords ? "web/way-make-new" : "web/way-make")}
        </Button>
      </div>
      <Refused sending={sending} />
    </>
  );
}

// A poster is printed without the rest of the page.
function Words({ made }: { made: WayBackJson }) {
  const picture = `data:image/png;base64,${made.picture ?? ""}`;
  const language = spoken.value.language === "en" ? "en" : "it";
  return (
    <div class="way-back poster">
      <p>{t("web/way-where", { address: `${location.host}/enter` })}</p>
      <ol class="way-words" lang={language}>
        {(made.words ?? []).map((word, i) => (
          <li key={i}>
            <strong>{word[language]}</strong>
          </li>
        ))}
      </ol>
      <p>{t("web/way-once")}</p>
      <div class="acts">
        <Button look="plain" onClick={() => print()}>
          {t("web/way-print")}
        </Button>
        <a class="btn btn-outline-primary" href={picture} download="tavolo.png">
          {t("web/way-picture-keep")}
        </a>
        <Button look="plain" onClick={dismiss}>
          {t("web/way-done")}
        </Button>
      </div>
      <img class="qr" alt={t("web/way-picture")} src={picture} />
    </div>
  );
}
