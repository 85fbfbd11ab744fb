// A row of the start page: one link with a bold first line and details below it.
import type { ComponentChildren } from "preact";
import { A } from "../parts/screen";
import { read } from "../route";
import { capitalized } from "../words";

interface Props {
  href: string;
  // A drawing or a date at the start of the row.
  mark?: ComponentChildren;
  heading: string;
  // The text of a filled button below the row, which is then the link.
  button?: string | undefined;
  children?: ComponentChildren;
}

export function Row({ href, mark, heading, button, children }: Props) {
  const Link = read(href.split("#")[0] ?? "").screen === "nowhere" ? "a" : A; // the server renders all other pages
  const text = (
    <>
      <b>{capitalized(heading)}</b> {children}
    </>
  );

  if (button) {
    return (
      <div class="row">
        {mark}
        <div>
          {text}
          <Link class="btn btn-primary" href={href}>
            {button}
          </Link>
        </div>
      </div>
    );
  }

  return (
    <Link class="row" href={href}>
      {mark}
      <div>{text}</div>
    </Link>
  );
}

// Details is the small last line of a row. It omits empty parts.
export function Details({ parts }: { parts: (string | false | undefined)[] }) {
  const text = parts.filter(Boolean).join(" · ");
  return text ? <span class="small">{text}</span> : null;
}

export const Disc = ({ icon }: { icon: string }) => <span class={`disc ${icon}`} />;
