// Preparing a meeting together: members propose items, and the facilitator accepts or declines them and puts the agenda
// in order. It works before the meeting and during it.
import type { ProposalsViewJson } from "../gen/tavolo/api/v1/console_pb";
import type { ItemViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { useLive } from "../live";
import { GroupNames } from "../marks/ofgroup";
import { may, runs, seat } from "../me";
import { minutesState } from "../meeting/previousminutes";
import { Loaded } from "../parts/loaded";
import { people } from "../parts/people";
import { Problem, Section } from "../parts/screen";
import { address, initiativeOf } from "../route";
import { day, t } from "../words";
import { Agenda } from "./agenda";
import { Add, Judge } from "./answer";
import { SessionForm } from "./create";
import { Fold } from "./fold";
import { About } from "./item";
import { Propose } from "./propose";
import type { Table } from "./table";
import "./prepare.css";

interface Props {
  workspace: string;
  view: SessionViewJson;
}

// lacksDay reports whether the date poll, or the way to begin one, belongs at the top of the page.
const lacksDay = ({ dates, session }: SessionViewJson): boolean => dates !== undefined || !session?.startsAt;

const datePoll = () => import("./dates");

function DatePoll({ workspace, view }: Props) {
  const initiative = initiativeOf(view.session?.id ?? "");
  return (
    <Loaded file={datePoll}>{(m) => <m.Dates workspace={workspace} initiative={initiative} view={view} />}</Loaded>
  );
}

// On the facilitator's plan, the date poll is elsewhere, and a new item is the last line of the agenda.
export function Prepare({ workspace, view, isPlan = false }: Props & { isPlan?: boolean }) {
  const session = view.session?.id ?? "";
  const initiative = initiativeOf(session);
  const isPrepared = view.session?.phase === "SESSION_PHASE_PREPARED";
  const previous = view.previousMinutes;
  const asked = useLive("SessionService/ListProposals", { workspace, session }, workspace, `proposals:${session}`);
  const table: Table = {
    workspace,
    initiative,
    session,
    all: people([...(asked.data?.participants ?? []), ...(view.seats ?? [])]),
    mine: seat(workspace, initiative),
    takesPart: may("GRANT_TAKE_PART", workspace, initiative),
    facilitates: may("GRANT_FACILITATE", workspace, initiative),
    agenda: (view.items ?? []).map((i) => i.id ?? ""),
  };

  return (
    <GroupNames workspace={workspace} initiative={initiative} session={session}>
      {isPrepared && !isPlan && lacksDay(view) && <DatePoll workspace={workspace} view={view} />}
      <Section id="prepare" title={t("web/agenda")}>
        {previous && isPrepared && (
          <p class="item plain-list">
            <a href={`${address.session(workspace, previous.id ?? "")}/minutes`}>
              {t("web/previous-minutes", { day: day(previous.openedAt ?? "") })}
            </a>{" "}
            <span class="note">{minutesState(previous.approval)}</span>
          </p>
        )}
        <Agenda table={table} view={view} />
        {table.mine && table.takesPart && view.items?.some((i) => !i.reachedAt) && (
          <p class="plain-list">
            <a href={`${address.session(workspace, session)}/beforehand`}>{t("web/prepare-beforehand")}</a>
          </p>
        )}
        {isPlan && (
          <div class="propose leads in-line-form">
            <Propose table={table} inLine />
          </div>
        )}
        <Problem asked={asked} />
        {asked.data && <Proposals table={table} view={asked.data} />}
        {!isPlan && (
          <div class={table.facilitates ? "propose leads" : "propose"}>
            <Propose table={table} folded={isPrepared && table.agenda.length > 0} />
          </div>
        )}
      </Section>
    </GroupNames>
  );
}

// When changes the date or the place of a meeting, or starts a poll for its date.
export function When({ workspace, view }: Props) {
  const initiative = initiativeOf(view.session?.id ?? "");
  if (!runs(workspace, initiative)) return null;

  return (
    <>
      <Fold id="session-change" label={t("web/session-change")}>
        {(close) => <SessionForm workspace={workspace} initiative={initiative} session={view.session} cancel={close} />}
      </Fold>
      {!lacksDay(view) && <DatePoll workspace={workspace} view={view} />}
    </>
  );
}

// Proposals lists the items that are not on the agenda. Those that wait for nobody are folded.
function Proposals({ table, view }: { table: Table; view: ProposalsViewJson }) {
  const offAgenda = (items: ItemViewJson[] = []) => items.filter((i) => !table.agenda.includes(i.id ?? ""));
  const waiting = offAgenda(view.waiting);
  const accepted = offAgenda(view.accepted);
  const unfinished = offAgenda(view.unfinished);
  const discussed = (view.discussed ?? []).filter(({ id }) => !unfinished.some((item) => item.id === id));
  const earlier = offAgenda([...discussed, ...(view.refused ?? [])]);

  return (
    <>
      {unfinished.length > 0 && (
        <>
          <h3 id="unfinished">{t("web/items-unfinished")}</h3>
          <Items table={table} items={unfinished} answers={false} />
        </>
      )}
      {waiting.length > 0 && (
        <>
          <h3 id="waiting">{t("web/items-waiting")}</h3>
          <div class="waiting-items">
            <Items table={table} items={waiting} answers />
          </div>
        </>
      )}
      {table.facilitates && accepted.length > 0 && (
        <>
          <h3>{t("web/items-admitted")}</h3>
          <Items table={table} items={accepted} answers={false} />
        </>
      )}
      {earlier.length > 0 && (
        <details class="more">
          <summary>{t("web/items-earlier", { n: earlier.length })}</summary>
          <Items table={table} items={earlier} answers={false} />
        </details>
      )}
    </>
  );
}

// Items gives the facilitator the next step for each item: to answer it, or to add it to the agenda.
function Items({ table, items, answers }: { table: Table; items: ItemViewJson[]; answers: boolean }) {
  const step = (item: ItemViewJson) =>
    answers || item.phase === "ITEM_PHASE_REFUSED" ? (
      <Judge item={item} table={table} />
    ) : (
      <Add item={item} table={table} />
    );

  return (
    <ul class="items">
      {items.map((item) => (
        <li key={item.id} class="item">
          <About item={item} table={table} step={table.facilitates && step(item)} />
        </li>
      ))}
    </ul>
  );
}
