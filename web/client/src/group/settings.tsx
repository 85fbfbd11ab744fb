// The settings of a group: a list of facts. Each opens one question on a screen of its own, which returns to the list.
import type { ComponentChildren, JSX } from "preact";
import { ask, useAsked } from "../api";
import { may, seat } from "../me";
import { A, Screen } from "../parts/screen";
import { subject } from "../parts/sessions";
import { ForgetOther } from "../preparing/forgetting";
import { Invitations } from "../preparing/invite";
import { TakeSeat } from "../preparing/takeseat";
import { address, go } from "../route";
import { own } from "../typed";
import { type Key, list, t } from "../words";
import { End, Reopen } from "./end";
import { type Group, backToSettings, facilitatorsOf, settingsAddress } from "./group";
import { PrivatePast, askPrivatePast } from "./privatepast";
import { MinutesNames, Name, Publication, Subject } from "./questions";
import { RuleForm, describeRule, usualRuleOf } from "./rule";
import "./group.css";

interface Props {
  group: Group;
}

const Rule = ({ group }: Props) => (
  <>
    <p>{t("web/usual-later")}</p>
    <RuleForm
      group={group}
      action={t("web/save")}
      done={(receipt) => backToSettings(group, receipt)}
      cancel={() => go(settingsAddress(group))}
    />
  </>
);

const Invite = ({ group }: Props) => (
  <>
    <p>{t("web/invitations-what")}</p>
    <Invitations {...group} />
  </>
);

const Erase = ({ group }: Props) => (
  <>
    <p>{t("web/forget-other-what")}</p>
    <ForgetOther {...group} />
  </>
);

const parts: Record<string, [heading: Key, content: (props: Props) => JSX.Element | null]> = {
  name: ["web/settings-name-ask", Name],
  rule: ["web/usual", Rule],
  publication: ["web/settings-public-ask", Publication],
  past: ["web/private-past", PrivatePast],
  minutes: ["web/minutes-names-title", MinutesNames],
  subject: ["web/settings-subject", Subject],
  invitations: ["web/invitations", Invite],
  erasure: ["web/forget-other", Erase],
  end: ["web/end-group-ask", End],
};

const peopleAddress = ({ workspace, initiative }: Group) => `${address.initiative(workspace, initiative)}/people`;

export function Settings({ group, part }: Props & { part: string | undefined }) {
  const name = location.hash === "#invite" ? "invitations" : (part ?? "");
  const [heading, Content] = (Object.hasOwn(parts, name) && parts[name]) || ["web/settings-title", Overview];

  return (
    <div class={Content === Overview ? "group-screen wide" : "group-screen"}>
      <Screen kind={t(heading)}>
        <Content group={group} />
      </Screen>
    </div>
  );
}

function Overview({ group }: Props) {
  const { workspace, initiative, view } = group;
  const grants = useAsked(`grants ${initiative}`, (signal) =>
    ask("AccountService/ListGrants", { workspace, initiative }, signal),
  ).data?.grants;
  const facilitators = grants && facilitatorsOf(view, grants).map((line) => own(line.name ?? ""));
  const stayPrivate = useAsked(`private past ${initiative} ${view.sequence}`, async (signal) =>
    view.public ? (await askPrivatePast(group, signal)).extent?.total : 0,
  ).data;

  const isWorking = !view.initiative?.endedAt;
  const administers = may("GRANT_ADMINISTER", workspace, initiative);
  const change = (part: string, isAllowed = isWorking) => (isAllowed ? settingsAddress(group, part) : undefined);
  const askAdministrator = administers ? [] : [t("web/settings-ask-administrator")];
  const publicNote = view.initiative?.publicPlaces ? "web/places-public" : "web/publication-open";

  return (
    <>
      {!isWorking && <Reopen group={group} />}
      {isWorking && !seat(workspace, initiative) && (
        <div class="panel">
          <p>{t("web/seat-none")}</p>
          <TakeSeat workspace={workspace} initiative={initiative} />
        </div>
      )}
      <dl class="summary-list">
        <Fact name="web/settings-name" lines={[own(view.initiative?.title ?? "")]} change={change("name")} />
        <Fact name="web/settings-rule" lines={describeRule(usualRuleOf(group))} change={change("rule")} />
        <Fact
          name="web/settings-facilitators"
          lines={[facilitators ? list(facilitators) || t("web/facilitators-none") : t("web/loading")]}
          change={peopleAddress(group)}
        />
        <Fact
          name="web/settings-public"
          lines={[
            t(view.public ? "web/settings-yes" : "web/settings-no"),
            t(view.public ? publicNote : "web/publication-shut"),
            ...askAdministrator,
          ]}
          change={change("publication", administers)}
        />
        {!!stayPrivate && (
          <Fact
            name="web/private-past"
            lines={[t("web/private-past-count", { n: stayPrivate }), ...askAdministrator]}
            change={change("past", administers)}
          />
        )}
        <Fact
          name="web/settings-minutes"
          lines={[t(view.minutesWithoutNames ? "web/settings-no-names" : "web/settings-names"), ...askAdministrator]}
          change={change("minutes", administers)}
        />
        <Fact
          name="web/settings-subject"
          lines={[subject(view.initiative ?? {}) || t("web/settings-subject-none")]}
          change={change("subject")}
        />
      </dl>
      <More group={group} />
      {isWorking && (
        <section class="part">
          <h2>{t("web/end-group-title")}</h2>
          <p>{t("web/end-group-what")}</p>
          <A class="link danger" href={settingsAddress(group, "end")}>
            {t("web/end-group")}
          </A>
        </section>
      )}
    </>
  );
}

function Fact({ name, lines: [value, ...notes], change }: { name: Key; lines: string[]; change: string | undefined }) {
  return (
    <div>
      <dt>{t(name)}</dt>
      <dd>
        {value}
        {notes.map((note) => (
          <span key={note} class="small">
            {note}
          </span>
        ))}
      </dd>
      {change && (
        <dd>
          <A class="link" href={change} aria-label={t("web/change-of", { title: t(name) })}>
            {t("web/change")}
          </A>
        </dd>
      )}
    </div>
  );
}

// More leads to what a facilitator seldom needs.
function More({ group }: Props) {
  const administers = may("GRANT_ADMINISTER", group.workspace, "");
  const row = (href: string, text: Key): ComponentChildren => (
    <li>
      <A class="row" href={href}>
        <div>
          <b>{t(text)}</b>
        </div>
      </A>
    </li>
  );

  return (
    <section class="part">
      <h2>{t("web/settings-more")}</h2>
      <ul class="rows">
        {!group.view.initiative?.endedAt && row(settingsAddress(group, "invitations"), "web/invitations")}
        {row(`${address.initiative(group.workspace, group.initiative)}/management`, "web/settings-management")}
        {administers && row(settingsAddress(group, "erasure"), "web/forget-other")}
        {administers && row(`/w/${encodeURIComponent(group.workspace)}/influence`, "web/settings-influence")}
        {row(address.following, "web/following-open")}
      </ul>
    </section>
  );
}
