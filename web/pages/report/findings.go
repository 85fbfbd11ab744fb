package report

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file words the findings, which are about single decisions.

// findingPages has the page of a group that shows a finding without a decision.
var findingPages = map[evidence.Code]string{
	evidence.UnloggedDecision: "/unlogged", evidence.ReplyMissing: questionnairesPage,
	evidence.AttendanceCorrected: string(doc.MeetingsTab),
}

func (r report) erasures() []doc.Block {
	if n := r.input.facts.GetFindings().GetWordingErasures(); n > 0 {
		return []doc.Block{r.Paragraph("page/report-erasures", "n", n)}
	}
	return nil
}

func (r report) casesByFinding() map[evidence.Code]cases {
	byCode := map[evidence.Code]cases{}
	for _, count := range r.input.facts.GetFindings().GetCounts() {
		byCode[evidence.Code(count.Code)] = cases{total: int(count.N - count.Withheld), withheld: int(count.Withheld)}
	}

	for _, finding := range slices.Backward(r.input.facts.GetFindings().GetFindings()) {
		behind := byCode[evidence.Code(finding.Code)]
		behind.named = append(behind.named, r.findingLink(finding))
		behind.total = max(behind.total, len(behind.named))
		byCode[evidence.Code(finding.Code)] = behind
	}

	// A count alone gives no entry, because a filter may have removed its findings.
	maps.DeleteFunc(byCode, func(_ evidence.Code, behind cases) bool { return len(behind.named)+behind.withheld == 0 })
	return byCode
}

func (r report) findingLink(finding *apiv1.FindingView) doc.Piece {
	link := doc.Piece{
		Text: usertext.Isolate(r.groupTitle(finding.Initiative)) + ", " + r.ShortDate(finding.At),
		Href: doc.InitiativeAddress(r.input.links.Workspace, finding.Initiative, findingPages[evidence.Code(finding.Code)]),
	}
	if finding.ScopeBefore != finding.ScopeAfter {
		link.Text += ": " + cmp.Or(r.Label(finding.ScopeBefore), "–") + " → " + cmp.Or(r.Label(finding.ScopeAfter), "–")
	}

	if n := len(finding.Decisions); n > 0 {
		latest := finding.Decisions[n-1]
		link.Href = addresses{r.input.links}.Decision(latest)
		if wording := finding.Questions[latest]; wording != "" { // a cancelled vote has none
			link.Text = r.quote(wording)
		}
	}
	return link
}

// replacements says who replaced the rule or the votes of a closed decision, why, and what that did to the role.
func (r report) replacements() (blocks []doc.Block) {
	for _, finding := range r.input.facts.GetFindings().GetFindings() {
		change := finding.Replacement
		if change == nil || len(finding.Decisions) == 0 {
			continue
		}

		author := r.Say("page/report-replaced-operator")
		switch {
		case change.By > 0:
			author = r.Say("page/report-replaced-person", "n", change.By)
		case change.Capacity == eventv1.Capacity_CAPACITY_IMPORT:
			author = r.Say("page/report-replaced-import")
		}
		reason := r.Say("page/report-replaced-why", "reason", cmp.Or(change.Reason, r.Say("page/inquiry-gone")))
		if change.WithoutReason {
			reason = r.Say("page/report-replaced-no-reason")
		}

		effect := r.Say("page/report-replaced-withheld")
		for _, roles := range change.Roles {
			if roles.Who == r.input.Who {
				effect = r.Say("page/report-replaced-role", "before", r.MarkWord(roles.Before), "after", r.MarkWord(roles.After))
			}
		}
		blocks = append(blocks, r.Paragraph("page/report-replaced", "question", finding.Questions[finding.Decisions[0]],
			"effect", effect, "when", r.Moment(change.RecordedAt), "by", author, "reason", reason))
	}
	return blocks
}

// changedOutcomes says what outcomes were before their corrections, also those that have no row any more.
func (r report) changedOutcomes() (blocks []doc.Block) {
	for _, finding := range r.input.facts.GetFindings().GetFindings() {
		if changed := outcometext.Changed(string(r.Locale), finding.Changes); changed != "" {
			blocks = append(blocks, doc.Paragraph(doc.Plain(r.findingLink(finding).Text+" – "+changed)))
		}
	}
	return blocks
}

// changedOutcomesOf counts the one finding that a territory has among the cautions.
func (r report) changedOutcomesOf(department string) string {
	for _, count := range r.input.facts.GetFindings().GetCounts() {
		if count.Workspace == department && evidence.Code(count.Code) == evidence.OutcomeChanged {
			return r.Say("page/years-changed", "n", count.N)
		}
	}
	return ""
}
