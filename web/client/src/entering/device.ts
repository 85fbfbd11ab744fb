// What a device is, in a word; a name that we do not know is shown as a device.
import type { DeviceJson } from "../gen/tavolo/api/v1/account_pb";
import { type Key, has, t } from "../words";

const kinds: Record<string, Key> = { phone: "web/device-phone", tablet: "web/device-tablet", computer: "web/device-computer", program: "web/device-program" };
export const kind = (code: string | undefined): string => t(has(kinds[code ?? ""] ?? "") ? kinds[code ?? ""]! : "web/device-other");

const returns: Record<string, Key> = {
  RETURNED_BY_WORDS: "web/device-came-words", RETURNED_CONFIRMED: "web/device-came-confirmed", RETURNED_BY_CARD: "web/device-came-card", RETURNED_BY_ICON: "web/device-came-icon", RETURNED_BY_PASSKEY: "web/device-came-passkey", RETURNED_BY_LOGIN: "web/device-came-login",
};
// came says how somebody came back on a device; nothing for who entered with an invitation.
export const came = (d: DeviceJson): string => { const key = returns[String(d.returned)]; return key ? t(key) : ""; };
