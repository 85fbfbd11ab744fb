// Package overview lays out what a department or a group decided: its squares, some lines of facts, and the latest
// decisions on each matter (docs/rules/figures.md, "The overview"). It counts and quotes what the reader's responses have,
// and concludes nothing.
package overview

import (
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/alphabet"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/headlinetext"
	"tavolo/pkg/wording/overviewtext"
	"tavolo/pkg/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// maxWarnings is the number of contradicting visits that stand at the top, so that the overview fits two sheets.
const maxWarnings = 2

var exampleKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/overview-about-plans", eventv1.Matter_MATTER_SERVICE: "page/overview-about-service",
	eventv1.Matter_MATTER_GROUP: "page/overview-about-group",
}

// Overview words the figures.
func (f Figures) Overview() *doc.Overview {
	loc, page := f.locale(), f.Headline.GetFirstPage()
	overview := &doc.Overview{
		Question: loc.Say("page/overview-question"), Facts: f.AllFacts(), Closing: f.Closing(),
	}
	overview.Warnings, overview.Visits = f.visits()

	for _, row := range page.GetRows() {
		overview.Matters = append(overview.Matters, f.matter(row))
	}
	overview.Key = squaretext.Key(string(loc), overviewtext.Parts(page)...)
	if f.IsOfGroup {
		overview.Question = loc.Say("page/overview-group-question")
		overview.Key = squaretext.ForGroup(string(loc), overview.Key)
	}
	return overview
}

// Facts returns who was there, who proposed, and what the management answered.
func (f Figures) Facts() []doc.Fact {
	there, page := f.Words.WhoWasThere(f.Headline.GetAttendance()), f.Headline.GetFirstPage()
	if f.Headline.GetAttendance() == nil {
		there = f.Words.WhoWasAtDecisions(f.Headline.GetBasis())
	}

	proposed, proposals := f.Words.WhoProposed(page.GetProposals()), f.Links.Proposals
	switch {
	case f.IsInReport:
		proposed = nil
	case f.IsPublished:
		proposed = f.Words.WhoProposedInReport(page.GetProposals())
	}
	if page.GetProposals().GetRaised() == 0 {
		proposals = ""
	}
	return doc.Facts(
		f.fact("page/overview-there", doc.Emphasized(there)),
		f.fact("page/overview-proposed", linked(proposed, proposals)),
		f.fact("page/overview-management", linked(f.Words.Management(page), f.Links.Requests)),
	).Facts
}

// AllFacts adds the lines that only some departments have.
func (f Figures) AllFacts() []doc.Fact {
	var lostVotes string
	if !f.IsInReport {
		lostVotes = LostVotes(f.locale(), f.Cautions)
	}
	return append(f.Facts(), doc.Facts(
		f.fact("page/overview-advice", doc.Emphasized(f.Words.Advice(f.Headline.GetFirstPage()))),
		f.fact("page/overview-votes", doc.Plain(lostVotes)),
		f.fact("page/overview-peers", doc.Emphasized(f.Words.PeersDecided(f.Headline.GetFirstPage()))),
	).Facts...)
}

// LostVotes says that service users are regularly outvoted. It is "" unless the reader gets that caution.
func LostVotes(loc doc.Locale, cautions []*apiv1.Caution) string {
	if i := slices.IndexFunc(cautions, IsOfLostVotes); i >= 0 {
		return headlinetext.Writer{Language: string(loc)}.DescribeWarning(cautions[i])
	}
	return ""
}

// IsOfLostVotes reports whether LostVotes words a caution.
func IsOfLostVotes(caution *apiv1.Caution) bool {
	return evidence.CautionCode(caution.Code) == evidence.Outvoted && caution.Years == nil
}

func (f Figures) fact(labelKey string, line doc.Line) doc.Fact {
	return f.locale().FactLines(labelKey, doc.OptionalLine(line))
}

// linked makes the first count of a text lead to what it counts.
func linked(text overviewtext.Text, address string) doc.Line {
	line := doc.Emphasized(text)
	if i := slices.IndexFunc(line, func(piece doc.Piece) bool { return piece.Strong }); i >= 0 {
		line[i].Href = address
	}
	return line
}

