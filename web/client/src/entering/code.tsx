// The field for the six-character code. It takes the six words to come back with, too: people type what they wrote down where they first see a field.
import { useState } from "preact/hooks";
import { ask } from "../api";
import { me } from "../me";
import { Field, Form } from "../parts/form";
import { go, secret, address } from "../route";
import { t } from "../words";
import { isCode, isWords, tidy } from "./coded";
import { SharedHere } from "./shared";
import { WhySignedOut, cameBack } from "./signedout";

// Code asks for it and has it looked at. Whoever typed it on another screen goes to the way in.
export function Code({ look }: { look?: (code: string) => Promise<unknown> }) {
  const [code, set] = useState("");
  return (
    <Form action={t("web/code-send")} check={() => isCode(code) || isWords(code) ? {} : { code: { key: "web/code-wrong" } }}
      send={async () => { if (isWords(code)) cameBack(await ask("AccountService/ComeBack", { words: code }), undefined); else if (look) await look(tidy(code)); else { secret.value = tidy(code); go(address.enter()); } }}>
      {me.value?.demo && !me.value.account && <p class="notice">{t("web/code-demo")}</p>}
      <WhySignedOut />
      {isWords(code) && <SharedHere />}
      <Field id="code" draft={false} class={isWords(code) ? "" : "code"} label={t("web/code")} hint={t("web/code-hint")} value={code} set={(v) => set(v.toUpperCase())} />
    </Form>
  );
}
