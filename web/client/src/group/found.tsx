// The first screen of an empty installation: one form creates the department, the group and the founder's seat.
import { useEffect, useState } from "preact/hooks";
import { tell } from "../api";
import { me } from "../me";
import { Field, Form, type Problems, focusOn } from "../parts/form";
import { Screen } from "../parts/screen";
import { CreateWorkspace, openInitiative, shown } from "../preparing/create";
import { Fold } from "../preparing/fold";
import { takeSeat } from "../preparing/takeseat";
import { newId } from "../uuid";
import { t } from "../words";
import "./group.css";

export function Found({ done }: { done: () => void }) {
  const [title, setTitle] = useState("");
  const [department, setDepartment] = useState("");
  const [ids] = useState(() => ({ workspace: newId("w"), initiative: newId("i") }));
  const [recorded] = useState({ workspace: false, initiative: false }); // a retry continues after these
  useEffect(() => focusOn("group-name"), []);

  const check = (): Problems => ({
    ...(!title.trim() && { "group-name": { key: "web/group-name-missing" } }),
    ...(!department.trim() && { "department-name": { key: "web/found-department-missing" } }),
  });
  const send = async () => {
    const { workspace, initiative } = ids;
    if (!recorded.workspace) {
      await tell("WorkspaceService/FoundWorkspace", { workspace, name: { clear: department.trim() } });
      recorded.workspace = true;
    }
    await shown(workspace);
    if (!recorded.initiative) await openInitiative(workspace, initiative, title.trim());
    recorded.initiative = true;
    await takeSeat(workspace, initiative);
  };

  return (
    <div class="group-screen">
      <Screen kind={t("web/found")}>
        <p>{t("web/found-hello", { name: me.value?.name ?? "" })}</p>
        <Form action={t("web/initiative-make")} check={check} send={send}>
          <Field id="group-name" label={t("web/group-name")} value={title} set={setTitle} max={200} />
          <Field
            id="department-name"
            label={t("web/found-department")}
            hint={t("web/found-department-hint")}
            value={department}
            set={setDepartment}
            max={200}
          />
        </Form>
        <div class="text-buttons">
          <Fold id="only-department" label={t("web/found-only-department")}>
            {(close) => <CreateWorkspace done={done} cancel={close} />}
          </Fold>
        </div>
      </Screen>
    </div>
  );
}
