// Passkeys: keys on one's own device that open with a fingerprint, a face or a PIN. Only people with responsibilities
// are asked for them.
import { useState } from "preact/hooks";
import { Refusal, ask, useAsked } from "../api";
import type { MeViewJson } from "../gen/tavolo/api/v1/account_pb";
import type { PasskeyUseJson } from "../gen/tavolo/api/v1/passkey_pb";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Button, Check, Refused, useSending } from "../parts/form";
import { Problem, Section } from "../parts/screen";
import { dayAndTime, t } from "../words";
import { kind } from "./device";
import { decodeOptions, encodeCredential, type OptionsJson } from "./webauthn";

export * from "./login"; // a file of its own would make every screen heavier

// passkey has the browser create or use a passkey, and returns who is signed in then.
export async function passkey(use: PasskeyUseJson): Promise<MeViewJson> {
  if (!globalThis.PublicKeyCredential) throw new Refusal({ key: "web/passkey-not-here" });
  const { options = "" } = await ask("AccountService/AskPasskey", { use });
  const publicKey = decodeOptions((JSON.parse(options) as { publicKey: OptionsJson }).publicKey);
  const made = await (use === "PASSKEY_USE_CREATE"
    ? navigator.credentials.create({ publicKey })
    : navigator.credentials.get({ publicKey })
  ).catch(() => null); // the person stopped it, or the device has no passkey for this site
  if (!made) throw new Refusal({ key: "web/passkey-stopped" });
  return ask("AccountService/UsePasskey", { credential: encodeCredential(made as PublicKeyCredential) });
}

// Confirm asks for the passkey that an action lacks: "needed", or "missing" if the person has none yet. Then it sends the
// action again.
export const Confirm = (needs: { lacks: string; again: () => Promise<unknown> }) => <Ask {...needs} />;

function Ask({ lacks, again }: { lacks: string; again: () => Promise<unknown> }) {
  const sending = useSending(),
    create = lacks === "missing";
  const use = () =>
    void sending.send(async () => {
      await passkey(create ? "PASSKEY_USE_CREATE" : "PASSKEY_USE_CONFIRM");
      await again();
    });
  return (
    <>
      <p class="buttons">
        <Button look="plain" busy={sending.busy} onClick={use}>
          {t(create ? "web/passkey-create" : "web/passkey-confirm")}
        </Button>
      </p>
      <Refused sending={sending} />
    </>
  );
}

// Passkeys lists the passkeys of the person here. Administrators choose whether their department requires them.
export function Passkeys() {
  const [turn, next] = useState(0);
  const asked = useAsked(`passkeys ${turn} ${me.value?.account}`, (signal) =>
    ask("AccountService/ListPasskeys", {}, signal),
  );
  const sending = useSending();
  const change = (what: () => Promise<unknown>) =>
    void sending.send(async () => {
      await what();
      next(turn + 1);
    });
  // For downloads and pages without JavaScript, which cannot ask for the passkey themselves.
  const confirm = async () => {
    await passkey("PASSKEY_USE_CONFIRM");
    announce({ key: "web/passkey-confirmed" });
  };
  const all = asked.data?.passkeys ?? [];
  return (
    <Section id="passkeys" title={t("web/passkeys")}>
      <p>{t("web/passkeys-what")}</p>
      {asked.problem && <Problem asked={asked} />}
      <ul class="lines">
        {all.map(({ id = "", kind: of, createdAt = "" }) => (
          <li key={id} class="with-button">
            <div>
              <strong>{kind(of)}</strong>
              <span class="under d-block">{t("web/passkey-since", { when: dayAndTime(createdAt) })}</span>
            </div>
            <Button
              look="away"
              name={t("web/passkey-remove-of", { when: dayAndTime(createdAt) })}
              onClick={() => change(() => ask("AccountService/RemovePasskey", { id }))}
            >
              {t("web/passkey-remove")}
            </Button>
          </li>
        ))}
      </ul>
      <p class="buttons">
        {all.length > 0 && (
          <Button look="plain" busy={sending.busy} onClick={() => change(confirm)}>
            {t("web/passkey-confirm")}
          </Button>
        )}
        <Button look="plain" busy={sending.busy} onClick={() => change(() => passkey("PASSKEY_USE_CREATE"))}>
          {t(all.length > 0 ? "web/passkey-add" : "web/passkey-create")}
        </Button>
      </p>
      {(asked.data?.rules ?? []).map(({ workspace = "", name, required = false }) => (
        <Check
          key={workspace}
          id={`passkeys-${workspace}`}
          label={t("web/passkeys-require", { name: name || workspace })}
          hint={t("web/passkeys-require-what")}
          value={required}
          set={(now) => change(() => ask("AccountService/RequirePasskeys", { workspace, required: now }))}
        />
      ))}
      <Refused sending={sending} />
    </Section>
  );
}
