// The notices that above.tsx loads. A newcomer in a meeting is offered her words in one line, so that the meeting comes first.
import { entered, me, signedIn } from "../me";
import { route } from "../route";
import { t } from "../words";
import { Admissions } from "./admissions";
import { Leaving } from "./leaving";
import { MergedSeats } from "./merged";
import { WayBack, offersWordsFirst } from "./wayback";

export function Notices() {
  const isShowingData = route.value.screen === "me" && route.value.show === "data";
  const isOfferHere = offersWordsFirst() ? route.value.screen !== "me" : route.value.screen === "session";
  return (
    <>
      {me.value?.forgottenAt && !isShowingData && <Leaving />}
      <MergedSeats />
      <Admissions />
      {entered.value && signedIn() && isOfferHere && (
        <details class="fold words-fold" open={offersWordsFirst()}>
          <summary>{t("web/way-fold")}</summary>
          <WayBack />
        </details>
      )}
    </>
  );
}
