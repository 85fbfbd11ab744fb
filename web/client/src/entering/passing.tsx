// Passes a shared device on. Few devices need this file, so it is loaded by itself.
import { ask } from "../api";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Refused, useSending } from "../parts/form";
import { address, go } from "../route";
import { t } from "../words";
import { mayLeave } from "./unsent";

export { mayLeave };

export function PassList({ close }: { close: () => void }) {
  const sending = useSending();
  const others = (me.value?.people ?? []).filter(({ account }) => account !== me.value?.account);

  const pass = async (account: string) => {
    if (await sending.send(() => passTo(account))) close();
  };
  const choice = (account: string, label: string) => (
    <li key={account}>
      <button type="button" onClick={() => pass(account)}>
        {label}
      </button>
    </li>
  );

  return (
    <>
      <ul>
        {others.map(({ account = "", name = "" }) => choice(account, name))}
        {choice("new", t("web/pass-new"))}
        {me.value?.account && choice("", t("web/pass-nobody"))}
      </ul>
      <Refused sending={sending} />
    </>
  );
}

// passTo gives a shared device to one of its people, to a "new" one, or with "" to nobody. False: the person stays.
async function passTo(account: string, options = { alwaysAsks: false }): Promise<boolean> {
  if (!(await mayLeave("pass", options))) return false;

  if (account === "new") {
    go(address.enter());
  } else {
    me.value = await ask("AccountService/SwitchPerson", { account });
    announce(account ? { key: "web/pass-done", with: { name: me.value.name ?? "" } } : { key: "web/pass-nobody-done" });
  }
  return true;
}

// passFromPage finishes a change of person that began on a page of the server (pagedevice.ts). It always asks, because
// any link can lead here.
export async function passFromPage(): Promise<void> {
  const account = new URLSearchParams(location.search).get("pass");
  if (account === null || !me.value?.shared) return;

  history.replaceState(null, "", `${address.me}?show=devices`);
  if (!(await passTo(account, { alwaysAsks: true }))) history.back();
  else if (account !== "new") go(address.home, true);
}
