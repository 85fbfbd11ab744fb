// One outcome of an item in the notebook.
import type { ComponentChildren } from "preact";

interface RowProps {
  kind: ComponentChildren;
  title: ComponentChildren;
  // What matters beside the title, such as an answer or a task.
  lines?: string[];
  detail?: ComponentChildren;
  children?: ComponentChildren;
}

export function Row({ kind, title, lines = [], detail, children }: RowProps) {
  return (
    <li>
      <div>{kind}</div>
      <div class="row-what">
        <b>{title}</b>
        {lines.map((line) => (
          <p key={line}>{line}</p>
        ))}
        <div class="small">{detail}</div>
      </div>
      <div class="row-acts">{children}</div>
    </li>
  );
}
