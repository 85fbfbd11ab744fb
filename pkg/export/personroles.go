package export

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// PersonRolesClient is an API client that can also count each person's roles. With any other client, the table
// "people" stays empty.
type PersonRolesClient interface {
	ListPersonRoles(context.Context, *apiv1.ListPersonRolesRequest) (*apiv1.ListPersonRolesResponse, error)
}

func (g *exportLoader) includesPersonRoles() bool {
	_, canAsk := g.api.(PersonRolesClient)
	return canAsk && g.isAboutServiceUsers() && g.includesTable("people")
}

func (g *exportLoader) gatherPersonRoles(ctx context.Context) (err error) {
	if !g.includesPersonRoles() {
		return nil
	}

	g.personRoles, err = perLocalDepartment(g, g.table, func(workspace string) (*apiv1.ListPersonRolesResponse, error) {
		return g.api.(PersonRolesClient).ListPersonRoles(ctx, &apiv1.ListPersonRolesRequest{
			Workspace: workspace, Period: proto.CloneOf(g.departmentPeriod), Initiative: g.filter.Initiative,
			Scope: g.filter.Scope, Area: g.filter.Area, Stage: g.filter.Stage, Kind: g.filter.Kind,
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
