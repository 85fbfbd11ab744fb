package report

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// This file renders what qualifies the median role of service users in all decisions: the data that it is based on, its
// trend, the cautions (warnings about reading too much into it), and the checks (the same result recomputed on subsets
// of the decisions).

func (r report) headline() *apiv1.Headline {
	if headlines := r.input.MainResults.GetHeadlines(); len(headlines) == 1 {
		return headlines[0]
	}
	return nil
}

// dateLines renders the date of the report's data, so that two printouts of the same report can be told apart.
func (r report) dateLines() []doc.Block {
	// The report is dated by the time up to which the event log was read (KnownAt), or else by its cut-off.
	reportDay := r.Date(cmp.Or(r.input.KnownAt, r.input.AsOf))
	blocks := []doc.Block{r.Note("page/report-date", "day", reportDay)}
	if asOf := r.Date(r.input.AsOf); asOf != reportDay {
		blocks[0] = r.Note("page/report-date-as-of", "day", reportDay, "as_of", asOf)
	}

	// LatestLabels reproduces figures under the earlier rules. These applied a group's most recent scope even to its
	// older decisions. Tell the reader about that.
	if period := r.input.Filter.GetPeriod(); period.GetLatestLabels() && period.GetKnownAt() != nil {
		blocks = append(blocks, r.Notice("page/report-latest-labels"))
	} else if period.GetEarlierRoles() && period.GetKnownAt() != nil {
		blocks = append(blocks, r.Notice("page/report-earlier-roles"))
	}
	return blocks
}

func (r report) sampleSizeAndTrend() []doc.Block {
	results := r.input.MainResults
	if results.GetBasis().GetDecisions()+results.GetBasis().GetLeftOut() == 0 {
		return nil
	}

	writer := r.textWriter(nil)
	sampleSizeText, trendText := writer.DescribeSample(results.Basis), writer.DescribeTrend(results.Direction)
	return []doc.Block{doc.Paragraph(doc.Plain(sampleSizeText)), doc.Paragraph(doc.Plain(trendText))}
}

func cautionAnchor(caution *apiv1.Caution) string {
	return strings.TrimSuffix("caution-"+caution.Code+"-"+caution.Subject, "-") // Subject may be empty
}

func (r report) warningsSection() doc.Block {
	mainResult, writer := r.headline(), r.textWriter(r.input.Workspace)
	var lines []doc.Line
	for _, entry := range headlinetext.Shown(mainResult.GetCautions()) {
		anchor := "decisions"
		if i := slices.IndexFunc(entry, hasCases); i >= 0 {
			anchor = cautionAnchor(entry[i])
		}

		line := doc.Strong(writer.DescribeEntry(entry)).Add(" ", r.Link("page/caution-see", r.sectionAddress(anchor)))
		lines = append(lines, r.withAnswers(line, entry...))
	}

	blocks := []doc.Block{doc.Paragraph(doc.Plain(writer.NoCautions(mainResult)))}
	if len(lines) > 0 {
		blocks = []doc.Block{doc.Bullets(lines), r.Note("page/cautions-what")}
	}

	if unknown := writer.DescribeBlindSpots(mainResult); len(unknown) > 0 {
		line := doc.Strong(r.Say("page/blind-spots") + ":").Add(" " + strings.Join(unknown, " "))
		for _, caution := range mainResult.Cautions {
			if caution.Inconclusive {
				line = r.withAnswers(line, caution)
			}
		}
		blocks = append(blocks, doc.Paragraph(line))
	}

	return r.Section("cautions", "page/cautions", append(r.replacementNotices(), blocks...)...)
}

func hasCases(caution *apiv1.Caution) bool { return len(caution.Decisions)+len(caution.Items) > 0 }

func (r report) withAnswers(line doc.Line, cautions ...*apiv1.Caution) doc.Line {
	for _, caution := range cautions {
		if caution.AnsweredAt != nil {
			line = line.Add(" – "+r.Say("page/caution-answer", "day", r.Date(caution.AnsweredAt))+" ",
				doc.UserText(caution.Answer)...)
		}
	}
	return line
}

