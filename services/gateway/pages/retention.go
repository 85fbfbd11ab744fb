package pages

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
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
	Looked      []AdministratorAccess
}

// AdministratorAccess is an access by an administrator.
type AdministratorAccess struct {
	// Name is "" if the administrator has been forgotten since.
	Name string
	At   *timestamppb.Timestamp
	Opened
}

// DoRetain sets a retention period. DoRetainSuggested sets the suggested periods of the kinds of data in its subject.
var (
	DoRetain          = DeclareAct("retain", ActTexts{Title: "page/data-do", TextLabel: "page/data-do-text", TextHint: "page/data-do-hint", Button: "page/data-do-yes", IfEmpty: "page/lacks-text"})
	DoRetainSuggested = DeclareAct("retain-suggested", ActTexts{Title: "page/data-suggested", Button: "page/data-suggested-yes"})
)

// retentionMonths lists the selectable periods in months; 0 means unlimited.
var retentionMonths = []uint32{6, 12, 24, 60, 120, 0}

// retentionEffects maps a kind of data to the effect of a period.
var retentionEffects = map[eventv1.PersonalData]string{
	eventv1.PersonalData_PERSONAL_DATA_WORDS: "page/data-does-words", eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS: "page/data-does-documents", eventv1.PersonalData_PERSONAL_DATA_PEOPLE: "page/data-does-people",
}

// DataCode returns the code of a kind of data in an address.
func DataCode(data eventv1.PersonalData) string {
	_, code := catalogue.Coded(data)
	return code
}

// Data builds the page.
func Data(lang string, in DataInput) Doc {
	l := locale(lang)
	doc := Doc{
		Kind: l.say("page/data"), Title: ownWords(DepartmentName(in.Workspace)),
		Blocks: []Block{l.Paragraph("page/data-what")},
	}

	for _, r := range in.Retention.GetRules() {
		blocks := []Block{para(plain(l.retentionText(r)))}
		if r.Basis != "" {
			blocks = append(blocks, facts(l.FactLines("page/data-basis", []Line{ownWords(r.Basis)})))
		}
		if r.Gone > 0 {
			blocks = append(blocks, l.Note("page/data-gone", "n", n(r.Gone), "when", l.date(r.GoneAt)))
		}

		if in.CanChange {
			line := plain(l.say("page/data-change") + " ")
			for _, months := range retentionMonths {
				if months != r.Months {
					address := "/w/" + in.Workspace.GetId() + "/data/" + DataCode(r.Data) + "/" + n(months)
					line = append(line, Piece{Text: l.monthsText(months), Href: address}, Piece{Text: " · "})
				}
			}
			blocks = append(blocks, para(line[:len(line)-1]))
		}

		doc.Blocks = append(doc.Blocks, section(DataCode(r.Data), plain(l.label(r.Data)), blocks...))
	}

	link := func(key, page string) Block { return para(Line{l.Link(key, "/w/"+in.Workspace.GetId()+page)}) }
	doc.Blocks = append(doc.Blocks,
		in.smallCells(l), l.Section("looked", "page/looked", in.administratorAccesses(l)...), link("page/record-link", "/record"))
	if in.CanChange {
		doc.Blocks = append(doc.Blocks, link("page/rights", "/rights"), link("page/tokens-link", "/tokens"))
	}

	setLevels(doc.Blocks, 2)
	return doc
}

// Undecided returns the codes of the kinds of data for which the department has decided nothing, if the reader may
// decide it.
func (in DataInput) Undecided() (codes []string) {
	for _, r := range in.Retention.GetRules() {
		if in.CanChange && r.Months == 0 && r.Basis == "" {
			codes = append(codes, DataCode(r.Data))
		}
	}
	return codes
}

