// The foot of a start page: the ways to what is seldom needed.
import { may, me } from "../me";
import { A } from "../parts/screen";
import { address } from "../route";
import { type Key, t } from "../words";
import { NoticeDue, useRetention } from "./noticedue";
import type { Start } from "./start";

type Link = [name: Key, href: string] | false | "" | undefined;

// oversees reports whether the page of administration has anything for the person here.
export function oversees(): boolean {
  const { administers, memberships = [] } = me.value ?? {};
  return administers || memberships.some((m) => !m.initiative || /FACILITATE|ADMINISTER/.test(m.grant ?? ""));
}

export function More({ start: { view }, links = [] }: { start: Start; links?: Link[] }) {
  const workspaces = [...new Set(view.groups?.map(({ workspace = "" }) => workspace))];
  const administered = workspaces.filter((workspace) => may("GRANT_ADMINISTER", workspace, ""));
  const all: Link[] = [
    ...links,
    oversees() && workspaces.length > 0 && ["web/home-admin", address.admin],
    ...(me.value?.formerMemberships ?? []).map(
      ({ workspace = "", initiative = "" }): Link => [
        "web/home-former",
        `${address.initiative(workspace, initiative)}/membership`,
      ],
    ),
    ["web/home-join", address.enter()],
  ];

  return (
    <>
      {administered.length === 1 && <OwnNotice workspace={administered[0] ?? ""} />}
      <nav class="in-a-row seldom" aria-label={t("web/home-more")}>
        {all.map(
          (link) =>
            link && (
              <A key={link.join()} class="link" href={link[1]}>
                {t(link[0])}
              </A>
            ),
        )}
      </nav>
    </>
  );
}

const OwnNotice = ({ workspace }: { workspace: string }) => (
  <NoticeDue workspace={workspace} retention={useRetention(workspace)} />
);
