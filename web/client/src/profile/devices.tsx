// The devices on which the person is signed in, each with a button that signs it out.
import { useEffect, useState } from "preact/hooks";
import { ask, noAnswer, useAsked } from "../api";
import { came, kind } from "../entering/device";
import { hereNoMore } from "../entering/news";
import { needsWords } from "../entering/wayback";
import { passing } from "../entering/who";
import type { DeviceJson } from "../gen/tavolo/api/v1/account_pb";
import { me } from "../me";
import { forgetDrafts } from "../offline/drafts";
import { announce } from "../parts/announce";
import { Button, Refused, useSending } from "../parts/form";
import { Loading, Problem } from "../parts/screen";
import { dayAndTime, t } from "../words";

const unsentQuestion = () => passing().catch(() => Promise.reject(noAnswer()));

export function Devices() {
  const [reloads, setReloads] = useState(0);
  const [leaving, setLeaving] = useState<DeviceJson>();
  const asked = useAsked(`devices ${reloads}`, (abort) => ask("AccountService/ListDevices", {}, abort));
  const sending = useSending();
  useEffect(() => {
    if (location.search.includes("pass=")) void sending.send(async () => (await unsentQuestion()).passFromPage());
  }, []);
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const signOut = (device: DeviceJson) =>
    void sending.send(async () => {
      if (device.here && !(await (await unsentQuestion()).mayLeave("sign-out"))) return;

      const person = me.value ?? {};
      const after = await ask("AccountService/SignOut", { device: device.id ?? "" });
      if (device.here) {
        forgetDrafts(person, "tavolo-record:"); // with the checkpoints of entering/kept.tsx
        void hereNoMore();
      }

      announce({ key: "web/device-out-done" });
      me.value = after;
      if (after.account) setReloads(reloads + 1);
    });
  const hasWords = !needsWords();

  return (
    <>
      <p>{t("web/devices-what")}</p>
      <ul class="lines">
        {(asked.data.devices ?? []).map((device) => (
          <li key={device.id} class="with-button">
            <div>
              <strong>{kind(device.kind)}</strong>
              {device.here && <span class="state soon">{t("web/device-here")}</span>}
              {device.shared && <span class="state">{t("web/device-shared")}</span>}
              <span class="under d-block">
                {device.since && t("web/device-since", { when: dayAndTime(device.since) })}
              </span>
              {came(device) && <span class="under d-block">{came(device)}</span>}
            </div>
            <Button
              look={device.here ? "plain" : "away"}
              name={device.here ? undefined : t("web/device-out-of", { kind: kind(device.kind) })}
              onClick={() => (device.here && !hasWords ? setLeaving(device) : signOut(device))}
            >
              {t(device.here ? "web/device-out-here" : "web/device-out")}
            </Button>
          </li>
        ))}
      </ul>
      {leaving && (
        <div class="notice" role="alert">
          {!hasWords && <p>{t("web/device-out-no-words")}</p>}
          <Button look="away" onClick={() => signOut(leaving)}>
            {t("web/device-out-anyway")}
          </Button>
        </div>
      )}
      <Refused sending={sending} />
    </>
  );
}
