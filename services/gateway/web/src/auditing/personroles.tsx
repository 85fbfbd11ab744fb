// How decisive roles are spread among service users, and each one's roles by matter, beside a number.
import { ask } from "../api";
import type {
  ListPersonRolesRequestJson,
  MatterRolesJson,
  PeopleCountJson,
  UserRolesJson,
} from "../gen/tavolo/api/v1/personroles_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { MatterJson } from "../gen/tavolo/event/v1/decision_pb";
import { Many } from "../parts/many";
import { Empty, Loading, Problem } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { type Key, number, t } from "../words";
import { Details } from "./details";
import { groupTitle } from "./sentences";
import { useFigures } from "./usefigures";

const firstRows = 50;

const matters: [MatterJson | undefined, Key][] = [
  ["MATTER_PLANS", "web/person-roles-plans"],
  ["MATTER_SERVICE", "web/person-roles-service"],
  ["MATTER_GROUP", "web/person-roles-group"],
  [undefined, "web/person-roles-no-matter"],
];

const counts = [
  ["decisive", "role/decisive"],
  ["consultative", "role/consultative"],
  ["none", "role/none"],
  ["other", "role/other"],
  ["questioned", "web/person-roles-questioned"],
  ["missed", "web/person-roles-missed"],
] as const;

const usePersonRoles = (request: ListPersonRolesRequestJson) =>
  useFigures(`people ${JSON.stringify(request)}`, (signal) => ask("RoleService/ListPersonRoles", request, signal));

function peopleCount({ atLeast = 0, atMost = 0 }: PeopleCountJson = {}): string {
  if (atLeast === atMost) return t("web/spread-exactly", { n: atLeast });
  return atLeast === 0 ? t("web/spread-at-most", { n: atMost }) : t("web/spread-at-least", { n: atLeast });
}

export function Spread({ request }: { request: ListPersonRolesRequestJson }) {
  const asked = usePersonRoles({ ...request, spreadOnly: true });
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data?.spread) return null;

  const { users, mostlyDecisive, neverDecisive } = asked.data.spread;
  if (users === undefined) return <p class="spread">{t("web/spread-too-few")}</p>;

  const excludesNothing =
    !neverDecisive?.atLeast && (neverDecisive?.atMost ?? 0) + (mostlyDecisive?.atLeast ?? 0) >= users;
  const mostly = { all: users, mostly: peopleCount(mostlyDecisive) };
  return (
    <p class="spread">
      {excludesNothing
        ? t("web/spread-mostly", mostly)
        : t("web/spread", { ...mostly, never: peopleCount(neverDecisive) })}
    </p>
  );
}

interface Props {
  request: ListPersonRolesRequestJson;
  department: WorkspaceViewJson;
}

export const PersonRoles = (props: Props) => (
  <Details id="person-roles" title={t("web/person-roles")}>
    <PersonTable {...props} />
  </Details>
);

function PersonTable({ request, department }: Props) {
  const asked = usePersonRoles(request);
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const { users = [], decisionsWithheld = 0 } = asked.data;
  if (users.length === 0) return <Empty>{t("web/person-roles-nobody")}</Empty>;

  const rolesIn = (user: UserRolesJson, matter?: MatterJson) => user.matters?.find((roles) => roles.matter === matter);
  const shown = matters.filter(([matter]) => users.some((user) => rolesIn(user, matter)));
  const [group, meetings] = [t("web/groups-group"), t("web/person-roles-meetings")];
  const columns = [t("web/person-roles-person"), group, meetings, ...shown.map(([, name]) => t(name))];

  return (
    <>
      <p>
        {t("web/person-roles-what")} {decisionsWithheld > 0 && t("web/person-roles-withheld", { n: decisionsWithheld })}
      </p>
      <Many all={users} first={firstRows}>
        {(some) => (
          <Table titled caption={t("web/person-roles")} columns={columns}>
            {some.map((user) => (
              <Row key={`${user.initiative} ${user.number}`}>
                <Head>{t("web/person-roles-number", { n: String(user.number) })}</Head>
                <Cell of={group}>{groupTitle(department, user.initiative)}</Cell>
                <Cell of={meetings}>{number(user.meetings ?? 0)}</Cell>
                {shown.map(([matter, name]) => (
                  <Cell key={name} of={t(name)}>
                    <Counts roles={rolesIn(user, matter)} />
                  </Cell>
                ))}
              </Row>
            ))}
          </Table>
        )}
      </Many>
    </>
  );
}

function Counts({ roles }: { roles: MatterRolesJson | undefined }) {
  if (!roles) return <>{t("web/person-roles-no-decision")}</>;
  return (
    <div>
      {counts
        .filter(([field]) => roles[field])
        .map(([field, name]) => (
          <span key={field} class="d-block">
            {t(name)}: {number(roles[field] ?? 0)}
          </span>
        ))}
    </div>
  );
}
