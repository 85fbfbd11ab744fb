// Notices about cards and new devices. One that another person let in names that person, and stays until it is dismissed.
import { ask } from "../api";
import type { AdmissionJson, DeviceJson } from "../gen/tavolo/api/v1/account_pb";
import { me, signedIn } from "../me";
import { announce } from "../parts/announce";
import { Button, Notice, Refused, SendButton, useSending } from "../parts/form";
import { A } from "../parts/screen";
import { leadingRights } from "../rights";
import { address, go, route } from "../route";
import { own } from "../typed";
import { day, dayAndTime, t } from "../words";
import { came, kind } from "./device";
import { makeWords } from "./wayback";

export function whoAdmitted({ how, by, byOperator, at }: AdmissionJson): string {
  const name = by ? own(by) : t(byOperator ? "web/card-operator" : "web/card-facilitator");
  return t(how === "RETURNED_BY_CARD" ? "web/card-printed" : "web/device-admitted", { name, day: at ? day(at) : "" });
}

export function Admissions() {
  const { admissions = [], newDevices = [] } = me.value ?? {};
  const withoutDevice = admissions.filter(({ id }) => !newDevices.some((device) => device.admission === id));
  return (
    <>
      {admissions.length === 0 && <PrintedCard />}
      {withoutDevice.map((admission) => (
        <Admission key={admission.id} admission={admission} />
      ))}
      {newDevices.map((device) => (
        <NewDevice key={device.id} device={device} admission={admissions.find(({ id }) => id === device.admission)} />
      ))}
    </>
  );
}

const devicesPage = () => `${address.me}?show=devices`;

// PrintedCard reminds the person on their profile that a facilitator knows words of theirs.
function PrintedCard() {
  const card = me.value?.card;
  if (!card || route.value.screen !== "me" || route.value.show) return null;
  return (
    <div class="notice">
      <p>
        {whoAdmitted({ how: "RETURNED_BY_CARD", by: card.printedBy ?? "", at: card.printedAt ?? "" })}{" "}
        <A href={devicesPage()}>{t("web/card-replace")}</A>
      </p>
    </div>
  );
}

const dismiss = ({ id = "" }: AdmissionJson) => ask("AccountService/DismissAdmission", { admission: id });

function Admission({ admission }: { admission: AdmissionJson }) {
  const done = async () => {
    me.value = await dismiss(admission);
  };
  return (
    <Notice>
      <p>
        {whoAdmitted(admission)} <A href={devicesPage()}>{t("web/device-admitted-check")}</A>
      </p>
      <SendButton send={done}>{t("web/merged-read")}</SendButton>
    </Notice>
  );
}

// NewDevice also asks on a device that the new one has signed out.
function NewDevice({ device, admission }: { device: DeviceJson; admission: AdmissionJson | undefined }) {
  const sending = useSending();
  const request = { device: device.id ?? "" };
  const yes = () =>
    void sending.send(async () => {
      const after = await ask("AccountService/KnowDevice", request);
      me.value = admission ? await dismiss(admission) : after;
    });
  const no = () =>
    void sending.send(async () => {
      const before = me.value;
      const after = await ask("AccountService/SignOut", { ...request, intruder: true });
      const hasSecretEnded = (before?.hasWayBack && !after.hasWayBack) || (before?.card && !after.card);
      me.value = after;
      if (!after.account) return announce({ key: "web/device-out-ask" });
      if (!hasSecretEnded) return announce({ key: "web/device-out-done" });

      // That page shows the new words, and offers them again if this request fails.
      go(devicesPage());
      announce({ key: after.hasWayBack ? "web/device-out-card" : "web/device-out-words" });
      if (!after.hasWayBack) await makeWords();
    });

  const when = device.since ? dayAndTime(device.since) : "";
  return (
    <Notice>
      <p>
        <strong>{t("web/device-new", { when, kind: kind(device.kind).toLowerCase() })}</strong>{" "}
        {admission ? whoAdmitted(admission) : `${came(device)}.`}{" "}
        {t(signedIn() ? "web/device-new-reads" : "web/device-new-ousted")}
        {leadingRights(me.value ?? {}).length > 0 && ` ${t("web/device-new-gave")}`}
      </p>
      <div class="acts">
        <Button busy={sending.busy} onClick={yes}>
          {t("web/device-new-yes")}
        </Button>
        <Button look="away" busy={sending.busy} onClick={no}>
          {t("web/device-new-no")}
        </Button>
      </div>
      <Refused sending={sending} />
    </Notice>
  );
}
