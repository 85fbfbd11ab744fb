// Why a device is no longer signed in, and the greeting once it is again.
import type { MeViewJson } from "../gen/tavolo/api/v1/account_pb";
import { entered, goAs, me } from "../me";
import { announce } from "../parts/announce";
import { Notice } from "../parts/form";
import { address, secret } from "../route";
import { type Key, t } from "../words";

const reasons: Record<string, Key> = {
  SIGNED_OUT_UNUSED: "web/out-unused",
  SIGNED_OUT_SHARED: "web/out-shared",
  SIGNED_OUT_ELSEWHERE: "web/out-elsewhere",
  SIGNED_OUT_CARD: "web/out-card",
  SIGNED_OUT_ADMISSION: "web/out-admission",
  SIGNED_OUT_UNKNOWN: "web/out-unknown",
};

export function whySignedOut(): string {
  const { account, signedOut, askedBack, people } = me.value ?? {};
  if (account) return "";
  if (people?.length) return t("web/out-idle", { button: t("web/pass") });
  if (askedBack && !askedBack.refused) return t("web/wait-what");

  const reason = reasons[signedOut ?? ""];
  return reason ? `${t(reason)} ${t("web/out-return")}` : "";
}

export function WhySignedOut() {
  const text = whySignedOut();
  return text ? (
    <Notice look="know">
      <p>{text}</p>
    </Notice>
  ) : null;
}

export function cameBack(after: MeViewJson, back: string | undefined): void {
  // A card on another person's phone makes it a shared one.
  const hasBecomeShared = after.shared && !me.value?.shared;
  secret.value = "";
  goAs(after, back ?? (after.card?.heldHere ? address.me : address.home));
  entered.value = !after.hasWayBack && !after.card;
  announce({ key: hasBecomeShared ? "web/back-done-shared" : "web/back-done", with: { name: after.name ?? "" } });
}
