// The way back as oneself: six words to write down, or a picture to keep. They are shown when they are made, and never again.
import { useState } from "preact/hooks";
import { ask } from "../api";
import type { WayBackJson } from "../gen/tavolo/api/v1/account_pb";
import { entered, me, recognise, signedIn } from "../me";
import { Button, Refused, useSending } from "../parts/form";
import { spoken, t } from "../words";
import { route } from "../route";
import { Admissions } from "./admissions";
import { Leaving } from "./leaving";
import { MergedSeats } from "./merged";

// WayBack offers the words, and shows them once they are made.
export function WayBack({ done }: { done?: () => void }) {
  const [made, set] = useState<WayBackJson | undefined>(undefined), sending = useSending(), before = me.value?.hasWayBack;
  const make = () => void sending.send(async () => { set(await ask("AccountService/MakeWayBack", {})); });
  const end = () => { set(undefined); void recognise().catch(() => {}); done?.(); };
  if (!made) {
    return (
      <>
        <p>{t(me.value?.card ? "web/card-words" : before ? "web/way-have" : "web/way-offer")}</p>
        <div class="acts">
          <Button look="plain" busy={sending.busy} onClick={make}>{t(before ? "web/way-make-new" : "web/way-make")}</Button>
          {done && <Button look="plain" onClick={done}>{t("web/way-later")}</Button>}
        </div>
        <Refused sending={sending} />
      </>
    );
  }
  const picture = `data:image/png;base64,${made.picture ?? ""}`;
  return (
    <div class="way-back">
      <p>{t("web/way-offer")}</p>
      <ol class="way-words">{(made.words ?? []).map((w, i) => <li key={i} lang={spoken.value.language === "en" ? "en" : "it"}><strong>{spoken.value.language === "en" ? w.en : w.it}</strong></li>)}</ol>
      <p>{t("web/way-once")}</p>
      <div class="acts">
        <Button onClick={end}>{t("web/way-done")}</Button>
        <a class="btn btn-outline-primary" href={picture} download="tavolo.png">{t("web/way-picture-keep")}</a>
      </div>
      <img class="qr" alt={t("web/way-picture")} src={picture} />
    </div>
  );
}

// Above every screen: devices on which somebody came in as the person here; and in one line, so that the meeting comes first, the words for a person who has just come in.
export function Above() {
  return (
    <>
      {me.value?.forgottenAt && !isShowingData() && <Leaving />}
      <MergedSeats />
      <Admissions />
      {entered.value && signedIn() && <details class="fold"><summary>{t("web/way-fold")}</summary><WayBack done={() => { entered.value = false; }} /></details>}
    </>
  );
}

const isShowingData = (): boolean => route.value.screen === "me" && route.value.show === "data";
