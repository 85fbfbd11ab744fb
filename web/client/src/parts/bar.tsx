// A bar of parts, and the same figures as a table beside it. The bar is a picture of the table, so it is hidden from who hears the screen.
import { t } from "../words";
import { Head, Row, Table } from "./table";

interface Part {
  name: string;
  value: number;
  // What is said of the value, such as seconds as minutes.
  said: string;
  look: string;
  fill: string;
}

// hundredths gives whole parts of a hundred that make a hundred together: what rounding down leaves over goes to those that it took most from, the first first.
export function hundredths(values: number[]): number[] {
  const all = values.reduce((sum, v) => sum + v, 0), exact = values.map((v) => v * 100 / all), parts = exact.map(Math.floor);
  const order = values.map((_, i) => i).sort((a, b) => (exact[b]! - parts[b]!) - (exact[a]! - parts[a]!));
  for (const i of order.slice(0, 100 - parts.reduce((sum, p) => sum + p, 0))) parts[i]!++;
  return parts;
}

export function Bar({ caption, of, parts }: { caption: string; of: [string, string]; parts: Part[] }) {
  const all = parts.reduce((sum, p) => sum + p.value, 0), shares = all > 0 ? hundredths(parts.map((p) => p.value)) : [];
  return (
    <div class="bar-and-table">
      <div class="chart d-flex" aria-hidden="true">
        {parts.map((p) => p.value > 0 && <span key={p.look} class={p.look} style={{ flexGrow: p.value, background: p.fill }} />)}
      </div>
      <Table narrow caption={caption} columns={[...of, t("web/share")]}>
        {parts.map((p, i) => (
          <Row key={p.look}>
            <Head><svg class="swatch" viewBox="0 0 8 8" aria-hidden="true" focusable="false"><rect fill={p.fill} width="8" height="8" /></svg>{p.name}</Head>
            <td role="cell">{p.said}</td>
            <td role="cell">{all > 0 ? t("web/of-hundred", { n: shares[i] ?? 0 }) : t("web/none-yet")}</td>
          </Row>
        ))}
      </Table>
    </div>
  );
}
