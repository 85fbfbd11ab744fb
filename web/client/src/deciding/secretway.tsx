// How people cast a secret vote: on their phones, or on slips of paper.
import { Choice } from "../parts/form";
import { t } from "../words";

interface Props {
  id: string;
  // Undefined: not chosen yet.
  slips: boolean | undefined;
  set: (slips: boolean) => void;
  countsSides?: boolean;
}

export function SecretWay({ id, slips, set, countsSides = false }: Props) {
  const chosen = slips ? "slips" : "phones";
  return (
    <Choice
      id={id}
      label={t("web/way-how")}
      value={slips === undefined ? undefined : chosen}
      set={(way) => set(way === "slips")}
      options={[
        {
          value: "slips",
          label: t("web/way-slips"),
          hint: t(countsSides ? "web/decide-secret-rule" : "web/way-slips-what"),
        },
        { value: "phones", label: t("web/way-phones"), hint: t("web/way-phones-what") },
      ]}
    />
  );
}
