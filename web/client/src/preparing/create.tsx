// Creating a workspace, an initiative, a session.
import { useState } from "preact/hooks";
import suggested from "../../../../pkg/domain/workspace/suggested.json";
import { ask, tell } from "../api";
import type { SessionSummaryJson, WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { SessionKindJson } from "../gen/tavolo/event/v1/session_pb";
import type { PersonalDataJson } from "../gen/tavolo/event/v1/workspace_pb";
import { FieldNames, textOf } from "../marks/fields";
import { GroupNames } from "../marks/ofgroup";
import { announce } from "../parts/announce";
import { Check, Field, Form, type Problems, Select } from "../parts/form";
import { address, go } from "../route";
import { newId } from "../uuid";
import { label, t } from "../words";
import { abroad, dayAndHour, momentOf } from "../hours";
import { carryOver } from "./carryover";
import { type Matter, Matters, recorded } from "./matter";
import { regions } from "./regions";
import { type Every, mostMeetings, repeated } from "./repeat";
import { takeSeat } from "./takeseat";
import { dateProblems, movesToPast } from "./when";

// idKept gives what is created one id for as long as its title stays: sent again after a lost answer, it is the same thing.
function useIdKept(letter: "w" | "i" | "s"): (title: string) => string {
  const [kept] = useState<{ title: string; id: string }>({ title: "", id: "" });
  return (title) => {
    if (kept.id === "" || kept.title !== title) Object.assign(kept, { title, id: newId(letter) });
    return kept.id;
  };
}

const titleMissing = (id: string, title: string): Problems => title.trim() ? {} : { [id]: { key: "web/title-missing" } };

export function CreateWorkspace({ done, cancel }: { done: () => void; cancel?: () => void }) {
  const [name, setName] = useState(""), [region, setRegion] = useState(""), [first, setFirst] = useState(""), [deletes, setDeletes] = useState(false), idOf = useIdKept("w"), firstOf = useIdKept("i");
  const [made] = useState(new Set<string>()); // what is there already when a later step failed and all of it is sent again
  const once = async (id: string, make: () => Promise<unknown>) => {
    if (!made.has(id)) await make();
    made.add(id);
  };
  const send = async () => {
    const workspace = idOf(name.trim()), title = first.trim();
    await once(workspace, () => tell("WorkspaceService/FoundWorkspace", { workspace, name: { clear: name.trim() }, region }));
    for (const [data, months] of deletes ? Object.entries(suggested.months) : []) {
      await once(`${workspace} ${data}`, () => tell("WorkspaceService/StateRetention", { workspace, data: data as PersonalDataJson, months, basis: { clear: suggested.basis } }));
    }
    await shown(workspace);
    if (!title) {
      announce({ key: "web/workspace-made" });
      return done();
    }
    const initiative = firstOf(title);
    await once(`${workspace} ${initiative}`, () => openInitiative(workspace, initiative, title));
    await takeSeat(workspace, initiative); // whoever begins with a group sits in it
    go(address.initiative(workspace, initiative));
  };
  return (
    <Form action={t("web/workspace-make")} label={t("web/workspace-new")} cancel={cancel} check={() => titleMissing("workspace-name", name)} send={send}>
      <Field id="workspace-name" label={t("web/workspace-name")} hint={t("web/workspace-name-hint")} value={name} set={setName} max={200} />
      <Select id="workspace-region" label={t("web/region")} value={region} set={setRegion} options={[{ value: "", label: t("web/region-unsaid") }, ...regions.map((r) => ({ value: r, label: r }))]} />
      <Field id="workspace-first" label={t("web/workspace-first")} hint={t("web/workspace-first-hint")} value={first} set={setFirst} max={200} />
      <Check id="workspace-data" label={t("web/workspace-data")} value={deletes} set={setDeletes} hint={t("web/workspace-data-hint", {
        basis: suggested.basis, notes: suggested.months.PERSONAL_DATA_NOTES, words: suggested.months.PERSONAL_DATA_WORDS, documents: suggested.months.PERSONAL_DATA_DOCUMENTS, people: suggested.months.PERSONAL_DATA_PEOPLE,
      })} />
    </Form>
  );
}

// shown waits until the list of workspaces has a new one: what lists them reads the log a moment later.
export async function shown(workspace: string): Promise<WorkspaceViewJson | undefined> {
  for (let tries = 0; tries < 20; tries++) {
    const { workspaces = [] } = await ask("WorkspaceService/ListWorkspaces", {});
    const found = workspaces.find((w) => w.id === workspace);
    if (found) return found;
    await new Promise((again) => setTimeout(again, 150));
  }
  return undefined;
}

// openInitiative records a new one, and waits until its page can be read.
export async function openInitiative(workspace: string, initiative: string, title: string, matter: Matter = {}): Promise<void> {
  const { sequence = "0" } = await tell("InitiativeService/OpenInitiative", { workspace, initiative, title: { clear: title }, ...recorded(matter) });
  await ask("InitiativeService/GetInitiative", { workspace, initiative, recent: true, atLeastSequence: sequence });
}

export function CreateInitiative({ workspace, cancel }: { workspace: string; cancel: () => void }) {
  const [title, setTitle] = useState(""), [matter, setMatter] = useState<Matter>({}), idOf = useIdKept("i"), id = `new-${workspace}`;
  const send = async () => {
    const initiative = idOf(title.trim());
    await openInitiative(workspace, initiative, title.trim(), matter);
    go(address.initiative(workspace, initiative));
  };
  return (
    <Form action={t("web/initiative-make")} label={t("web/initiative-new")} cancel={cancel} check={() => titleMissing(`${id}-title`, title)} send={send}>
      <Field id={`${id}-title`} label={t("web/initiative-title")} hint={t("web/initiative-title-hint")} value={title} set={setTitle} max={200} />
      <p class="hint">{t("web/matter-later")}</p>
      <Matters id={id} matter={matter} set={setMatter} />
    </Form>
  );
}

const kinds: SessionKindJson[] = [
  "SESSION_KIND_MEETING", "SESSION_KIND_WORKING_GROUP", "SESSION_KIND_PLENARY", "SESSION_KIND_ASSEMBLY", "SESSION_KIND_FOCUS_GROUP", "SESSION_KIND_REFLECTIVE_MEETING", "SESSION_KIND_PUBLIC_EVENT",
];

// SessionForm announces a session, or changes what was announced of one. Without a title, it is named after its day.
export function SessionForm({ workspace, initiative, session, cancel }: {
  workspace: string;
  initiative: string;
  session?: SessionSummaryJson | undefined;
  cancel: () => void;
}) {
  const [wasDay, wasHour] = dayAndHour(session?.startsAt);
  const [title, setTitle] = useState(session?.untitled ? "" : session?.title ?? ""), [kind, setKind] = useState<string>(String(session?.kind ?? kinds[0])), [place, setPlace] = useState(session?.place ?? "");
  const [day, setDay] = useState(wasDay), [hour, setHour] = useState(wasHour), [minutes, setMinutes] = useState(String(session?.minutes ?? 90)), idOf = useIdKept("s");
  const [every, repeat] = useState<Every>("once"), [times, setTimes] = useState("6");
  const check = (): Problems => ({
    ...dateProblems("session", day, hour),
    ...every !== "once" && !day && { "session-day": { key: "web/day-missing" } as const },
    ...!(Number(minutes) >= 0 && Number(minutes) <= 1440) && { "session-minutes": { key: "web/minutes-wrong" } as const },
  });
  const send = async () => {
    const at = momentOf(day, hour);
    const said = {
      ...title.trim() && { title: textOf(title.trim()) }, kind: kind as SessionKindJson, ...at && { startsAt: at }, minutes: Math.round(Number(minutes)), ...place.trim() && { place: { clear: place.trim() } },
    };
    if (session) {
      await tell("SessionService/DescribeSession", { workspace, session: session.id ?? "", ...said, tookPlace: movesToPast(session, day) });
      announce({ key: "web/saved" });
      cancel();
      return;
    }
    const id = `${initiative}:${idOf([day, title.trim()].join(" "))}`;
    const { sequence = "0" } = await tell("SessionService/PrepareSession", { workspace, session: id, ...said });
    for (const [n, later] of (day ? repeated(day, every, Number(times)) : []).entries()) {
      const startsAt = momentOf(later, hour);
      if (n > 0 && startsAt) await tell("SessionService/PrepareSession", { workspace, session: `${id}-${n + 1}`, ...said, startsAt });
    }
    const created = await ask("SessionService/GetSession", { workspace, session: id, atLeastSequence: sequence });
    await carryOver(workspace, created).catch(() => {}); // the open items also stand below the agenda, one tap away
    go(address.session(workspace, id));
  };
  return (
    <Form action={t(session ? "web/save" : "web/session-make")} label={t(session ? "web/session-change" : "web/session-new")} cancel={cancel} check={check} send={send}>
      <Field id="session-title" label={t("web/session-title")} hint={t("web/session-title-hint")} value={title} set={setTitle} max={200} />
      <GroupNames workspace={workspace} initiative={initiative} session={session?.id}><FieldNames field="session-title" text={title} /></GroupNames>
      <Select id="session-kind" label={t("web/session-kind")} value={kind} set={setKind} options={kinds.map((k) => ({ value: String(k), label: label("session_kind", k) ?? "" }))} />
      {!session && <p class="hint">{t("web/session-no-day")}</p>}
      {session?.openedAt && <p class="hint">{t("web/session-day-fixed")}</p>}
      <div class="side level">
        {!session?.openedAt && <Field id="session-day" type="date" label={t("web/day")} value={day} set={setDay} />}
        {!session?.openedAt && <Field id="session-hour" type="time" label={t("web/hour")} hint={abroad() && t("web/hour-of-italy")} value={hour} set={setHour} />}
        <Field id="session-minutes" type="number" label={t("web/minutes")} value={minutes} set={setMinutes} />
      </div>
      {!session && (
        <div class="side">
          <Select id="session-every" label={t("web/session-every")} value={every} set={(v) => repeat(v as Every)} options={[
            { value: "once", label: t("web/every-once") }, { value: "week", label: t("web/every-week") }, { value: "fortnight", label: t("web/every-fortnight") }, { value: "month", label: t("web/every-month") },
          ]} />
          {every !== "once" && <Field id="session-times" type="number" label={t("web/session-times", { most: mostMeetings })} value={times} set={setTimes} />}
        </div>
      )}
      <Field id="session-place" label={t("web/place")} hint={t("web/place-hint")} value={place} set={setPlace} max={400} />
    </Form>
  );
}
