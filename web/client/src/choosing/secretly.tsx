// The option to make a vote secret, inside a fold, because most votes are open.
import type { ComponentChildren } from "preact";
import { Check } from "../parts/form";
import { t } from "../words";

interface Props {
  id: string;
  // Enough people have a vote for it to be secret.
  may: boolean;
  value: boolean;
  set: (value: boolean) => void;
  // Further options, shown while the vote is secret.
  children: ComponentChildren;
}

export function Secretly({ id, may, value, set, children }: Props) {
  return (
    <details class="fold">
      <summary>{t("web/decide-other")}</summary>
      {may ? (
        <Check id={id} label={t("web/secret-vote")} hint={t("web/secret-what")} value={value} set={set} />
      ) : (
        <p>{t("web/secret-cannot")}</p>
      )}
      {may && value && <p class="note d-block">{t("web/way-phones-what")}</p>}
      {may && value && children}
    </details>
  );
}
