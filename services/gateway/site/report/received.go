package report

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

func (r territoryReport) remoteDepartmentsSection() (blocks []doc.Block) {
	if departments := r.input.RemoteDepartments; len(departments) > 0 {
		var lines []doc.Line
		for _, department := range departments {
			lines = append(lines, doc.Plain(r.remoteDepartmentText(department)))
		}

		title := r.Say("page/territory-received", "n", len(departments))
		blocks = append(blocks, doc.Block{Fold: &doc.Collapsible{
			Title: title, Unprinted: title,
			Blocks: []doc.Block{r.Paragraph("page/territory-received-what"), doc.Bullets(lines)},
		}})
	}

	if n := r.input.OmittedRemoteCount; n > 0 {
		blocks = append(blocks, r.Note("page/territory-received-left-out", "n", n))
	}
	if n := r.remoteWithoutHeadline(); n > 0 {
		blocks = append(blocks, r.Note("page/territory-received-in-part", "n", n))
	}
	return blocks
}

func (r territoryReport) remoteDepartmentText(department *apiv1.ReceivedDepartment) string {
	name := department.Name
	if department.Region != "" {
		name += " (" + department.Region + ")"
	}

	// The first page has the roles by matter. A file of the earliest version has only this one role.
	switch {
	case department.SummaryOnly && department.Role != "":
		name += ": " + r.Say("role/"+department.Role)
	case department.SummaryOnly:
		name += ": " + r.Say("page/territory-few")
	}

	text := r.Say("page/territory-received-one", "name", name, "day", r.Date(department.AsOf))
	if department.Rules != r.input.Rules {
		text += " (" + department.Rules + ")"
	}
	if department.SummaryOnly {
		text += ". " + r.Say("page/territory-received-summary")
	}
	return text
}

func (r territoryReport) remoteWithoutHeadline() (n int) {
	for _, department := range r.input.RemoteDepartments {
		isOwn := func(headline *apiv1.Headline) bool { return headline.Workspace == department.Id }
		if !slices.ContainsFunc(r.input.MainResults.GetHeadlines(), isOwn) {
			n++
		}
	}
	return n
}

func (r territoryReport) lacksCautions() bool {
	return r.input.OmittedRemoteCount > 0 || r.remoteWithoutHeadline() > 0
}

func (r territoryReport) isRemote(id string) bool {
	return slices.ContainsFunc(r.input.RemoteDepartments, func(d *apiv1.ReceivedDepartment) bool { return d.Id == id })
}
