// Asks which passages of joint documents an outcome adopts (docs/rules/joint-documents.md).
import type { TabledPassageJson } from "../gen/tavolo/api/v1/record_pb";
import { Check } from "../parts/form";
import { t } from "../words";

interface Props {
  id: string;
  // May repeat a text.
  offered: TabledPassageJson[];
  value: TabledPassageJson[];
  set: (chosen: TabledPassageJson[]) => void;
}

const keyOf = ({ jointdocument, number }: TabledPassageJson): string => `${jointdocument}-${number}`;

export function PassagesField({ id, offered, value, set }: Props) {
  // A ticked text stays on the sheet if someone rewrites its passage meanwhile.
  const shown = new Map([...offered, ...value].map((passage) => [keyOf(passage), passage]));
  if (shown.size === 0) return null;

  const without = (key: string) => value.filter((other) => keyOf(other) !== key);
  return (
    <fieldset class="ask">
      <legend>{t("web/passages-which")}</legend>
      <p class="hint">{t("web/passages-hint")}</p>
      {[...shown].map(([key, passage]) => (
        <Check
          key={key}
          id={`${id}-${key}`}
          label={passage.text ?? ""}
          value={value.some((other) => keyOf(other) === key)}
          set={(isTicked) => set(isTicked ? [...value, passage] : without(key))}
        />
      ))}
    </fieldset>
  );
}
