// The frame around every screen but the room and the projector: header, tabs of the group, breadcrumbs and footer.
// pkg/formats/doc/frame.html is the same frame for the server's pages. The room does not load this file.
import { effect, signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { ask } from "./api";
import { device } from "./notetaker/device";
import { Pass } from "./entering/who";
import { may, me, readOnly } from "./me";
import { onlyGroup, pageTitle } from "./parts/frame";
import { LanguageList, languageNames } from "./parts/languages";
import { A } from "./parts/screen";
import { address, initiativeOf, type Route, route } from "./route";
import { own } from "./typed";
import { type Key, spoken, t } from "./words";

const tabs: [string, Key][] = [
  ["", "web/tab-start"],
  ["/meetings", "web/tab-meetings"],
  ["/decisions", "web/tab-decisions"],
  ["/documents", "web/tab-documents"],
  ["/people", "web/tab-people"],
];

const tabOfScreen: Partial<Record<Route["screen"], string>> = {
  session: "/meetings",
  past: "/meetings",
  newMeeting: "/meetings",
  decision: "/decisions",
};

interface Group {
  title: string;
  href: string;
  tab: string;
}

// The group of the current screen, once its title is known.
const currentGroup = signal<Group | undefined>(undefined);

effect(() => {
  const here = route.value;
  const { workspace = "", id = "" } = ("id" in here ? here : onlyGroup.value) ?? {};
  const initiative = initiativeOf(id);
  const href = address.initiative(workspace, initiative);
  const readable = initiative !== "" && may("GRANT_READ", workspace, initiative);
  if (!readable || currentGroup.peek()?.href !== href) currentGroup.value = undefined;

  // The start page leads to the settings, which reopen an ended group.
  const lockable = /home|start|settings/.test(here.screen) ? "" : `${workspace} ${initiative}`;
  if (readOnly.peek() !== lockable) readOnly.value = "";
  if (!readable) return undefined;

  const request = new AbortController();
  ask("GroupService/GetTitles", { workspace, initiative }, request.signal).then(
    ({ group, ended }) => {
      readOnly.value = ended ? lockable : "";
      if (group) currentGroup.value = { title: own(group), href, tab: tabOfScreen[here.screen] ?? "" };
    },
    () => {}, // the screen reports what fails
  );
  return () => request.abort();
});

export function Header() {
  const Waiting = device.value?.Waiting;
  const group = currentGroup.value;
  return (
    <>
      <header class="top">
        <div class="wrap">
          <A class="brand" href={address.home}>
            <span class="brand-name">{t("web/name")}</span>
          </A>
          {group && (
            <A class="place" href={group.href}>
              <span>{group.title}</span>
            </A>
          )}
          {Waiting && <Waiting />}
          <Tools search={`${group?.href ?? ""}/search`} />
        </div>
      </header>
      {group && (
        <nav class="group-tabs" aria-label={t("web/frame-group")}>
          <ul class="wrap">
            {tabs.map(([tab, name]) => (
              <li key={tab}>
                <A href={group.href + tab} aria-current={tab === group.tab || undefined}>
                  {t(name)}
                </A>
              </li>
            ))}
          </ul>
        </nav>
      )}
    </>
  );
}

function Tools({ search }: { search: string }) {
  const person = me.value;
  const language = t(languageNames[spoken.value.language]);
  return (
    <nav aria-label={t("web/frame-tools")}>
      {person?.account && (
        <A class="tool i-search" href={search}>
          {t("web/frame-search")}
        </A>
      )}
      <Menu icon="i-globe" label={language} name={`${t("web/languages")}: ${language}`}>
        <LanguageList />
      </Menu>
      {person?.account && (
        <Menu icon="i-person" label={person.name ?? ""} name={t("web/who-you", { name: person.name ?? "" })}>
          <ul>
            {personLinks.map(([href, name]) => (
              <li key={href}>
                <A href={href}>{t(name)}</A>
              </li>
            ))}
          </ul>
        </Menu>
      )}
      {person && !person.account && route.value.screen !== "enter" && (
        <A class="tool i-person" href={address.enter()}>
          {t("web/enter")}
        </A>
      )}
      <Pass look="tool i-swap" />
    </nav>
  );
}

const personLinks: [string, Key][] = [
  [address.me, "web/frame-profile"],
  ["/me/words", "web/frame-words"],
  [`${address.me}?show=notices`, "web/frame-notices"],
  [`${address.me}?show=devices#devices`, "web/frame-sign-out"],
];

interface MenuProps {
  icon: string;
  label: string;
  // The label for screen readers.
  name: string;
  children: ComponentChildren;
}

function Menu({ icon, label, name, children }: MenuProps) {
  return (
    <details class="menu" name="menu">
      <summary class={`tool ${icon}`} aria-label={name}>
        <span>{label}</span>
      </summary>
      {children}
    </details>
  );
}

// An open menu closes after a choice, a tap beside it, or Escape.
function closeMenu(event: MouseEvent | KeyboardEvent): void {
  const menu = document.querySelector<HTMLDetailsElement>(".top .menu[open]");
  const summary = menu?.querySelector("summary");
  if (!menu || ("key" in event ? event.key !== "Escape" : summary?.contains(event.target as Node))) return;

  if (menu.contains(document.activeElement)) summary?.focus();
  menu.open = false;
}
addEventListener("click", closeMenu);
addEventListener("keydown", closeMenu);

// Crumbs leads from the start page to the current screen.
export function Crumbs() {
  const group = currentGroup.value;
  const tab = tabs.find(([path]) => path !== "" && path === group?.tab);
  const links = [
    group ? [group.href, group.title] : [address.home, t("web/home")],
    route.value.screen === "me" && route.value.show ? [address.me, t("web/frame-profile")] : undefined,
    group && tab && [group.href + tab[0], t(tab[1])],
  ];

  return (
    <>
      <nav aria-label={t("web/where")}>
        <ol class="crumbs">
          {links.map(
            (link) =>
              link && (
                <li key={link[0]}>
                  <A href={link[0] ?? ""}>{link[1]}</A>
                </li>
              ),
          )}
          <li aria-current="page">{pageTitle.value}</li>
        </ol>
      </nav>
      {readOnly.value && <p class="notice">{t("web/frame-group-ended")}</p>}
    </>
  );
}

export function Footer() {
  return (
    <footer class="foot">
      <div class="wrap">
        <a href="/help">{t("web/frame-help")}</a>
        <a href="/privacy">{t("web/frame-privacy")}</a>
        <a href="/accessibility">{t("web/frame-accessibility")}</a>
      </div>
    </footer>
  );
}

// styled resolves when the frame's style has loaded, or failed to. The page of a session names that style only in
// `data-later`, because Chromium sometimes fetches even a disabled one.
export const styled = new Promise<unknown>((resolve) => {
  const link = document.querySelector<HTMLLinkElement>("link[data-later]");
  if (!link) return resolve(undefined);

  link.onload = link.onerror = resolve;
  link.href = link.dataset.later ?? "";
});
