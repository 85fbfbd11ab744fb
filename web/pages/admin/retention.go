package admin

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site/forms"
)

// This file builds the page about a department's personal data: how long each kind is kept, on what legal basis, and
// which groups' pages administrators have opened. Every member may read it. Administrators set the retention periods,
// after a preview of the effect.

// DataInput is the data for the page about a department's personal data.
type DataInput struct {
	Workspace *apiv1.WorkspaceView
	Retention *apiv1.RetentionView
	// CanChange is true if the reader may set the retention periods.
	CanChange bool
	// Initiatives contains the department's groups by id, for looking up their titles.
	Initiatives map[string]*apiv1.InitiativeView
	Accesses    []AdministratorAccess
}

// AdministratorAccess is an access log entry about an administrator who read a group without being a member of it.
type AdministratorAccess struct {
	// Name is the administrator's name, or "" if their personal data has since been erased.
	Name string
	// Program is the name of her token, if a program read with it.
	Program string
	*peoplev1.Opened
}

// The form actions of the retention pages. The first sets how long one kind of personal data is kept. The second
// accepts the suggested periods for all kinds of data that the form lists.
var (
	actionSetRetention = forms.DeclareAct("retain", forms.TextKeys{
		Title: "page/data-do", TextLabel: "page/data-do-text", TextHint: "page/data-do-hint", Button: "page/data-do-yes",
		IfEmpty: "page/lacks-text",
	})
	actionAcceptRetention = forms.DeclareAct("retain-suggested", forms.TextKeys{
		Title: "page/data-suggested", Button: "page/data-suggested-yes",
	})
)

// retentionMonths lists the retention periods that an administrator can choose, in months; 0 means unlimited.
var retentionMonths = []uint32{6, 12, 24, 60, 120, 0}

// expiryTextKeys maps each kind of personal data to the translation key of the text that says what happens when it
// expires.
var expiryTextKeys = map[eventv1.PersonalData]string{
	eventv1.PersonalData_PERSONAL_DATA_WORDS:     "page/data-does-words",
	eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS: "page/data-does-documents",
	eventv1.PersonalData_PERSONAL_DATA_PEOPLE:    "page/data-does-people",
	eventv1.PersonalData_PERSONAL_DATA_NOTES:     "page/data-does-notes",
}

func dataKindSlug(data eventv1.PersonalData) string {
	_, code := catalogue.EnumCode(data)
	return code
}

func personalDataPage(loc doc.Locale, input DataInput) doc.Document {
	document := departmentPage(loc, "page/data", input.Workspace, loc.Paragraph("page/data-what"))

	for _, rule := range input.Retention.GetRules() {
		blocks := []doc.Block{doc.Paragraph(doc.Plain(retentionText(loc, rule)))}
		if rule.Basis != "" {
			blocks = append(blocks, doc.Facts(loc.FactLines("page/data-basis", []doc.Line{doc.UserText(rule.Basis)})))
		}
		if deletedCount := rule.Gone; deletedCount > 0 {
			blocks = append(blocks, loc.Note("page/data-gone", "n", deletedCount, "when", loc.Date(rule.GoneAt)))
		}
		if input.CanChange {
			blocks = append(blocks, otherPeriodLinks(loc, input.Workspace.GetId(), rule))
		}

		document.Add(doc.NewSection(dataKindSlug(rule.Data), doc.Plain(loc.Label(rule.Data)), blocks...))
	}

	linkParagraph := func(key, page string) doc.Block {
		return doc.Paragraph(doc.Line{loc.Link(key, "/w/"+input.Workspace.GetId()+page)})
	}
	accessLogSection := loc.Section("looked", "page/looked", input.adminAccessLog(loc)...)
	document.Add(input.privacyThresholdSection(loc), accessLogSection, linkParagraph("page/record-link", "/record"))
	if input.CanChange {
		document.Add(linkParagraph("page/rights", "/rights"), linkParagraph("page/tokens-link", "/tokens"),
			linkParagraph("page/notice-form", "/privacy/edit"), linkParagraph("page/contact", "/contact"),
			linkParagraph("page/send-figures", "/figures"))
	}

	doc.SetLevels(document.Blocks, 2)
	return document
}

func otherPeriodLinks(loc doc.Locale, workspaceID string, rule *apiv1.RetentionRule) doc.Block {
	line := doc.Plain(loc.Say("page/data-change") + " ")
	for _, months := range retentionMonths {
		if months != rule.Months {
			address := "/w/" + workspaceID + "/data/" + dataKindSlug(rule.Data) + "/" + doc.Itoa(months)
			line = append(line, doc.Piece{Text: loc.Period(months), Href: address}, doc.Piece{Text: " · "})
		}
	}
	return doc.Paragraph(line[:len(line)-1]) // without the last separator
}

