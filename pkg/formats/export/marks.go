package export

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/readmodel/peopletable"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// marksName is the table of people. It is in no workbook, because those get passed on.
const marksName = "marks"

func (g *exportLoader) gatherMarks(ctx context.Context) (err error) {
	if !g.wantsMarks {
		return nil
	}

	g.peopleTables, err = perLocalDepartment(g, marksName, func(workspace string) (*apiv1.PeopleTable, error) {
		return g.api.GetPeopleTable(ctx, &apiv1.GetPeopleTableRequest{
			Workspace: workspace, Period: proto.CloneOf(g.departmentPeriod), Initiative: g.filter.Initiative,
			Scope: g.filter.Scope, Area: g.filter.Area, Stage: g.filter.Stage, Kind: g.filter.Kind,
		})
	})
	return err
}

// MarksTable returns a row for each mark of each person.
func MarksTable(departments []*apiv1.PeopleTable) *Table {
	reasons := labelledValues("mark/", peopletable.NotAtMeeting, peopletable.NotInRoom, peopletable.Questioned)
	table := NewTable(marksName, slices.Concat(
		columns(Text, "workspace", "initiative"), columns(Integer, "person", "meetings", "attended"),
		codeColumns(yesNoValues(), "consent_asked"), columns(Text, "session", "decision"), columns(Day, "closed_on"),
		codeColumns(matterValues(), "matter"), codeColumns(labelledValues("mark/", peopletable.Kinds()...), "mark"),
		codeColumns(roleValues(), "role"), codeColumns(append(reasonValues(), reasons...), "reason"),
		columns(Integer, "year"), columns(Text, "side"), codeColumns(yesNoValues(), "employed"),
	))

	for _, department := range departments {
		for _, group := range department.GetGroups() {
			for _, person := range group.Table.People {
				table.Rows = append(table.Rows, markRows(department.Workspace, group.Table, person)...)
			}
		}
	}
	return table
}

func markRows(workspace string, table *apiv1.MarkTable, person *apiv1.MarkRow) (rows [][]any) {
	for i, column := range table.Columns {
		for j, d := range column.Decisions {
			mark := person.Cells[i].Marks[j]
			if mark.Kind == "" {
				continue
			}

			var role any
			if mark.Role != "" {
				role = mark.Role
			}
			group, session, own := decision.Split(d.Id)
			closedAt := d.Summary.DecidedAt.AsTime().In(italy.Zone)
			rows = append(rows, []any{
				workspace, group, int(person.Number), int(person.Meetings), int(person.Attended), yesOrNo(true),
				session[len(group)+1:], own, closedAt,
				enumCell(column.Matter), mark.Kind, role, mark.Reason, closedAt.Year(), mark.Side, yesOrNo(mark.Employed),
			})
		}
	}
	return rows
}
