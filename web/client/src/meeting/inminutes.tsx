// Asks at the end of a session whether the person's name and words may appear in its minutes. They see their words
// first. If the group chose minutes without names, it asks only for the words.
import { answer, nameInMinutes, wordsInMinutes } from "../entering/answer";
import { loadUnasked, useUnasked } from "../entering/unasked";
import { announce } from "../parts/announce";
import { Button, Notice, Refused, useSending } from "../parts/form";
import { own } from "../typed";
import { OwnReaders } from "../parts/ownreaders";
import { useRenewed } from "../parts/renewed";
import { type Key, t } from "../words";
import type { Here } from "./here";

const shown = 5; // own contributions shown; the minutes have the others

export function InMinutes({ here }: { here: Here }) {
  const open = useUnasked(here),
    names = open.includes(nameInMinutes),
    sending = useSending();
  const asks = here.all.has(here.mine ?? "") && (names || open.includes(wordsInMinutes));
  // A facilitator can record her answer at any time, which ends the promise below.
  useRenewed(asks ? (here.mine ?? "") : "", () => loadUnasked(here));
  if (!asks) return null;
  const said = (here.view.items ?? [])
    .flatMap((i) => i.contributions ?? [])
    .filter((c) => c.by === here.mine && c.text);
  const say = (label: Key, name: boolean, words: boolean) => (
    <Button
      look="plain"
      busy={sending.busy}
      onClick={() =>
        void sending.send(async () => {
          await answer(here, { ...(names && { [nameInMinutes]: name }), [wordsInMinutes]: words });
          announce({ key: "web/saved" });
        })
      }
    >
      {t(label)}
    </Button>
  );
  return (
    <Notice look="know">
      <h2 class="h5">{t(names ? "web/in-minutes" : "web/consent-words")}</h2>
      <p>{t("web/in-minutes-what")}</p>
      {said.length > 0 && (
        <ul class="lines">
          {said.slice(0, shown).map((c) => (
            <li key={`${c.sequence} ${c.number}`}>
              <q class="text">{own(c.text ?? "")}</q>
            </li>
          ))}
        </ul>
      )}
      <OwnReaders named line="web/who-reads-minutes" />
      <div class="acts">
        {names ? (
          <>
            {say("web/in-minutes-both", true, true)}
            {say("web/in-minutes-name", true, false)}
            {say("web/in-minutes-words", false, true)}
            {say("web/in-minutes-none", false, false)}
          </>
        ) : (
          <>
            {say("web/consent-yes", false, true)}
            {say("web/consent-no", false, false)}
          </>
        )}
      </div>
      <Refused sending={sending} />
    </Notice>
  );
}
