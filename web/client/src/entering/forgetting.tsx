// Deleting one's own account. The page first says what is deleted and what stays, and offers the data as a file. It
// takes three taps, to prevent accidents, and for a week every device of the person can stop it.
import { useState } from "preact/hooks";
import { ask } from "../api";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Check, Form } from "../parts/form";
import { Fold } from "../preparing/fold";
import { address } from "../route";
import { spoken, t } from "../words";
import { Leaving } from "./leaving";

// OwnData links to one file with everything that is stored about the person. The links name the person, because the
// page can stay open while another person takes over the device.
export function OwnData() {
  const lang = `?lang=${spoken.value.language}`,
    person = `person=${encodeURIComponent(me.value?.account ?? "")}`,
    departments = [...new Set((me.value?.memberships ?? []).map((m) => m.workspace ?? ""))];
  return (
    <>
      <p>{t(me.value?.admitted ? "web/data-withheld" : "web/data-what")}</p>
      <p class="buttons">
        <a class="btn btn-outline-primary" href={`/me/data.html${lang}&${person}`} download>
          {t("web/data-read")}
        </a>
        <a class="btn btn-outline-primary" href={`/me/data.json?${person}`} download>
          {t("web/data-programs")}
        </a>
      </p>
      <p>
        <a href={`/me/words${lang}&${person}`}>{t("web/data-words")}</a>
      </p>
      {me.value?.formerMemberships?.map(({ workspace = "", initiative = "" }) => (
        <p key={`${workspace}/${initiative}`}>
          <a href={`${address.initiative(workspace, initiative)}/membership`}>{t("web/data-former")}</a>
        </p>
      ))}
      {departments.map((workspace) => (
        <p key={workspace}>
          <a href={`/w/${encodeURIComponent(workspace)}/data${lang}`}>{t("web/data-kept")}</a>
          {departments.length > 1 && <span class="under">{workspace}</span>}
        </p>
      ))}
    </>
  );
}

export function Forgetting() {
  if (me.value?.forgottenAt) return <Leaving />;
  return (
    <Fold id="forget" label={t("web/forget-open")}>
      {(close) => <Ask close={close} />}
    </Fold>
  );
}

function Ask({ close }: { close: () => void }) {
  const [sure, set] = useState(false);
  return (
    <Form
      action={t("web/forget-send")}
      label={t("web/forget")}
      cancel={close}
      check={() => (sure ? {} : { "forget-sure": { key: "web/forget-unsure" } })}
      send={async () => {
        me.value = await ask("AccountService/AskToBeForgotten", {});
        announce({ key: "web/forget-asked" });
      }}
    >
      <ul>
        <li>{t("web/forget-goes")}</li>
        <li>{t("web/forget-mentions")}</li>
        <li>{t("web/forget-stays")}</li>
        <li>{t("web/forget-small")}</li>
        <li>{t("web/forget-week")}</li>
        <li>{t("web/forget-new")}</li>
      </ul>
      <Check id="forget-sure" label={t("web/forget-sure")} value={sure} set={set} />
    </Form>
  );
}
