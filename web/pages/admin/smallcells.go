package admin

import (
	"cmp"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file lets administrators view and set a department's small-count threshold. Statistics suppress any count of
// people below the threshold, so that individuals cannot be identified.

// actionSetThreshold is the form action that sets the threshold below which counts of people are suppressed.
var actionSetThreshold = forms.DeclareAct("small-cells", forms.TextKeys{
	Title: "page/small-do", Button: "page/data-do-yes",
})

func privacyThreshold(department *apiv1.WorkspaceView) uint32 {
	const defaultThreshold = disclosure.People
	return cmp.Or(department.GetSmallCells(), defaultThreshold)
}

func (in DataInput) privacyThresholdSection(loc doc.Locale) doc.Block {
	currentThreshold := privacyThreshold(in.Workspace)
	blocks := []doc.Block{loc.Paragraph("page/small-what", "n", currentThreshold)}
	if in.CanChange {
		line := doc.Plain(loc.Say("page/small-change") + " ")
		for threshold := uint32(disclosure.ThresholdLeast); threshold <= disclosure.ThresholdMost; threshold++ {
			if threshold != currentThreshold {
				address := "/w/" + in.Workspace.GetId() + "/data/" + actionSetThreshold + "/" + doc.Itoa(threshold)
				line = append(line, doc.Piece{Text: loc.Say("page/small-people", "n", threshold), Href: address}).Add(" · ")
			}
		}
		blocks = append(blocks, doc.Paragraph(line[:len(line)-1]))
	}

	return loc.Section(actionSetThreshold, "page/small", blocks...)
}

func thresholdPage(loc doc.Locale, viewer forms.Viewer, department *apiv1.WorkspaceView, proposed uint32) forms.Page {
	currentThreshold := privacyThreshold(department)
	page := forms.Page{
		Kind: loc.Say("page/data"), Title: loc.Say("page/small"), Problem: viewer.Problem,
		Links: doc.Line{loc.Link("page/data-all", "/w/"+viewer.Workspace+"/data")},
		Notes: []string{loc.Say("page/small-what", "n", currentThreshold)},
	}
	if proposed == currentThreshold {
		return page
	}

	form := page.AddForm(loc, viewer, actionSetThreshold, doc.Itoa(proposed), "", "", "n", proposed)
	form.Explanation = loc.Say("page/small-higher")
	if proposed < currentThreshold {
		form.Explanation = loc.Say("page/small-lower")
	}

	return page
}

func loadThresholdFormPage(r *site.Request) (site.FormPage, error) {
	// This page reuses the route .../data/{data}/{months}, so {months} holds the threshold: a number of people.
	minPeople, err := strconv.ParseUint(r.PathValue("months"), 10, 32)
	if err != nil || disclosure.CheckThreshold(int(minPeople)) != nil {
		return site.FormPage{}, decider.Refuse("gateway/not-found")
	}

	department, err := loadDepartmentAfterSaving(r)
	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page {
			return thresholdPage(r.Locale(), reader, department, uint32(minPeople))
		},
		Command: func(form forms.Submission) proto.Message {
			if form.Act != actionSetThreshold {
				return nil
			}
			return &commandv1.SetSmallCells{Workspace: r.Workspace(), Threshold: uint32(minPeople)}
		},
	}, err
}
