// Signs a person in when Tavolo is opened from an icon on the home screen of an iPhone or iPad. iOS gives such an
// icon its own storage, so the address contains a secret.
import { useEffect } from "preact/hooks";
import { ask, useAsked } from "../api";
import { me, signedIn } from "../me";
import { Screen } from "../parts/screen";
import { address, go, secret } from "../route";
import { languages, speak, t } from "../words";

// isIcon reports whether the secret comes from an icon.
export const isIcon = (brought: string): boolean => brought.startsWith("icon-");

export function ByIcon({ brought }: { brought: string }) {
  const asked = useAsked(brought, async (signal) => {
    if (signedIn()) return undefined;
    const language = languages.find((l) => brought.startsWith(`icon-${l}.`)); // the language chosen in the browser
    if (language) await speak(language);
    return await ask("AccountService/ComeBack", { words: brought }, signal);
  });
  const ended = asked.problem?.code.startsWith("account/"); // signed out since: show the usual sign-in
  useEffect(() => {
    if (ended) secret.value = "";
  }, [ended]);
  useEffect(() => {
    if (!signedIn() && !asked.data) return;
    secret.value = "";
    go(asked.data ? address.me : address.home, true); // the first visit shows the account, where notices can be enabled
    if (asked.data) me.value = asked.data;
  }, [asked.data]);
  return <Screen kind={t("web/enter-title")} asked={asked} />;
}
