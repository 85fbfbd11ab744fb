// The notices that above.tsx loads. A newcomer in a meeting is offered her words in one line, so that the meeting comes first.
import { entered, me, signedIn } from "../me";
import { route } from "../route";
import { t } from "../words";
import { Admissions } from "./admissions";
import { Leaving } from "./leaving";
import { MergedSeats } from "./merged";
import { WayBack } from "./wayback";

export function Notices() {
  const isShowingData = route.value.screen === "me" && route.value.show === "data";
  return (
    <>
      {me.value?.forgottenAt && !isShowingData && <Leaving />}
      <MergedSeats />
      <Admissions />
      {entered.value && signedIn() && route.value.screen === "session" && (
        <details class="fold">
          <summary>{t("web/way-fold")}</summary>
          <WayBack />
        </details>
      )}
    </>
  );
}
