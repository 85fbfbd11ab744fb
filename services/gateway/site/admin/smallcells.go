package admin

import (
	"cmp"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// This file lets administrators view and set a department's small-count threshold. Statistics suppress any count of
// people below the threshold, so that individuals cannot be identified.

// actSmallCells is the form action that sets the threshold below which counts of people are suppressed.
var actSmallCells = forms.DeclareAct("small-cells", forms.ActTexts{Title: "page/small-do", Button: "page/data-do-yes"})

// smallCellThreshold returns the department's threshold below which counts of people are suppressed, or the default if
// none is set.
func smallCellThreshold(department *apiv1.WorkspaceView) uint32 {
	const defaultThreshold = disclosure.People
	return cmp.Or(department.GetSmallCells(), defaultThreshold)
}

// smallCellsSection builds the section that shows the threshold below which counts of people are suppressed.
// Administrators also get a link for each other allowed value.
func (in DataInput) smallCellsSection(loc doc.Locale) doc.Block {
	current := smallCellThreshold(in.Workspace)
	blocks := []doc.Block{loc.Paragraph("page/small-what", "n", current)}
	if in.CanChange {
		line := doc.Plain(loc.Say("page/small-change") + " ")
		for threshold := uint32(disclosure.ThresholdLeast); threshold <= disclosure.ThresholdMost; threshold++ {
			if threshold != current {
				address := "/w/" + in.Workspace.GetId() + "/data/" + actSmallCells + "/" + doc.Itoa(threshold)
				text := loc.Say("page/small-people", "n", threshold)
				line = append(line, doc.Piece{Text: text, Href: address}).Add(" · ")
			}
		}
		blocks = append(blocks, doc.Paragraph(line[:len(line)-1])) // without the last separator
	}

	return loc.Section(actSmallCells, "page/small", blocks...)
}

// smallCellsPage builds the page on which an administrator confirms a new privacy threshold. Statistics hide any count
// of people below that threshold. The page has no form if newThreshold is already in effect.
func smallCellsPage(loc doc.Locale, viewer forms.Reader, department *apiv1.WorkspaceView, newThreshold uint32) forms.Page {
	current := smallCellThreshold(department)
	page := forms.Page{
		Kind: loc.Say("page/data"), Title: loc.Say("page/small"), Problem: viewer.Problem,
		Links: doc.Line{loc.Link("page/data-all", "/w/"+viewer.Workspace+"/data")},
		Notes: []string{loc.Say("page/small-what", "n", current)},
	}
	if newThreshold == current {
		return page
	}

	form := page.Offer(loc, viewer, actSmallCells, doc.Itoa(newThreshold), "", "", "n", newThreshold)
	form.Explanation = loc.Say("page/small-higher")
	if newThreshold < current {
		form.Explanation = loc.Say("page/small-lower")
	}

	return page
}

// loadSmallCellsFormPage returns the confirmation page and the form handler for changing the privacy threshold.
// Statistics hide any count of people below that threshold.
func loadSmallCellsFormPage(r *site.Request) (site.FormPage, error) {
	// The path value is named "months" because the URL pattern is shared with the retention periods.
	threshold, err := strconv.ParseUint(r.PathValue("months"), 10, 32)
	if err != nil || disclosure.CheckThreshold(int(threshold)) != nil {
		return site.FormPage{}, decider.Refuse("gateway/not-found")
	}

	department, err := site.LoadDepartment(r)
	return site.FormPage{
		Page: func(reader forms.Reader) forms.Page {
			return smallCellsPage(r.Locale(), reader, department, uint32(threshold))
		},
		Command: func(form forms.Submitted) proto.Message {
			if form.Act != actSmallCells {
				return nil
			}
			return &commandv1.SetSmallCells{Workspace: r.Workspace(), Threshold: uint32(threshold)}
		},
	}, err
}
