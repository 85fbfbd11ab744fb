// What every screen has: a heading that takes the focus when somebody moves here, the way back, and what is shown while there is nothing to show yet.
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Asked } from "../api";
import { go, moves, route } from "../route";
import { own } from "../typed";
import { say, t } from "../words";
import { frame, pageTitle } from "./frame";
import { Shown } from "./shown";

// A is a link to a screen of ours. Anything but a plain click is left to the browser.
export function A({ href, ...rest }: JSX.IntrinsicElements["a"] & { href: string }) {
  const follow = (event: MouseEvent) => {
    if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    go(href);
  };
  return <a href={href} onClick={follow} {...rest} />;
}

// Moved to: the number of moves whose heading has had the focus.
let focused = 0;

// useHeading names the page after its heading, and gives that the focus when somebody moved here.
export function useHeading(shown: string, settled = true) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${own(shown)} – ${t("web/name")}`;
    if (settled) pageTitle.value = own(shown);
  });
  useEffect(() => {
    if (!settled || focused === moves.value) return;
    focused = moves.value;
    heading.current?.focus({ preventScroll: true });
  }, [settled, moves.value]);
  return heading;
}

interface ScreenProps {
  // What kind of screen: said small above the title, and alone while the title is not known.
  kind: string;
  title?: string | undefined;
  asked?: Asked<unknown> | undefined;
  // Replaces the breadcrumbs of the frame.
  back?: ComponentChildren;
  children?: ComponentChildren;
}

// Screen is a heading and what is below it: content, or that it is being fetched, or why there is none.
export function Screen({ kind, title, asked, back, children }: ScreenProps) {
  const settled = !asked || asked.data !== undefined || asked.problem !== undefined;
  const shown = title || kind, heading = useHeading(shown, settled);
  return (
    <>
      {back ?? (!/home|start/.test(route.value.screen) && <Back />)}
      {title && <p class="kind" id="kind">{kind}</p>}
      <h1 ref={heading} tabIndex={-1} aria-describedby={title ? "kind" : undefined}>{shown}</h1>
      <Shown />
      {asked?.problem ? <Problem asked={asked} /> : settled ? children : <Loading />}
    </>
  );
}

export function Loading() {
  return <p class="loading">{t("web/loading")}</p>;
}

// Problem says what happened and what to do.
export function Problem({ asked }: { asked: Asked<unknown> }) {
  if (!asked.problem) return null;
  return (
    <div role="alert" class="problem">
      <p>{say(asked.problem.says)}</p>
      <button type="button" class="btn btn-primary" onClick={asked.again}>{t("web/retry")}</button>
    </div>
  );
}

export function Empty({ children }: { children: ComponentChildren }) {
  return <p class="empty">{children}</p>;
}

// Back shows the breadcrumbs of the current screen, which follow from its address.
function Back() {
  const loaded = frame.value;
  return loaded ? <loaded.Crumbs /> : null;
}

// Section is a part of a screen with a heading of its own.
export function Section({ id, title, children }: { id: string; title: string; children: ComponentChildren }) {
  useEffect(() => { if (location.hash === `#${id}`) document.getElementById(id)?.scrollIntoView(); }, [moves.value]);
  return (
    <section aria-labelledby={id} class="part">
      <h2 id={id}>{title}</h2>
      {children}
    </section>
  );
}