// DataActs builds the page with a button that accepts the suggested periods of all undecided kinds of data.
func DataActs(lang string, reader FormReader, in DataInput) FormPage {
	l, doc := locale(lang), Data(lang, in)
	page := FormPage{
		Kind: doc.Kind, Title: DepartmentName(in.Workspace), Problem: reader.Problem, Blocks: doc.Blocks[:1],
		After: doc.Blocks[1:],
	}

	undecided, suggested := in.Undecided(), workspace.Suggested()
	if len(undecided) == 0 {
		return page
	}

	var periods []string
	for _, r := range in.Retention.GetRules() {
		if slices.Contains(undecided, DataCode(r.Data)) {
			periods = append(periods, l.label(r.Data)+": "+l.monthsText(suggested.For(r.Data)))
		}
	}

	f := reader.form(l, DoRetainSuggested, strings.Join(undecided, " "), "", "")
	f.Says = l.say("page/data-suggested-what", "periods", strings.Join(periods, "; "), "basis", suggested.Basis)
	page.Forms = []Form{f}

	return page
}

func (in DataInput) administratorAccesses(l locale) []Block {
	var lines []Line
	titles := ReadersInput{Workspace: in.Workspace, Initiatives: in.Initiatives}
	for _, x := range in.Looked {
		who := Piece{Text: x.Name, Said: true}
		if x.Name == "" {
			who = Piece{Text: l.say("page/looked-somebody")}
		}
		line := append(Line{who, {Text: ", " + l.moment(x.At) + ": "}}, titles.describe(l, x.Opened)...)
		if title := in.Initiatives[x.Initiative].GetInitiative().GetTitle(); title != "" && x.Kind != OpenedGroup {
			line = append(line, Piece{Text: " – "}, Piece{Text: title, Said: true})
		}
		lines = append(lines, line)
	}

	return []Block{
		l.Paragraph("page/looked-what"), l.BulletsOr(lines, "page/looked-none"),
		l.Note("page/looked-kept"), l.Note("page/looked-shell"),
	}
}

// retentionText describes a retention period and what it deletes next.
func (l locale) retentionText(r *apiv1.RetentionRule) string {
	if r.GetMonths() == 0 {
		return l.say("page/data-kept")
	}
	return l.say("page/data-goes", "time", l.monthsText(r.Months)) + " " + l.firstDeletion(r)
}

// firstDeletion describes how much a period affects on its first day. People are notified on that day, and forgotten a
// month later unless they return.
func (l locale) firstDeletion(r *apiv1.RetentionRule) string {
	when := l.date(r.GetBeginsAt())
	switch {
	case r.GetDue() == 0:
		return l.say("page/data-due-none", "when", when)
	case r.Data == eventv1.PersonalData_PERSONAL_DATA_PEOPLE:
		return l.say("page/data-due-people", "n", n(r.Due), "when", when)
	}

	return l.say("page/data-due", "n", n(r.Due), "when", when)
}

// monthsText formats a number of months.
func (l locale) monthsText(months uint32) string {
	switch {
	case months == 0:
		return l.say("page/data-no-end")
	case months%12 == 0:
		return l.say("page/data-years", "n", n(months/12))
	}
	return l.say("page/data-months", "n", n(months))
}

// RetentionActs builds the page that sets a period and shows its effect.
func RetentionActs(
	lang string, in FormReader, view *apiv1.RetentionView, data eventv1.PersonalData, months uint32,
) FormPage {
	l := locale(lang)
	page := FormPage{Kind: l.say("page/data"), Title: l.label(data), Problem: in.Problem, Links: Line{l.Link("page/data-all", "/w/"+in.Workspace+"/data")}}

	if at := slices.IndexFunc(view.GetRules(), func(r *apiv1.RetentionRule) bool { return r.Data == data }); at >= 0 {
		page.Says = append(page.Says, l.say("page/data-now")+" "+l.retentionText(view.Rules[at]))
		if view.Rules[at].Months == months {
			return page
		}
	}

	f := in.form(l, DoRetain, DataCode(data)+" "+n(months), "", "", "time", l.monthsText(months))
	if months == 0 {
		f.Says = l.say("page/data-no-more")
	} else {
		effect := l.say(retentionEffects[data], "time", l.monthsText(months))
		f.Says = effect + " " + l.firstDeletion(view.GetTried()) + " " + l.say("page/data-told")
	}

	page.Forms = []Form{f}
	return page
}
