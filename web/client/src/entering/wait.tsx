// A device waits here until a facilitator has let its holder in, as a member or as a newcomer.
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { ask } from "../api";
import type { AskedBackJson } from "../gen/tavolo/api/v1/account_pb";
import { me, recognise } from "../me";
import { Button, Refused, useSending } from "../parts/form";
import { Screen } from "../parts/screen";
import { t } from "../words";
import { Been } from "./return";

const askEvery = 3000; // milliseconds. A device that is not signed in has no live connection.

interface Props {
  request: AskedBackJson;
  back: string | undefined;
  setAside: () => void;
  children?: ComponentChildren;
}

export function Wait({ request: { name = "", refused }, back, setAside, children }: Props) {
  const sending = useSending();
  useEffect(() => {
    document.querySelector("h1")?.focus();
    if (refused) return;

    const timer = setInterval(() => document.hidden || recognise().catch(() => {}), askEvery);
    return () => clearInterval(timer);
  }, [refused]);

  const withdraw = () =>
    void sending.send(async () => {
      me.value = await ask("AccountService/AskBack", { withdraw: true });
    });

  return (
    <Screen
      kind={t(refused ? "web/wait-refused" : "web/wait", { name })}
      back={!refused && <span class="disc i-wait" />}
    >
      <p>{t(refused ? "web/wait-refused-what" : "web/wait-what")}</p>
      {!refused && <p>{t("web/wait-later")}</p>}
      <p class="text-buttons">
        <Button look="plain" busy={sending.busy} onClick={me.value?.shared && !refused ? setAside : withdraw}>
          {t(refused ? "web/wait-again" : "web/wait-not-me", { name })}
        </Button>
      </p>
      <Refused sending={sending} />
      {children}
      <Been back={back} />
    </Screen>
  );
}