// Closing says what the figures leave out, and what they rest on.
func (f Figures) Closing() doc.Line {
	loc, page := f.locale(), f.Headline.GetFirstPage()
	if page == nil {
		return loc.Plain("page/first-list-empty")
	}

	source := loc.Say("page/overview-source")
	if f.IsOfGroup {
		source = loc.Say("page/overview-group-source")
	}
	line := doc.Plain(sentences(f.Words.Uncounted(page), source, f.Words.WrittenLater(f.Headline.Basis), f.Words.Confirmed(page)))
	if f.Links.Method != "" {
		line = line.Add(" ", loc.Link("page/overview-checked", f.Links.Method))
	}
	return line
}

func (f Figures) visits() (warnings []doc.Line, rest *doc.Collapsible) {
	var others []doc.Line
	var moreWarnings int
	for _, visit := range f.Headline.GetFirstPage().GetVisits() {
		line, contradicts := doc.Emphasized(f.Words.Visit(visit)), overviewtext.Contradicts(visit)
		if contradicts && len(warnings) < maxWarnings {
			warnings = append(warnings, line)
			continue
		}

		others = append(others, line)
		if contradicts {
			moreWarnings++
		}
	}

	if moreWarnings > 0 {
		warnings = append(warnings, doc.Strong(f.locale().Say("page/overview-more-visits", "n", moreWarnings)))
	}
	if len(others) > 0 {
		rest = &doc.Collapsible{Title: f.locale().Say("page/first-visits"), Blocks: []doc.Block{doc.Bullets(others)}}
	}
	return warnings, rest
}

func (f Figures) matter(row *apiv1.MatterRow) doc.OverviewMatter {
	loc := f.locale()
	matter := doc.OverviewMatter{
		ID: strings.ToLower(row.Matter.String()), Title: f.Words.Title(row.Matter), Examples: loc.Say(exampleKeys[row.Matter]),
		Roles: loc.Say("page/first-word-nothing"), Counts: RoleCounts(loc, row), Rows: f.Rows(row),
	}
	if row.Decisions == 0 {
		return matter
	}

	var list string
	if f.Links.Matter != nil {
		list = f.Links.Matter(row.Matter)
	}
	matter.Squares, matter.Roles = doc.Line{loc.Squares(row.Parts, list)}, doc.CountsInOneLine(loc, row.Parts)

	switch listed := len(matter.Rows); {
	case listed == int(row.Decisions):
	case list != "":
		matter.More = doc.Link{Text: loc.Say("page/overview-all", "n", row.Decisions, "on", f.Words.On(row.Matter)), Href: list}
	case listed > 0:
		matter.Listed = "(" + loc.Say("page/overview-listed", "n", listed) + ")"
	}
	return matter
}

// RoleCounts returns a text such as "Decisive in 2 decisions of 3 · Consultative in 1 decision".
func RoleCounts(loc doc.Locale, row *apiv1.MatterRow) string {
	if row.Decisions == 0 {
		return loc.Say("page/first-word-nothing")
	}
	return strings.Join(doc.CountsOfDecisions(loc, row.Parts, loc.MarkWord), " · ")
}

// Warnings returns the visits that contradict the record.
func (f Figures) Warnings() []doc.Line {
	warnings, _ := f.visits()
	return warnings
}

// TerritoryWarning names the departments in which a visit contradicts the record. It is nil if there are none.
func TerritoryWarning(loc doc.Locale, headlines []*apiv1.Headline, departments []*apiv1.WorkspaceView) doc.Line {
	var names []string
	for _, department := range departments {
		if slices.ContainsFunc(headlines, func(h *apiv1.Headline) bool {
			return h.Workspace == department.Id && slices.ContainsFunc(h.FirstPage.GetVisits(), overviewtext.Contradicts)
		}) {
			names = append(names, usertext.Isolate(usertext.Line(export.DepartmentName(department))))
		}
	}
	if len(names) == 0 {
		return nil
	}

	slices.SortFunc(names, alphabet.Compare)
	return doc.Strong(loc.Say("page/region-visits-contradict")).Add(" " + loc.Say("page/region-visits-where", "names", loc.List(names)))
}
