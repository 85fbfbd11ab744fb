package export

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// PersonRolesClient is an API client that can also count each person's roles. With any other client, the tables
// "people" and "spread" stay empty.
type PersonRolesClient interface {
	ListPersonRoles(context.Context, *apiv1.ListPersonRolesRequest) (*apiv1.ListPersonRolesResponse, error)
}

func (g *exportLoader) includesPersonRoles() bool {
	_, canAsk := g.api.(PersonRolesClient)
	return canAsk && g.isAboutServiceUsers() && (g.includesTable("people") || g.includesTable("spread"))
}

func (g *exportLoader) gatherPersonRoles(ctx context.Context) (err error) {
	if !g.includesPersonRoles() {
		return nil
	}

	g.personRoles, err = perLocalDepartment(g, g.table, func(workspace string) (*apiv1.ListPersonRolesResponse, error) {
		return g.api.(PersonRolesClient).ListPersonRoles(ctx, &apiv1.ListPersonRolesRequest{
			Workspace: workspace, Period: proto.CloneOf(g.departmentPeriod), Initiative: g.filter.Initiative,
			Scope: g.filter.Scope, Area: g.filter.Area, Stage: g.filter.Stage, Kind: g.filter.Kind,
			SpreadOnly: !g.includesTable("people"),
		})
	})
	return err
}

func (e *Evaluation) peopleTable() Table {
	table := *NewTable("people", slices.Concat(
		columns(Text, "workspace", "initiative"),
		columns(Integer, "person", "year", "decisions", "n_decisive", "n_consultative", "n_none", "n_other", "n_missed"),
	))
	if e.HideUserCounts {
		return table
	}

	for _, department := range e.personRoles {
		for _, p := range department.GetPeople() {
			table.Rows = append(table.Rows, []any{
				department.Workspace, p.Initiative, int(p.Number), int(p.Year),
				int(p.Decisive + p.Consultative + p.None + p.Other + p.Missed),
				int(p.Decisive), int(p.Consultative), int(p.None), int(p.Other), int(p.Missed),
			})
		}
	}

	return table
}

func (e *Evaluation) spreadTable() Table {
	table := *NewTable("spread", slices.Concat(
		columns(Text, "workspace"),
		columns(Integer, "decisions_withheld", "service_users", "mostly_at_least", "mostly_at_most", "never_at_least",
			"never_at_most"),
	))

	for _, department := range e.personRoles {
		if spread := department.GetSpread(); spread != nil {
			table.Rows = append(table.Rows, e.spreadRow(department.Workspace, int(department.DecisionsWithheld), spread))
		}
	}
	// Only a department on another server has the spread in its summary. Its file does not count withheld decisions.
	for _, department := range e.DepartmentSummaries {
		if department.Spread != nil {
			table.Rows = append(table.Rows, e.spreadRow(department.Workspace, nil, department.Spread))
		}
	}
	slices.SortStableFunc(table.Rows, func(a, b []any) int { return strings.Compare(a[0].(string), b[0].(string)) })

	return table
}

func (e *Evaluation) spreadRow(workspace string, decisionsWithheld any, spread *apiv1.Spread) []any {
	counts := slices.Repeat([]any{Suppressed{}}, 5)
	if spread.Users != nil && !e.HideUserCounts && int(spread.SmallCells) >= e.smallCellThreshold() {
		mostly, never := spread.MostlyDecisive, spread.NeverDecisive
		counts = []any{
			int(spread.GetUsers()), int(mostly.AtLeast), int(mostly.AtMost), int(never.AtLeast), int(never.AtMost),
		}
	}

	return append([]any{workspace, decisionsWithheld}, counts...)
}
