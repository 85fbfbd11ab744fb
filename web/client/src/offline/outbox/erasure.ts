// Deletes what an erased person left unsent. Tavolo also forgets a device in a restore, after which her words must stay,
// so only an erasure that was announced on this device counts.
import type { MeViewJson } from "../../gen/tavolo/api/v1/account_pb";
import { forgetDrafts } from "../drafts";
import { erasurePrefix, notesPrefix, outboxPrefix } from "../store/keys";
import { store } from "../store/page";

export function followErasures({ account: here, forgottenAt, signedOut, shared, people = [] }: MeViewJson): void {
  if (here) store.set(`${erasurePrefix}${here}:`, forgottenAt);

  for (const key of store.keys(erasurePrefix)) {
    const account = key.slice(erasurePrefix.length, -1);
    const isDue = Date.parse(store.get(key) ?? "") < Date.now();
    const hasLeftTablet = shared && isDue && account !== here && !people.some((person) => person.account === account);
    if (signedOut === "SIGNED_OUT_UNKNOWN" || hasLeftTablet) {
      forgetDrafts({ account }, outboxPrefix, notesPrefix, erasurePrefix);
    }
  }
}