func (r report) sectionAddress(anchor string) string {
	return "/w/" + r.input.Workspace.GetId() + "/report" + r.input.Query + "#" + anchor
}

func (r report) robustnessChecks() doc.Block {
	mainResult, writer := r.headline(), r.textWriter(r.input.Workspace)
	var lines []doc.Line
	for _, check := range mainResult.GetChecks() {
		checkLabel := writer.CheckName(check.Code, check.Initiative)
		lines = append(lines, doc.Plain(checkLabel+": "+writer.CheckResult(check, mainResult.SidesWithheld)))
	}

	return r.BulletsOr(lines, "page/report-no-decisions")
}

func (r report) warningDetails() (blocks []doc.Block) {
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

		anchor, title := cautionAnchor(caution), doc.Plain(writer.CautionName(caution.Code))
		content := []doc.Block{doc.Paragraph(doc.Plain(writer.DescribeWarning(caution)))}
		if len(links) > 0 {
			shownCount, truncationNote := r.limitEntries(len(links), maxListedCases, anchor)
			content = append(append(content, truncationNote...), doc.Bullets(links[:shownCount]))
		}
		// The list of cautions has only one of each step, so the others appear here even without cases.
		if len(links) > 0 || caution.Step != "" {
			blocks = append(blocks, doc.NewSection(anchor, title, content...))
		}
	}

	return blocks
}

// warningTally counts the departments that get one of the cautions that pages show.
type warningTally struct {
	name string
	// code is the most serious one that any of these departments has under this name.
	code            string
	departmentCount int
}

func (r report) warningTallies() (tallies []warningTally) {
	writer := r.textWriter(nil)
	rank := func(code string) int { return slices.Index(evidence.CautionCodes, evidence.CautionCode(code)) }
	for _, mainResult := range r.input.MainResults.GetHeadlines() {
		counted := map[string]bool{}
		for _, entry := range headlinetext.Shown(mainResult.Cautions) {
			name, code := writer.EntryName(entry), entry[0].Code
			i := slices.IndexFunc(tallies, func(t warningTally) bool { return t.name == name })
			if i < 0 {
				i, tallies = len(tallies), append(tallies, warningTally{name: name, code: code})
			}
			if rank(code) < rank(tallies[i].code) {
				tallies[i].code = code
			}
			if !counted[name] {
				tallies[i].departmentCount++
			}
			counted[name] = true
		}
	}

	slices.SortFunc(tallies, func(a, b warningTally) int {
		return cmp.Or(cmp.Compare(b.departmentCount, a.departmentCount), cmp.Compare(rank(a.code), rank(b.code)))
	})
	return tallies
}

func (r report) replacementNotices() (blocks []doc.Block) {
	for _, finding := range r.input.Findings {
		changeAfterVote := finding.Replacement
		if changeAfterVote == nil || len(finding.Decisions) == 0 {
			continue
		}

		authorText := r.Say("page/report-replaced-operator")
		switch {
		case changeAfterVote.By > 0: // people are identified only by a number
			authorText = r.Say("page/report-replaced-person", "n", changeAfterVote.By)
		case changeAfterVote.Capacity == eventv1.Capacity_CAPACITY_IMPORT:
			authorText = r.Say("page/report-replaced-import")
		}

		reason := r.Say("page/report-replaced-no-reason")
		switch {
		case changeAfterVote.Reason != "":
			reason = r.Say("page/report-replaced-why", "reason", changeAfterVote.Reason)
		case !changeAfterVote.WithoutReason: // a reason was given, but its text was erased
			reason = r.Say("page/report-replaced-why", "reason", r.Say("page/inquiry-gone"))
		}

		for _, roleChange := range changeAfterVote.Roles {
			if roleChange.Who == r.input.Who {
				blocks = append(blocks, r.Notice("page/report-replaced",
					"question", r.question(finding.Decisions[0]),
					"before", r.Say("role/"+roleChange.Before), "after", r.Say("role/"+roleChange.After),
					"when", r.Moment(changeAfterVote.RecordedAt), "by", authorText, "reason", reason))
			}
		}
	}

	return blocks
}