// KindsWithoutRule returns the codes of the kinds of personal data that have no retention rule yet. It returns nil if
// the reader may not set retention rules.
func (in DataInput) KindsWithoutRule() (codes []string) {
	for _, rule := range in.Retention.GetRules() {
		if in.CanChange && rule.Months == 0 && rule.Basis == "" {
			codes = append(codes, dataKindSlug(rule.Data))
		}
	}
	return codes
}

func suggestedRetentionPage(loc doc.Locale, viewer forms.Viewer, input DataInput) forms.Page {
	document := personalDataPage(loc, input)
	page := forms.Page{
		Kind: document.Kind, Title: doc.PlainText(document.Title), Problem: viewer.Problem,
		Blocks: document.Blocks[:1], After: document.Blocks[1:],
	}

	unsetKinds, suggestedPeriods := input.KindsWithoutRule(), workspace.Suggested()
	if len(unsetKinds) == 0 {
		return page
	}

	var periodTexts []string
	for _, rule := range input.Retention.GetRules() {
		if slices.Contains(unsetKinds, dataKindSlug(rule.Data)) {
			periodTexts = append(periodTexts, loc.Label(rule.Data)+": "+loc.Period(suggestedPeriods.For(rule.Data)))
		}
	}

	form := page.AddForm(loc, viewer, actionAcceptRetention, strings.Join(unsetKinds, " "), "", "")
	form.Explanation = loc.Say("page/data-suggested-what",
		"periods", strings.Join(periodTexts, "; "), "basis", suggestedPeriods.Basis)

	return page
}

func (in DataInput) adminAccessLog(loc doc.Locale) []doc.Block {
	var lines []doc.Line
	logFormatter := EvaluatorsInput{Workspace: in.Workspace, Initiatives: in.Initiatives}
	for _, entry := range in.Accesses {
		administrator := doc.Piece{Text: nameReader(loc, entry.Name, entry.Program), Verbatim: true}
		if administrator.Text == "" {
			administrator = doc.Piece{Text: loc.Say("page/looked-somebody")}
		}
		viewedPageText := logFormatter.describeAccess(loc, entry.Opened)
		line := doc.Line{administrator}.Add(", "+loc.Moment(entry.At)+": ", viewedPageText...)
		groupTitle := in.Initiatives[entry.Initiative].GetInitiative().GetTitle()
		// Add the group's title, unless the entry is about the group itself and so already shows it.
		if groupTitle != "" && entry.Kind != access.ReadOfGroup {
			line = line.Add(" – ", doc.UserText(groupTitle)...)
		}
		lines = append(lines, line)
	}

	return []doc.Block{
		loc.Paragraph("page/looked-what"), loc.BulletsOr(lines, "page/looked-none"),
		loc.Note("page/looked-kept"), loc.Note("page/looked-shell"), // the log's lifetime; server access bypasses it
	}
}

func retentionText(loc doc.Locale, rule *apiv1.RetentionRule) string {
	if rule.GetMonths() == 0 {
		return loc.Say("page/data-kept")
	}
	return loc.Say("page/data-goes", "time", loc.Period(rule.Months)) + " " + firstDeletionText(loc, rule)
}

func firstDeletionText(loc doc.Locale, rule *apiv1.RetentionRule) string {
	when := loc.Date(rule.GetBeginsAt())
	switch {
	case rule.GetDue() == 0:
		return loc.Say("page/data-due-none", "when", when)
	case rule.Data == eventv1.PersonalData_PERSONAL_DATA_PEOPLE:
		// Inactive people only get a notice on that day. They are erased a month later unless they return.
		return loc.Say("page/data-due-people", "n", rule.Due, "when", when)
	}

	return loc.Say("page/data-due", "n", rule.Due, "when", when)
}

func retentionPage(
	loc doc.Locale, viewer forms.Viewer, retention *apiv1.RetentionView, kind eventv1.PersonalData, months uint32,
) forms.Page {
	page := forms.Page{
		Kind: loc.Say("page/data"), Title: loc.Label(kind), Problem: viewer.Problem,
		Links: doc.Line{loc.Link("page/data-all", "/w/"+viewer.Workspace+"/data")},
	}

	for _, rule := range retention.GetRules() {
		if rule.Data == kind {
			page.Notes = append(page.Notes, loc.Say("page/data-now")+" "+retentionText(loc, rule))
			if rule.Months == months {
				return page
			}
		}
	}

	kindAndMonths, periodText := dataKindSlug(kind)+" "+doc.Itoa(months), loc.Period(months)
	form := page.AddForm(loc, viewer, actionSetRetention, kindAndMonths, "", "", "time", periodText)
	if months == 0 {
		form.Explanation = loc.Say("page/data-no-more")
	} else {
		effect := loc.Say(expiryTextKeys[kind], "time", periodText)
		proposedRule := retention.GetTried()
		form.Explanation = effect + " " + firstDeletionText(loc, proposedRule) + " " + loc.Say("page/data-told")
	}

	return page
}
