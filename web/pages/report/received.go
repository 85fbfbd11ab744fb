package report

import (
	"cmp"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/tabs"
)

func (r report) remoteDepartmentsSection() (blocks []doc.Block) {
	if departments := r.input.facts.GetReceived(); len(departments) > 0 {
		var lines []doc.Line
		for _, department := range departments {
			lines = append(lines, doc.Plain(r.remoteDepartmentText(department)))
		}

		title := r.Say("page/territory-received", "n", len(departments))
		blocks = append(blocks, doc.NewSection("received", doc.Plain(title),
			r.Paragraph("page/territory-received-what"), doc.Bullets(lines)))
	}

	if n := r.input.counts().GetReceivedLeftOut(); n > 0 {
		blocks = append(blocks, r.Note("page/territory-received-left-out", "n", n))
	}
	return blocks
}

func (r report) remoteDepartmentText(department *apiv1.ReceivedDepartment) string {
	name := department.Name
	if department.Region != "" {
		name += " (" + department.Region + ")"
	}

	text := r.Say("page/territory-received-one", "name", name, "day", r.Date(department.AsOf))
	if department.Rules != r.input.counts().GetRules() {
		text += " (" + r.rulesName(department.Rules) + ")"
	}
	if department.SummaryOnly {
		text += ". " + r.Say("page/territory-received-summary")
	}
	return text
}

// rulesName has no id in a report, whose readers cannot look one up.
func (r report) rulesName(rules string) string {
	if r.input.isReport() {
		return r.Say("page/report-other-rules")
	}
	return rules
}

func (r report) isRemote(id string) bool { return r.view(id).GetSignedAt() != nil }

func (r report) departmentName(id string) string {
	return export.DepartmentName(cmp.Or(r.view(id), &apiv1.WorkspaceView{Id: id}))
}

// departmentAddress leads to the report of a department on another server, because it has no tabs here.
func (r report) departmentAddress(id string) string {
	if r.isRemote(id) {
		return r.input.links.InTerritory("").With("ws", id).Report()
	}
	return r.input.links.InDepartment(id).Page(tabs.Overview)
}
