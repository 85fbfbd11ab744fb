package export

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func (e *Evaluation) isReceived(id string) bool {
	return slices.ContainsFunc(e.Departments.GetReceived(), func(d *apiv1.ReceivedDepartment) bool { return d.Id == id })
}

func (e *Evaluation) receivedTable() Table {
	table := *NewTable("received", slices.Concat(
		columns(Text, "workspace", "name"), columns(Moment, "signed_at"), codeColumns(yesNoValues(), "summary_only"),
		codeColumns(roleValues(), "planning_role"), columns(Text, "checkpoint"),
	))

	planningRoles := map[string]string{}
	for _, department := range e.Table3.GetReceived() {
		planningRoles[department.Id] = department.Role
	}
	for _, department := range e.Departments.GetReceived() {
		table.Rows = append(table.Rows, []any{
			department.Id, department.Name, department.AsOf.AsTime(), yesOrNo(department.SummaryOnly),
			nilIfEmpty(planningRoles[department.Id]), department.Checkpoint,
		})
	}
	return table
}
