package report

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// A report's headline is its main result: the median role of service users. This file renders what qualifies the
// headline: the data that it is based on, its trend, the cautions (warnings about reading too much into it), and the
// checks (the same result recomputed on subsets of the decisions).

// headline returns the department's main result, with its warnings and robustness checks. It returns nil unless the
// report covers exactly one department with a result.
func (r report) headline() *apiv1.Headline {
	if headlines := r.input.Headlines.GetHeadlines(); len(headlines) == 1 {
		return headlines[0]
	}
	return nil
}

// dateLines renders the date of the report's data, so that two printouts of the same report can be told apart.
func (r report) dateLines() []doc.Block {
	// KnownAt is the time up to which the event log was read. AsOf is the time of the last meetings to include.
	day := r.Date(cmp.Or(r.input.KnownAt, r.input.AsOf))
	blocks := []doc.Block{r.Note("page/report-date", "day", day)}
	if asOf := r.Date(r.input.AsOf); asOf != day {
		blocks[0] = r.Note("page/report-date-as-of", "day", day, "as_of", asOf)
	}

	// Say so if the report reproduces older figures, which classified all decisions of a group by the group's latest
	// scope.
	if period := r.input.Filter.GetPeriod(); period.GetLatestLabels() && period.GetKnownAt() != nil {
		blocks = append(blocks, r.Notice("page/report-latest-labels"))
	}
	return blocks
}

// dataBasis renders two sentences: how much data the report's main result is based on, and whether the role of service
// users is improving. It returns nil if there are no decisions.
func (r report) dataBasis() []doc.Block {
	headlines := r.input.Headlines
	decisionCount := headlines.GetBasis().GetDecisions() + headlines.GetBasis().GetLeftOut()
	if decisionCount == 0 {
		return nil
	}

	writer := r.textWriter(nil)
	basisText, trendText := writer.Basis(headlines.Basis), writer.Direction(headlines.Direction)
	return []doc.Block{doc.Paragraph(doc.Plain(basisText)), doc.Paragraph(doc.Plain(trendText))}
}

// cautionAnchor returns the HTML id of the report section that gives the details of a warning (caution).
func cautionAnchor(caution *apiv1.Caution) string {
	return strings.TrimSuffix("caution-"+caution.Code+"-"+caution.Subject, "-") // Subject may be empty
}

// cautionsSection lists the warnings (cautions) about a department's main result. Each has a link to the decisions
// behind it, and the department's reply if there is one.
func (r report) cautionsSection() doc.Block {
	headline, writer := r.headline(), r.textWriter(r.input.Workspace)
	var lines []doc.Line
	for _, caution := range headline.GetCautions() {
		anchor := cautionAnchor(caution)
		if len(caution.Decisions)+len(caution.Items) == 0 {
			anchor = "decisions" // the warning has no section of its own, so link to the list of all decisions
		}

		line := doc.Strong(writer.Caution(caution)).Add(" ", r.Link("page/caution-see", r.sectionAddress(anchor)))
		if caution.AnsweredAt != nil {
			replyLabel := r.Say("page/caution-answer", "day", r.Date(caution.AnsweredAt))
			line = line.Add(". "+replyLabel+" ", doc.OwnWords(caution.Answer)...)
		}
		lines = append(lines, line)
	}

	blocks := []doc.Block{r.BulletsOr(lines, "page/cautions-none")}
	if len(lines) > 0 {
		blocks = append(blocks, r.Note("page/cautions-what"))
	}

	switch {
	case headline.GetSidesWithheld(): // some warnings are hidden, because they could reveal a person's stakeholder group
		blocks = append(blocks, r.Note("page/cautions-sides-withheld"))
	case headline.GetBallotsWithheld(): // some warnings are hidden, because they could reveal how a person voted
		blocks = append(blocks, r.Note("page/cautions-ballots-withheld"))
	}

	return r.Section("cautions", "page/cautions", blocks...)
}

// sectionAddress returns the URL of a section of this department's report.
func (r report) sectionAddress(anchor string) string {
	return "/w/" + r.input.Workspace.GetId() + "/report" + r.input.Query + "#" + anchor
}

// firstPageChecks lists the robustness checks (alternative ways to compute the main result) on the report's first page.
// The other checks are in an annex.
var firstPageChecks = []evidence.CheckCode{evidence.PerMeeting, evidence.OnlyHeldLive, evidence.OnlyMarked}

// checks lists the results of the robustness checks, which recompute the main result in other ways. onFirstPage selects
// either the checks of the first page or those of the annex.
func (r report) checks(onFirstPage bool) doc.Block {
	headline, writer := r.headline(), r.textWriter(r.input.Workspace)
	var lines []doc.Line
	for _, check := range headline.GetChecks() {
		belongsOnFirstPage := slices.Contains(firstPageChecks, evidence.CheckCode(check.Code))
		if belongsOnFirstPage == onFirstPage {
			name := writer.CheckName(check.Code, check.Initiative)
			lines = append(lines, doc.Plain(name+": "+writer.CheckResult(check, headline.SidesWithheld)))
		}
	}

	return r.BulletsOr(lines, "page/report-no-decisions")
}

// cautionDetails returns one section per caution (warning about the main result), with links to the decisions and
// agenda items that triggered it.
func (r report) cautionDetails() (blocks []doc.Block) {
	writer := r.textWriter(r.input.Workspace)
	for _, caution := range r.headline().GetCautions() {
		var links []doc.Line
		for _, id := range caution.Decisions {
			links = append(links, doc.Line{{Text: r.question(id), Href: r.decisionAddress(id)}})
		}
		for _, id := range caution.Items {
			groupID, _, _ := strings.Cut(id, ":")
			title := cmp.Or(r.input.ItemTitles[id], id)
			links = append(links, doc.Line{{Text: title, Href: "/w/" + r.input.Workspace.GetId() + "/i/" + groupID}})
		}

		if len(links) > 0 {
			anchor, title := cautionAnchor(caution), doc.Plain(writer.CautionName(caution.Code))
			shownCount, truncationNote := r.limitEntries(len(links), maxListedCases, anchor)
			content := []doc.Block{doc.Paragraph(doc.Plain(writer.Caution(caution)))}
			content = append(content, truncationNote...)
			content = append(content, doc.Bullets(links[:shownCount]))
			blocks = append(blocks, doc.NewSection(anchor, title, content...))
		}
	}

	return blocks
}

// cautionKind is a kind of warning about a report's main result, with the number of departments that it applies to.
type cautionKind struct {
	code string
	// departmentCount is the number of departments that get this warning.
	departmentCount int
}

// cautionKinds returns the kinds of warning (caution) that apply to at least one department. The kind with the most
// departments comes first. Ties are ordered by seriousness, as in evidence.CautionCodes.
func (r report) cautionKinds() (kinds []cautionKind) {
	for _, code := range evidence.CautionCodes {
		kind := cautionKind{code: string(code)}
		for _, headline := range r.input.Headlines.GetHeadlines() {
			if slices.ContainsFunc(headline.Cautions, func(c *apiv1.Caution) bool { return c.Code == kind.code }) {
				kind.departmentCount++
			}
		}
		if kind.departmentCount > 0 {
			kinds = append(kinds, kind)
		}
	}

	slices.SortStableFunc(kinds, func(a, b cautionKind) int {
		return cmp.Compare(b.departmentCount, a.departmentCount)
	})
	return kinds
}
