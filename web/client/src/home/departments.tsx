// The page of administration, for people who evaluate, facilitate or administer: whole departments, and new ones.
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { may, me } from "../me";
import { LazyFold } from "../parts/lazyfold";
import { Loaded } from "../parts/loaded";
import { A, Empty, Section } from "../parts/screen";
import { subject } from "../parts/sessions";
import { Fold } from "../preparing/fold";
import { titleOf } from "../parts/summary";
import { address } from "../route";
import { t, withWords } from "../words";
import { Details, Row } from "./row";

const create = () => withWords(import("../preparing/create"), "preparing");
const upkeep = () => withWords(import("./upkeep"), "preparing", "group");

const maxOpen = 8; // more departments are folded

export function Departments({ workspaces, reload }: { workspaces: WorkspaceViewJson[]; reload: () => void }) {
  const { administers, memberships = [] } = me.value ?? {};
  const readable = workspaces.filter((w) => may("GRANT_READ", w.id ?? "", ""));
  const evaluatesAny = readable.some(readsEvaluation);
  const runs = administers || memberships.some((m) => m.grant === "GRANT_FACILITATE" || m.grant === "GRANT_ADMINISTER");

  return (
    <>
      {readable.length <= maxOpen ? (
        readable.map((w) => <Department key={w.id} workspace={w} />)
      ) : (
        <Section id="departments" title={t("web/departments")}>
          {readable.map((w) => (
            <LazyFold key={w.id} title={w.name || w.id}>
              <Department workspace={w} />
            </LazyFold>
          ))}
        </Section>
      )}
      {(evaluatesAny || runs) && (
        <Section id="more" title={t("web/more")}>
          <ul class="plain-list">
            {(evaluatesAny || administers) && (
              <li>
                <A href={address.territory}>{t("web/territory-open")}</A>
              </li>
            )}
            {runs && (
              <li>
                <A href={address.following}>{t("web/following-open")}</A>
              </li>
            )}
          </ul>
        </Section>
      )}
      {administers && <NewDepartment reload={reload} />}
    </>
  );
}

// A person who may take part in a whole department reads it as a member, without the figures by side.
function readsEvaluation({ id = "" }: WorkspaceViewJson): boolean {
  return may("GRANT_FACILITATE", id, "") || !may("GRANT_TAKE_PART", id, "");
}

function Department({ workspace }: { workspace: WorkspaceViewJson }) {
  const { id = "", region, initiatives = [] } = workspace;
  const name = workspace.name || id;

  return (
    <Section id={`w-${id}`} title={name}>
      {region && <p class="under">{region}</p>}
      {initiatives.length === 0 && <Empty>{t("web/no-initiatives")}</Empty>}
      {initiatives.length > 0 && (
        <ul class="rows">
          {initiatives.map((group) => (
            <li key={group.id}>
              <Row href={address.initiative(id, group.id ?? "")} heading={titleOf(group)}>
                <Details parts={[subject(group)]} />
              </Row>
            </li>
          ))}
        </ul>
      )}
      {readsEvaluation(workspace) && (
        <p>
          <A class="link" href={address.audit(id)}>
            {t("web/audit-open", { name })}
          </A>
        </p>
      )}
      {may("GRANT_ADMINISTER", id, "") && <Loaded file={upkeep}>{(m) => <m.Upkeep workspace={workspace} />}</Loaded>}
      {may("GRANT_ADMINISTER", id, "") && (
        <Fold
          id={`new-in-${id}`}
          look={initiatives.length === 0 ? "main" : "plain"}
          label={t("web/initiative-new")}
          name={t("web/initiative-new-in", { name })}
        >
          {(close) => <Loaded file={create}>{(m) => <m.CreateInitiative workspace={id} cancel={close} />}</Loaded>}
        </Fold>
      )}
    </Section>
  );
}

function NewDepartment({ reload }: { reload: () => void }) {
  const form = (close: () => void) => {
    const done = () => {
      close();
      reload();
    };
    return <Loaded file={create}>{(m) => <m.CreateWorkspace done={done} cancel={close} />}</Loaded>;
  };

  return (
    <Section id="new-workspace-part" title={t("web/workspace-new")}>
      <p>{t("web/workspace-what")}</p>
      <Fold id="new-workspace" label={t("web/workspace-new")}>
        {form}
      </Fold>
    </Section>
  );
}
