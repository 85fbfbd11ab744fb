// What founding leaves for the administrator of a department: its privacy notice, its rights, its periods and its region.
import { useState } from "preact/hooks";
import { tell } from "../api";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { announce } from "../parts/announce";
import { Form, type Problems, Select } from "../parts/form";
import { Fold } from "../preparing/fold";
import { regions } from "../preparing/regions";
import { t } from "../words";
import { NoticeDue, useRetention } from "./noticedue";

export function Upkeep({ workspace: { id = "", name = "", region } }: { workspace: WorkspaceViewJson }) {
  const [chosen, setChosen] = useState("");
  const [isStated, setStated] = useState(false);
  const retention = useRetention(id);

  const check = (): Problems => (chosen ? {} : { [`region-${id}`]: { key: "web/upkeep-region-missing" } });
  const send = async () => {
    await tell("WorkspaceService/DescribeWorkspace", { workspace: id, name: { clear: name }, region: chosen });
    announce({ key: "web/saved" });
    setStated(true);
  };

  return (
    <div class="text-buttons">
      <NoticeDue workspace={id} retention={retention} />
      <p>
        <a class="link" href={`/w/${encodeURIComponent(id)}/rights`}>
          {t("web/home-rights")}
        </a>
      </p>
      {retention && !retention.rules?.some((rule) => rule.months) && (
        <p>
          <a class="link" href={`/w/${encodeURIComponent(id)}/data`}>
            {t("web/upkeep-retention")}
          </a>
        </p>
      )}
      {!region && !isStated && (
        <Fold id={`state-region-${id}`} label={t("web/upkeep-region")}>
          {(close) => (
            <Form action={t("web/save")} label={t("web/upkeep-region")} cancel={close} check={check} send={send}>
              <Select
                id={`region-${id}`}
                label={t("web/region")}
                value={chosen}
                set={setChosen}
                options={["", ...regions].map((value) => ({ value, label: value || t("web/region-unsaid") }))}
              />
            </Form>
          )}
        </Fold>
      )}
    </div>
  );
}
