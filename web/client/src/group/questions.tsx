// The settings that are one short question each.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { tell } from "../api";
import type { ReceiptJson } from "../gen/tavolo/command/v1/command_pb";
import { Check, Choice, Field, Form, Notice, type Problems } from "../parts/form";
import { Matters, matterOf, recorded } from "../preparing/matter";
import { go } from "../route";
import { t } from "../words";
import { type Group, backToSettings, settingsAddress } from "./group";
import "../parts/radiocards.css";

interface Props {
  group: Group;
}

interface QuestionProps extends Props {
  check?: () => Problems;
  save: () => Promise<ReceiptJson>;
  children: ComponentChildren;
}

const Question = ({ group, check = () => ({}), save, children }: QuestionProps) => (
  <Form
    action={t("web/save")}
    cancel={() => go(settingsAddress(group))}
    check={check}
    send={async () => backToSettings(group, await save())}
  >
    {children}
  </Form>
);

// describe sends the whole description, because the command replaces all of it.
function describe({ workspace, initiative, view }: Group, change: { title: string } | ReturnType<typeof recorded>) {
  const { title = "", scope, area, stage } = view.initiative ?? {};
  const kept = { ...(scope && { scope }), ...(area && { area }), ...(stage && { stage }) };
  return tell("InitiativeService/DescribeInitiative", {
    workspace,
    initiative,
    ...("title" in change ? { ...kept, title: { clear: change.title } } : { ...change, title: { clear: title } }),
  });
}

export function Name({ group }: Props) {
  const [title, setTitle] = useState(group.view.initiative?.title ?? "");
  const check = (): Problems => (title.trim() ? {} : { "group-name": { key: "web/group-name-missing" } });

  return (
    <Question group={group} check={check} save={() => describe(group, { title: title.trim() })}>
      <Field id="group-name" label={t("web/group-name")} value={title} set={setTitle} max={200} />
    </Question>
  );
}

export function Subject({ group }: Props) {
  const [matter, setMatter] = useState(() => matterOf(group.view.initiative ?? {}));
  const check = (): Problems => ({
    ...(!matter.about && { "subject-about": { key: "web/about-missing" } }),
    ...(!matter.stage && { "subject-stage": { key: "web/stage-missing" } }),
  });

  return (
    <Question group={group} check={check} save={() => describe(group, recorded(matter))}>
      <p>{t("web/settings-subject-what")}</p>
      <Matters id="subject" matter={matter} set={setMatter} />
    </Question>
  );
}

export function Publication({ group }: Props) {
  const { workspace, initiative, view } = group;
  const [isPublic, setPublic] = useState(view.public ?? false);
  const [hasPlaces, setPlaces] = useState(view.initiative?.publicPlaces ?? false);
  const save = async () => {
    const places = await tell("InitiativeService/PublishPlaces", {
      workspace,
      initiative,
      public: isPublic && hasPlaces,
    });
    const decisions = await tell("InitiativeService/SetPublication", { workspace, initiative, public: isPublic });
    return decisions.commits ? decisions : places;
  };

  return (
    <Question group={group} save={save}>
      <p>{t("web/publication-what")}</p>
      <div class="radio-cards unlabelled">
        <Choice
          id="publication"
          label={t("web/settings-public-ask")}
          value={isPublic ? "yes" : "no"}
          set={(value) => setPublic(value === "yes")}
          options={[
            { value: "no", label: t("web/settings-no"), hint: t("web/publication-shut") },
            { value: "yes", label: t("web/settings-yes"), hint: t("web/publication-open") },
          ]}
        />
      </div>
      {isPublic && !view.public && (
        <Notice look="know">
          <p>{t("web/publication-from-now")}</p>
          <p>{t("web/publication-not-past")}</p>
        </Notice>
      )}
      {isPublic && <Check id="public-places" label={t("web/places-publish")} value={hasPlaces} set={setPlaces} />}
    </Question>
  );
}

export function MinutesNames({ group }: Props) {
  const { workspace, initiative, view } = group;
  const [minutesWithoutNames, setWithoutNames] = useState(view.minutesWithoutNames ?? false);
  const save = () =>
    tell("InitiativeService/SetPublication", {
      workspace,
      initiative,
      public: view.public ?? false,
      minutesWithoutNames,
    });

  return (
    <Question group={group} save={save}>
      <div class="radio-cards unlabelled">
        <Choice
          id="minutes-names"
          label={t("web/minutes-names-title")}
          value={minutesWithoutNames ? "without" : "with"}
          set={(value) => setWithoutNames(value === "without")}
          options={[
            { value: "with", label: t("web/settings-names") },
            { value: "without", label: t("web/settings-no-names") },
          ]}
        />
      </div>
    </Question>
  );
}
