// A table that is one on a wide screen and a list of cards on a narrow one. The roles are spelled out because a table that is laid out as blocks is no
// table any more to some screen readers; the column's name is shown in each card and hidden from them, who hear it already.
import type { ComponentChildren } from "preact";

export function Table({ caption, columns, narrow = false, children }: {
  caption: string;
  columns: string[];
  // It is narrow enough for every screen: never laid out as cards.
  narrow?: boolean;
  children: ComponentChildren;
}) {
  return (
    <table role="table" class={narrow ? "table" : "table cards"}>
      <caption>{caption}</caption>
      <thead role="rowgroup">
        <tr role="row">{columns.map((c) => <th key={c} role="columnheader" scope="col">{c}</th>)}</tr>
      </thead>
      <tbody role="rowgroup">{children}</tbody>
    </table>
  );
}

export function Row({ children }: { children: ComponentChildren }) {
  return <tr role="row">{children}</tr>;
}

// Head is the cell that names the row.
export function Head({ children }: { children: ComponentChildren }) {
  return <th role="rowheader" scope="row">{children}</th>;
}

export function Cell({ of, children }: { of: string; children: ComponentChildren }) {
  return <td role="cell"><span class="of" aria-hidden="true">{of}</span><div>{children}</div></td>;
}
