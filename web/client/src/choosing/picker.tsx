// The options of a ballot, one a line. In a ranking they move by buttons or by dragging their handle.
import { useRef } from "preact/hooks";
import type { DecisionViewJson, OptionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type Key, t } from "../words";
import { dotted, inOrder, type Marks, marked, moved, none, titleOf } from "./marks";

interface PickerProps {
  d: DecisionViewJson;
  options: OptionViewJson[];
  marks: Marks;
  set: (marks: Marks) => void;
  // The name of the inputs, and the id of the first one.
  id: string;
}

const instructions: Partial<Record<string, Key>> = {
  METHOD_APPROVAL: "web/choose-all",
  METHOD_DOTS: "web/choose-dots",
  METHOD_RANKED: "web/choose-order",
};

export const howToChoose = (d: DecisionViewJson): Key =>
  instructions[String(d.charter?.rule?.method)] ?? "web/choose-one";

export function Picker(props: PickerProps) {
  const { d, options, marks, set, id } = props,
    rule = d.charter?.rule;
  if (rule?.method === "METHOD_RANKED") return <Order {...props} />;
  if (rule?.method === "METHOD_DOTS") return <Dots {...props} />;
  return (
    <>
      {options.map((o, i) => (
        <label key={o.id} class="big-choice">
          <input
            id={i === 0 ? id : undefined}
            type={rule?.method === "METHOD_ONE" ? "radio" : "checkbox"}
            name={id}
            checked={(marks[o.id ?? ""] ?? 0) > 0}
            onChange={() => set(marked(rule, marks, o.id ?? ""))}
          />{" "}
          <span>{titleOf(o)}</span>
        </label>
      ))}
    </>
  );
}

function Dots({ d, options, marks, set, id }: PickerProps) {
  const rule = d.charter?.rule,
    given = Object.values({ ...marks, [none]: 0 }).reduce((sum, n) => sum + n, 0);
  return (
    <>
      <p role="status">{t("web/dots-left", { n: (rule?.dots ?? 0) - given })}</p>
      {options.map((o, i) => {
        const own = o.id ?? "",
          n = marks[own] ?? 0;
        if (own === none)
          return (
            <label key={own} class="big-choice">
              <input type="checkbox" checked={n > 0} onChange={() => set(n > 0 ? {} : { [none]: 1 })} />{" "}
              <span>{titleOf(o)}</span>
            </label>
          );
        return (
          <div key={own} class="big-choice with-steps">
            <span class="what">{titleOf(o)}</span>
            <button
              type="button"
              onClick={() => set(dotted(rule, marks, own, -1))}
              aria-label={t("web/dot-away", { what: titleOf(o) })}
            >
              −
            </button>
            <output>{n}</output>
            <button
              id={i === 0 ? id : undefined}
              type="button"
              onClick={() => set(dotted(rule, marks, own, 1))}
              aria-label={t("web/dot-more", { what: titleOf(o) })}
            >
              +
            </button>
          </div>
        );
      })}
    </>
  );
}

function Order({ options, marks, set, id }: PickerProps) {
  const order = inOrder(marks),
    rows = useRef<HTMLOListElement>(null),
    left = options.filter((o) => !order.includes(o.id ?? ""));
  // drag moves the option to the line under the pointer.
  const drag = (own: string) => (e: PointerEvent) => {
    if (!(e.currentTarget as Element).hasPointerCapture(e.pointerId)) return;
    const tops = [...(rows.current?.children ?? [])].map((row) => row.getBoundingClientRect()),
      to = tops.findIndex((row) => e.clientY < row.bottom),
      at = order.indexOf(own);
    if (to >= 0 && to !== at) set(moved(marks, own, to - at));
  };
  return (
    <>
      <ol class="in-order" ref={rows}>
        {order.map((own, i) => {
          const what = titleOf(options.find((o) => o.id === own));
          return (
            <li key={own} class="big-choice with-steps is-on">
              <span
                class="handle"
                aria-hidden="true"
                onPointerDown={(e) => e.currentTarget.setPointerCapture(e.pointerId)}
                onPointerMove={drag(own)}
              >
                ⠿
              </span>
              <span class="what">
                {i + 1}. {what}
              </span>
              <button
                type="button"
                disabled={i === 0}
                onClick={() => set(moved(marks, own, -1))}
                aria-label={t("web/option-up", { what })}
              >
                ↑
              </button>
              <button
                type="button"
                disabled={i === order.length - 1}
                onClick={() => set(moved(marks, own, 1))}
                aria-label={t("web/option-down", { what })}
              >
                ↓
              </button>
              <button
                type="button"
                onClick={() => set(marked({ method: "METHOD_RANKED" }, marks, own))}
                aria-label={t("web/option-out", { what })}
              >
                ×
              </button>
            </li>
          );
        })}
      </ol>
      {left.length > 0 && <p>{t(order.length > 0 ? "web/order-next" : "web/order-first")}</p>}
      {left.map((o, i) => (
        <button
          key={o.id}
          id={i === 0 ? id : undefined}
          type="button"
          class="big-choice"
          onClick={() => set(marked({ method: "METHOD_RANKED" }, marks, o.id ?? ""))}
        >
          <span>{titleOf(o)}</span>
        </button>
      ))}
      <p class="visually-hidden" role="status">
        {order.map((own, i) => `${i + 1}. ${titleOf(options.find((o) => o.id === own))}`).join(", ")}
      </p>
    </>
  );
}
