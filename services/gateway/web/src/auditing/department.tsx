// A department's cautions and details: the median role in all its decisions, its direction, and the groups.
import type { ComponentChildren } from "preact";
import { may, membership } from "../me";
import { Loaded } from "../parts/loaded";
import { Loading, Problem } from "../parts/screen";
import { day, dayAndTime, t, withWords } from "../words";
import { Breakdown } from "./breakdown";
import { useDepartmentFigures } from "./departmentfigures";
import { Details } from "./details";
import { reportAddress } from "./downloads";
import { FilterForm, Whose } from "./filterform";
import { read } from "./filters";
import type { Page } from "./page";
import { Textures } from "./picture";

const readers = () => withWords(import("./readers"), "entering", "preparing");
const headline = () => withWords(import("./headline"), "headline", "findings");
const perceived = () => withWords(import("./perceived"), "headline");

// tabs are the links to the department's other pages.
export function Department({ tabs, ...props }: Page & { tabs: ComponentChildren }) {
  const { workspace, query, page, of: department } = props;
  const filters = read(query);
  const asked = useDepartmentFigures(workspace, query);
  const figures = asked.data;
  const accessEndsAt = membership(workspace, "")?.endsAt;

  return (
    <>
      <div class="apart filter-bar">
        <div>
          <FilterForm page={page} query={query} decisions={department}>
            <Whose page={page} query={query} />
          </FilterForm>
        </div>
        <a class="btn btn-primary i-get" href={reportAddress(workspace, filters)} download>
          {t("web/report-download")}
        </a>
      </div>
      <Textures />
      {asked.problem ? (
        <>
          <Problem asked={asked} />
          {tabs}
        </>
      ) : !figures ? (
        <Loading />
      ) : (
        <Loaded file={headline}>
          {(m) => (
            <m.Headline
              department={department}
              filters={filters}
              asOf={figures.asOf}
              quarters={figures.quarters}
              groups={filters.initiative ? [] : figures.breakdown}
            >
              {!filters.initiative && <Loaded file={perceived}>{(m) => <m.Perceived workspace={workspace} />}</Loaded>}
              {tabs}
              {filters.initiative && <Breakdown {...props} figures={figures} />}
            </m.Headline>
          )}
        </Loaded>
      )}
      {may("GRANT_FACILITATE", workspace, "") && (
        <Details id="readers" title={t("web/readers")}>
          <Loaded file={readers}>{(m) => <m.Readers of={department} />}</Loaded>
        </Details>
      )}
      <p class="small page-note">
        <span role="status">{figures && t("web/audit-read", { when: dayAndTime(figures.asOf) })}</span>{" "}
        {!may("GRANT_FACILITATE", workspace, "") && t("web/readers-you")}{" "}
        {accessEndsAt && t("web/readers-until", { when: day(accessEndsAt) })}
      </p>
    </>
  );
}
