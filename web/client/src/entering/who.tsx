// Who is here, in the header of the room: the way in, or one's own name; and on a shared device the way to hand it on.
import { useEffect, useRef, useState } from "preact/hooks";
import { me } from "../me";
import { Loaded, bring } from "../parts/loaded";
import { A } from "../parts/screen";
import { address, route } from "../route";
import { t, withWords } from "../words";

export const passing = () => withWords(import("./passing"), "unsent");

export function Who() {
  const m = me.value;
  if (!m) return null;
  return (
    <nav class="who-here" aria-label={t("web/who-here")}>
      {m.account ? <A href={address.me} aria-label={t("web/who-you", { name: m.name ?? "" })}>{m.name}</A> : route.value.screen !== "enter" && <A href={address.enter()}>{t("web/enter")}</A>}
      <Pass />
    </nav>
  );
}

// Pass is a button that opens the list of the people of a shared device: the next person is two taps away on every screen.
export function Pass({ look }: { look?: string }) {
  const [open, set] = useState(false), button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (!open) return;
    const away = (event: Event) => { if (!(event.target as Element).closest(".pass, dialog")) set(false); };
    document.addEventListener("click", away);
    document.addEventListener("focusin", away);
    return () => { document.removeEventListener("click", away); document.removeEventListener("focusin", away); };
  }, [open]);
  useEffect(() => { if (me.value?.shared) bring(passing).catch(() => {}); }, [me.value?.shared]); // while there is a connection
  if (!me.value?.shared || (me.value.people ?? []).length === 0) return null;
  const close = () => { set(false); button.current?.focus(); };
  return (
    <div class="pass" onKeyDown={(e) => { if (e.key === "Escape" && open) close(); }}>
      <button ref={button} class={look} type="button" aria-expanded={open} onClick={() => set(!open)}>{t("web/pass")}</button>
      {open && <div class="pass-list"><Loaded file={passing}>{(m) => <m.PassList close={close} />}</Loaded></div>}
    </div>
  );
}
