// The content behind the two links of the live session: the agenda, and everything that few people need during a
// session, each in a fold of its own.
import type { ComponentChildren } from "preact";
import { ItemDecisions } from "../deciding/itemdecisions";
import { me, runs } from "../me";
import { Languages } from "../parts/languages";
import { Loaded } from "../parts/loaded";
import { useOpened } from "../parts/opened";
import { A } from "../parts/screen";
import { address } from "../route";
import { t, withWords } from "../words";
import { Agenda } from "./agenda";
import { companion } from "./aside";
import { Contributions } from "./contributions";
import { course } from "./course";
import { Speaker } from "./floor";
import { type Here, current } from "./here";
import { Minutes } from "./minutes";
import { Presence } from "./presence";

const talk = () => import("./talk"),
  meter = () => import("../deciding/rolemeter"),
  earlier = () => import("../deciding/followups"),
  tasks = () => withWords(import("./tasks"), "tasks");
export const documents = () => withWords(import("./documents"), "documents");

// judged is the sequence of the last event on which a role in this session depends, or 0 if nothing is decided: a
// closed decision, or a contribution that answers another one.
const judged = (here: Here): number =>
  Math.max(
    0,
    ...(here.view.items ?? [])
      .filter((i) => i.decisions?.some((d) => d.phase === "DECISION_PHASE_CLOSED"))
      .flatMap((i) => [...(i.decisions ?? []), ...(i.contributions ?? []).filter((c) => c.answers)])
      .map((x) => Number(x.sequence)),
  );

// became changes with everything that follows a decision of this session.
const became = (here: Here): string =>
  (here.view.items ?? [])
    .flatMap((i) => i.decisions ?? [])
    .map((d) => `${d.id} ${d.phase} ${d.acts?.length ?? 0} ${d.contested ?? false}`)
    .join();

export function Programme({ here }: { here: Here }) {
  return (
    <section class="part" aria-labelledby="agenda">
      <h2 id="agenda">{t("web/agenda")}</h2>
      <Agenda here={here} />
    </section>
  );
}

export function More({ here }: { here: Here }) {
  const item = current(here.view),
    { floor = {} } = here.view;
  return (
    <section class="part folds" aria-labelledby="more">
      <h2 id="more">{t("web/room-more")}</h2>
      {here.takesPart && here.present && <Loaded file={companion}>{(m) => <m.Call here={here} />}</Loaded>}
      {item && (
        <Part name="said" title={t("web/said")}>
          {floor.speaking && !here.facilitates && (floor.speaking === here.mine || here.writes) && (
            <Speaker here={here} item={item} who={floor.speaking} since={floor.since} key={floor.speaking} />
          )}
          <Contributions here={here} item={item} write />
        </Part>
      )}
      {item && !here.facilitates && (item.decisions ?? []).length > 0 && (
        <Part name="decisions" title={t("web/decisions")}>
          <ItemDecisions workspace={here.workspace} view={here.view} item={item} />
        </Part>
      )}
      {!here.facilitates && (
        <Part name="there" title={t("web/there")}>
          <Presence here={here} />
        </Part>
      )}
      <Part name="tasks" title={t("web/tasks")}>
        <Loaded file={tasks}>{(m) => <m.Tasks {...tasksOf(here)} adds />}</Loaded>
      </Part>
      <Part name="documents" title={t("web/documents")}>
        <Loaded file={documents}>{(m) => <m.Documents here={here} />}</Loaded>
      </Part>
      <Part name="minutes" title={t("web/room-minutes")}>
        <Minutes here={here} />
      </Part>
      <Part name="speaking" title={t("web/speaking")}>
        <Loaded file={talk}>{(m) => <m.Talk here={here} />}</Loaded>
      </Part>
      <MeterPart here={here} />
      <Part name="earlier" title={t("web/follow-ups")}>
        <Loaded file={earlier}>
          {(m) => (
            <m.FollowUps
              workspace={here.workspace}
              initiative={here.initiative}
              known={became(here)}
              sequence={here.view.sequence}
            />
          )}
        </Loaded>
      </Part>
      {here.facilitates && (
        <Part name="lead" title={t("web/room-lead")}>
          <Loaded file={course}>{(m) => <m.Lead here={here} />}</Loaded>
        </Part>
      )}
      {!here.facilitates && (
        <Part name="self" title={t("web/room-self")}>
          <Languages />
          <ul class="lines">
            {me.value?.account && (
              <li>
                <A href={address.me}>{t("web/room-me")}</A>
              </li>
            )}
            <li>
              <A href={address.initiative(here.workspace, here.initiative)}>{t("web/initiative")}</A>
            </li>
            <li>
              <A href={address.home}>{t("web/home")}</A>
            </li>
          </ul>
        </Part>
      )}
    </section>
  );
}

// MeterPart is only for facilitators, because the role of a side could tell a member who belongs to it.
export function MeterPart({ here }: { here: Here }) {
  if (!runs(here.workspace, here.initiative) || judged(here) === 0) return null;
  return (
    <Part name="meter" title={t("web/meter-title")}>
      <Loaded file={meter}>
        {(m) => <m.RoleMeter workspace={here.workspace} sessionId={here.session} sequence={String(judged(here))} />}
      </Loaded>
    </Part>
  );
}

// tasksOf returns the properties of the task list in this session.
export const tasksOf = (here: Here) => ({
  workspace: here.workspace,
  initiative: here.initiative,
  session: here.session,
  tasks: here.view.tasks,
  all: here.all,
  mine: here.takesPart ? here.mine : undefined,
  leads: here.facilitates,
});

// Part is a fold that renders its content only while it is open.
export function Part({ name, title, children }: { name: string; title: string; children: ComponentChildren }) {
  const [open, turn] = useOpened(name);
  return (
    <details class="fold" open={open} onToggle={(e) => e.currentTarget.open !== open && turn(e.currentTarget.open)}>
      <summary>
        <h3 id={name}>{title}</h3>
      </summary>
      {open && children}
    </details>
  );
}
