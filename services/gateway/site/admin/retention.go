package admin

import (
	"slices"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Personal data in a department: how long each kind is kept and on what legal basis, and what administrators
// opened. Every member may read it. Administrators set the periods, after a preview of the effect.

// DataInput is the data for the page.
type DataInput struct {
	Workspace *apiv1.WorkspaceView
	Retention *apiv1.RetentionView
	// CanChange reports that the reader may set the periods.
	CanChange bool
	// Initiatives provide the titles, by id.
	Initiatives map[string]*apiv1.InitiativeView
	Accesses    []AdministratorAccess
}

// AdministratorAccess is an access by an administrator.
type AdministratorAccess struct {
	// Name is "" if the administrator has been forgotten since.
	Name string
	*peoplev1.Opened
}

// actRetain sets a retention period. actRetainSuggested sets the suggested periods of the kinds of data in its subject.
var (
	actRetain = forms.DeclareAct("retain", forms.ActTexts{
		Title: "page/data-do", TextLabel: "page/data-do-text", TextHint: "page/data-do-hint", Button: "page/data-do-yes",
		IfEmpty: "page/lacks-text",
	})
	actRetainSuggested = forms.DeclareAct("retain-suggested", forms.ActTexts{
		Title: "page/data-suggested", Button: "page/data-suggested-yes",
	})
)

// retentionMonths lists the selectable periods in months; 0 means unlimited.
var retentionMonths = []uint32{6, 12, 24, 60, 120, 0}

// retentionEffects maps a kind of data to the effect of a period.
var retentionEffects = map[eventv1.PersonalData]string{
	eventv1.PersonalData_PERSONAL_DATA_WORDS:     "page/data-does-words",
	eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS: "page/data-does-documents",
	eventv1.PersonalData_PERSONAL_DATA_PEOPLE:    "page/data-does-people",
}

// dataCode returns the code of a kind of data in an address.
func dataCode(data eventv1.PersonalData) string {
	_, code := catalogue.Coded(data)
	return code
}

// dataPage builds the page.
func dataPage(l doc.Locale, in DataInput) doc.Document {
	document := doc.Document{
		Kind: l.Say("page/data"), Title: doc.OwnWords(export.DepartmentName(in.Workspace)),
		Blocks: []doc.Block{l.Paragraph("page/data-what")},
	}

	for _, r := range in.Retention.GetRules() {
		blocks := []doc.Block{doc.Paragraph(doc.Plain(retentionText(l, r)))}
		if r.Basis != "" {
			blocks = append(blocks, doc.Facts(l.FactLines("page/data-basis", []doc.Line{doc.OwnWords(r.Basis)})))
		}
		if r.Gone > 0 {
			blocks = append(blocks, l.Note("page/data-gone", "n", doc.Itoa(r.Gone), "when", l.Date(r.GoneAt)))
		}

		if in.CanChange {
			line := doc.Plain(l.Say("page/data-change") + " ")
			for _, months := range retentionMonths {
				if months != r.Months {
					address := "/w/" + in.Workspace.GetId() + "/data/" + dataCode(r.Data) + "/" + doc.Itoa(months)
					line = append(line, doc.Piece{Text: monthsText(l, months), Href: address}, doc.Piece{Text: " · "})
				}
			}
			blocks = append(blocks, doc.Paragraph(line[:len(line)-1]))
		}

		document.Blocks = append(document.Blocks, doc.NewSection(dataCode(r.Data), doc.Plain(l.Label(r.Data)), blocks...))
	}

	link := func(key, page string) doc.Block {
		return doc.Paragraph(doc.Line{l.Link(key, "/w/"+in.Workspace.GetId()+page)})
	}
	document.Blocks = append(document.Blocks,
		in.smallCells(l), l.Section("looked", "page/looked", in.administratorAccesses(l)...),
		link("page/record-link", "/record"))
	if in.CanChange {
		document.Blocks = append(document.Blocks, link("page/rights", "/rights"), link("page/tokens-link", "/tokens"))
	}

	doc.SetLevels(document.Blocks, 2)
	return document
}

// Undecided returns the codes of the kinds of data for which the department has decided nothing, if the reader may
// decide it.
func (in DataInput) Undecided() (codes []string) {
	for _, r := range in.Retention.GetRules() {
		if in.CanChange && r.Months == 0 && r.Basis == "" {
			codes = append(codes, dataCode(r.Data))
		}
	}
	return codes
}

// suggestedRetentionPage builds the page with a button that accepts the suggested periods of all undecided kinds of data.
func suggestedRetentionPage(l doc.Locale, reader forms.Reader, in DataInput) forms.Page {
	document := dataPage(l, in)
	page := forms.Page{
		Kind: document.Kind, Title: export.DepartmentName(in.Workspace), Problem: reader.Problem, Blocks: document.Blocks[:1],
		After: document.Blocks[1:],
	}

	undecided, suggested := in.Undecided(), workspace.Suggested()
	if len(undecided) == 0 {
		return page
	}

	var periods []string
	for _, r := range in.Retention.GetRules() {
		if slices.Contains(undecided, dataCode(r.Data)) {
			periods = append(periods, l.Label(r.Data)+": "+monthsText(l, suggested.For(r.Data)))
		}
	}

	f := reader.Form(l, actRetainSuggested, strings.Join(undecided, " "), "", "")
	f.Explanation = l.Say("page/data-suggested-what", "periods", strings.Join(periods, "; "), "basis", suggested.Basis)
	page.Forms = []forms.Form{f}

	return page
}

func (in DataInput) administratorAccesses(l doc.Locale) []doc.Block {
	var lines []doc.Line
	titles := ReadersInput{Workspace: in.Workspace, Initiatives: in.Initiatives}
	for _, x := range in.Accesses {
		who := doc.Piece{Text: x.Name, Verbatim: true}
		if x.Name == "" {
			who = doc.Piece{Text: l.Say("page/looked-somebody")}
		}
		line := append(doc.Line{who, {Text: ", " + l.Moment(x.At) + ": "}}, titles.describe(l, x.Opened)...)
		if title := in.Initiatives[x.Initiative].GetInitiative().GetTitle(); title != "" && x.Kind != access.LogGroup {
			line = append(line, doc.Piece{Text: " – "}, doc.Piece{Text: title, Verbatim: true})
		}
		lines = append(lines, line)
	}

	return []doc.Block{
		l.Paragraph("page/looked-what"), l.BulletsOr(lines, "page/looked-none"),
		l.Note("page/looked-kept"), l.Note("page/looked-shell"),
	}
}

// retentionText describes a retention period and what it deletes next.
func retentionText(l doc.Locale, r *apiv1.RetentionRule) string {
	if r.GetMonths() == 0 {
		return l.Say("page/data-kept")
	}
	return l.Say("page/data-goes", "time", monthsText(l, r.Months)) + " " + firstDeletion(l, r)
}

// firstDeletion describes how much a period affects on its first day. People are notified on that day, and forgotten a
// month later unless they return.
func firstDeletion(l doc.Locale, r *apiv1.RetentionRule) string {
	when := l.Date(r.GetBeginsAt())
	switch {
	case r.GetDue() == 0:
		return l.Say("page/data-due-none", "when", when)
	case r.Data == eventv1.PersonalData_PERSONAL_DATA_PEOPLE:
		return l.Say("page/data-due-people", "n", doc.Itoa(r.Due), "when", when)
	}

	return l.Say("page/data-due", "n", doc.Itoa(r.Due), "when", when)
}

// monthsText formats a number of months.
func monthsText(l doc.Locale, months uint32) string {
	switch {
	case months == 0:
		return l.Say("page/data-no-end")
	case months%12 == 0:
		return l.Say("page/data-years", "n", doc.Itoa(months/12))
	}
	return l.Say("page/data-months", "n", doc.Itoa(months))
}

// retentionPage builds the page that sets a period and shows its effect.
func retentionPage(
	l doc.Locale, in forms.Reader, view *apiv1.RetentionView, data eventv1.PersonalData, months uint32,
) forms.Page {
	page := forms.Page{
		Kind: l.Say("page/data"), Title: l.Label(data), Problem: in.Problem,
		Links: doc.Line{l.Link("page/data-all", "/w/"+in.Workspace+"/data")},
	}

	if at := slices.IndexFunc(view.GetRules(), func(r *apiv1.RetentionRule) bool { return r.Data == data }); at >= 0 {
		page.Notes = append(page.Notes, l.Say("page/data-now")+" "+retentionText(l, view.Rules[at]))
		if view.Rules[at].Months == months {
			return page
		}
	}

	f := in.Form(l, actRetain, dataCode(data)+" "+doc.Itoa(months), "", "", "time", monthsText(l, months))
	if months == 0 {
		f.Explanation = l.Say("page/data-no-more")
	} else {
		effect := l.Say(retentionEffects[data], "time", monthsText(l, months))
		f.Explanation = effect + " " + firstDeletion(l, view.GetTried()) + " " + l.Say("page/data-told")
	}

	page.Forms = []forms.Form{f}
	return page
}
