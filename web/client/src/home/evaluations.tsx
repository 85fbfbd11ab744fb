// Tells an administrator, and the person herself, that a right to evaluate has ended because of her own group.
import { ask } from "../api";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { EndedEvaluationJson } from "../gen/tavolo/api/v1/right_pb";
import { me } from "../me";
import { Notice, SendButton } from "../parts/form";
import { own } from "../typed";
import { t } from "../words";

export function EndedEvaluations({ workspaces }: { workspaces: WorkspaceViewJson[] }) {
  const nameOf = (id = "") => workspaces.find((w) => w.id === id)?.name || id;
  return (
    <>
      {(me.value?.endedEvaluations ?? []).map((ended) => (
        <Ended key={ended.id} ended={ended} department={nameOf(ended.workspace)} />
      ))}
    </>
  );
}

function Ended({
  ended: { id = "", account, name = "" },
  department,
}: {
  ended: EndedEvaluationJson;
  department: string;
}) {
  const dismiss = async () => {
    me.value = await ask("AccountService/DismissAdmission", { admission: id });
  };

  const key = account === me.value?.account ? "web/evaluation-ended-own" : "web/evaluation-ended";
  return (
    <Notice>
      <p>{t(key, { name: own(name), department: own(department) })}</p>
      <SendButton send={dismiss}>{t("web/merged-read")}</SendButton>
    </Notice>
  );
}
