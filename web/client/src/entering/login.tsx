// The department's own login: people with responsibilities link it once, and can then come back with it on a new device.
import { useEffect } from "preact/hooks";
import { ask } from "../api";
import type { MeViewJson } from "../gen/tavolo/api/v1/account_pb";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Button, Refused, useSending } from "../parts/form";
import { A, Section } from "../parts/screen";
import { address, go } from "../route";
import { t } from "../words";

// The provider sends everyone back to /enter. This tab remembers where the person was going.
const backKey = "tavolo-back";

// goToLogin leaves for the provider.
export async function goToLogin(link: boolean, back = ""): Promise<void> {
  const { address: there = "" } = await ask("AccountService/AskLogin", { link });
  sessionStorage.setItem(backKey, back);
  location.assign(there);
}

// ByLogin completes what the person did at the provider: they come back, or have linked the login.
export function ByLogin({ cameBack }: { cameBack: (after: MeViewJson, back: string | undefined) => void }) {
  const sending = useSending();
  const before = me.value?.account;
  useEffect(() => {
    const query = location.search.slice(1);
    history.replaceState(null, "", location.pathname);
    void sending.send(async () => {
      const after = await ask("AccountService/UseLogin", { query });
      if (!before || after.account !== before) return cameBack(after, sessionStorage.getItem(backKey) || undefined);
      go(`${address.me}?show=devices`, true);
      me.value = after;
      announce({ key: "web/login-linked", with: { label: after.login?.label ?? "" } });
    });
  }, []);
  return (
    <>
      <Refused sending={sending} />
      {sending.refused && before && (
        <p>
          <A href={address.me}>{t("web/frame-profile")}</A>
        </p>
      )}
    </>
  );
}

// LinkLogin links the login to the person here, or removes the link.
export function LinkLogin() {
  const sending = useSending();
  const { label = "", linked = false } = me.value?.login ?? {};
  const change = () =>
    void sending.send(async () => {
      if (!linked) return goToLogin(true);
      me.value = await ask("AccountService/RemoveLogin", {});
    });
  return (
    <Section id="login" title={label}>
      <p>{t("web/login-what", { label })}</p>
      <p class="buttons">
        <Button look={linked ? "away" : "plain"} busy={sending.busy} onClick={change}>
          {t(linked ? "web/login-remove" : "web/login-add", { label })}
        </Button>
      </p>
      <Refused sending={sending} />
    </Section>
  );
}
