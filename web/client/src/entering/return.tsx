// Signing in again with something of one's own: the six words, their picture, a passkey or the department's login.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { ask } from "../api";
import { me } from "../me";
import { Button, Field, Form, Refused, useSending } from "../parts/form";
import { t, withWords } from "../words";
import { SharedHere } from "./shared";
import { cameBack } from "./signedout";

const passkeys = () => withWords(import("./passkeys"), "passkeys");

// isPicture reports whether a link brought words instead of an invitation.
export const isPicture = (brought: string): boolean => brought.startsWith("back-");

// ByPicture asks for one tap, so that opening the link alone signs no one in.
export function ByPicture({ brought, back }: { brought: string; back: string | undefined }) {
  return (
    <Form
      action={t("web/back-send")}
      send={async () => cameBack(await ask("AccountService/ComeBack", { words: brought }), back)}
    >
      <p class="lead">{t("web/back-by-picture")}</p>
      <SharedHere />
    </Form>
  );
}

// Been is folded, and the same for everyone, so that it tells a stranger nothing about a member's devices.
export function Been({ back, children }: { back: string | undefined; children?: ComponentChildren }) {
  const [words, setWords] = useState("");
  const sending = useSending();
  const label = me.value?.login?.label;
  const byPasskey = () =>
    void sending.send(async () => cameBack(await (await passkeys()).passkey("PASSKEY_USE_SIGN_IN"), back));
  const byLogin = () => void sending.send(async () => (await passkeys()).goToLogin(false, back));

  return (
    <details class="fold">
      <summary>{t("web/back")}</summary>
      <SharedHere />
      <Form
        action={t("web/back-send")}
        label={t("web/back")}
        check={() => (words.trim() ? {} : { words: { key: "web/back-words-missing" } })}
        send={async () => cameBack(await ask("AccountService/ComeBack", { words }), back)}
      >
        <Field
          id="words"
          label={t("web/back-words")}
          hint={t("web/back-words-hint")}
          lines={2}
          draft={false}
          value={words}
          set={setWords}
          max={300}
        />
      </Form>
      <p>
        <Button look="plain" busy={sending.busy} onClick={byPasskey}>
          {t("web/passkey-back")}
        </Button>
      </p>
      {label && (
        <p>
          <Button look="plain" busy={sending.busy} onClick={byLogin}>
            {t("web/login-back", { label })}
          </Button>
        </p>
      )}
      <Refused sending={sending} />
      {children ?? (!me.value?.askedBack && <p>{t("web/back-lost")}</p>)}
    </details>
  );
}
