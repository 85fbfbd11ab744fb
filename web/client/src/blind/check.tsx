// After the close of a blind vote, this device checks the published papers.
import { useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import { codeOf } from "../choosing/receipt";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Loading, Problem } from "../parts/screen";
import { route } from "../route";
import { t } from "../words";
import { loadSigning } from "./requests";
import { papersOf } from "./wallet";

export function CheckPapers({ d }: { d: DecisionViewJson }) {
  const [open, setOpen] = useState(false);
  if (!isSecureContext) return null; // the browser offers no cryptography
  return (
    <details class="fold" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t("web/blind-check")}</summary>
      <div role="status">{open && <Checked d={d} />}</div>
    </details>
  );
}

async function check(workspace: string, d: DecisionViewJson, signal: AbortSignal) {
  const { isSound, fingerprint } = await loadSigning(),
    papers = await ask("DecisionService/GetBallotPapers", { workspace, decision: d.id ?? "" }, signal),
    { cast = [], taken = [], modulus = "" } = papers,
    own = papersOf(d),
    voted = own.filter((p) => p.receipt);
  const counted = voted.every(
    (p) => cast.some((c) => c.serial === p.serial) && (p.unsure || d.box?.receipts?.includes(p.receipt ?? "")),
  );
  return {
    sound: (await isSound(papers)) && own.every((p) => p.modulus === modulus),
    own: voted.length === 0 ? undefined : counted,
    figures: { taken: taken.length, cast: cast.length, others: (d.box?.ballots ?? 0) - cast.length },
    key: codeOf(await fingerprint(modulus)),
  };
}

function Checked({ d }: { d: DecisionViewJson }) {
  const workspace = "workspace" in route.value ? route.value.workspace : "",
    asked = useAsked(d.id ?? "", (signal) => check(workspace ?? "", d, signal));
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;
  const { sound, own, figures, key } = asked.data;
  return (
    <>
      <p class={sound ? undefined : "notice bad"}>{t(sound ? "web/blind-sound" : "web/blind-unsound")}</p>
      {own !== undefined && (
        <p class={own ? undefined : "notice bad"}>{t(own ? "web/blind-counted" : "web/blind-not-counted")}</p>
      )}
      <p>{t("web/blind-figures", figures)}</p>
      <p>
        {t("web/blind-key")} <code>{key}</code>
      </p>
    </>
  );
}
