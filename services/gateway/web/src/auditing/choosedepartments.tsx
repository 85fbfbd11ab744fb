// The choice of departments above Table 3. It comes apart because it is folded away.
import { useState } from "preact/hooks";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Check, Form } from "../parts/form";
import { t } from "../words";

interface Props {
  open: WorkspaceViewJson[];
  chosen: string[];
  set: (list: string[]) => void;
}

export function ChooseDepartments({ open, chosen, set }: Props) {
  const [list, change] = useState(chosen);
  const none = () => (list.length > 0 ? {} : { [`department-${open[0]?.id}`]: { key: "web/table3-none" as const } });
  return (
    <details class="fold">
      <summary>{t("web/table3-departments", { n: chosen.length, all: open.length })}</summary>
      <Form
        action={t("web/table3-show")}
        label={t("web/table3-choose")}
        check={none}
        send={() => {
          set(list);
          return Promise.resolve();
        }}
      >
        {open.map(({ id = "", name }) => (
          <Check
            key={id}
            id={`department-${id}`}
            label={name || id}
            value={list.includes(id)}
            set={(on) => change(on ? [...list, id] : list.filter((other) => other !== id))}
          />
        ))}
      </Form>
    </details>
  );
}
