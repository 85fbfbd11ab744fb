// Notices about the account of the person here, shown on every screen: the words to sign in again, sign-ins from new
// devices, merged seats, a printed card, and an announced deletion.
import { entered, me } from "../me";
import { Loaded } from "../parts/loaded";
import { withWords } from "../words";

const notices = () => withWords(import("./notices"), "entering");

export function Above() {
  if (
    !entered.value &&
    !me.value?.card &&
    !me.value?.admissions &&
    !me.value?.forgottenAt &&
    (me.value?.newDevices ?? []).length === 0 &&
    (me.value?.mergedSeats ?? []).length === 0
  )
    return null;
  return <Loaded file={notices}>{(m) => <m.Notices />}</Loaded>;
}
