package report

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"tavolo/internal/wording/outcometext"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/cautiontext"
	"tavolo/services/gateway/site/doc"
)

// This file makes one list of a department's cautions and findings.

// cautionsParameter unfolds the list in the tab Decisions, with the latest cases of each entry or with all.
const cautionsParameter, openCautions, allCases = "cautions", "open", "all"

func (in *Input) maxCases() int {
	if in.hasWholeLists {
		return math.MaxInt32
	}
	return 3
}

// sameAsFinding has the finding whose cases a caution sums up, so that the list says it once.
var sameAsFinding = map[string]evidence.Code{
	"unrecorded": evidence.UnloggedDecision, "side_changed": evidence.SideChanged,
}

type cautionLinks struct {
	allCases  string
	mayAnswer bool
}

// cases are the decisions or items behind an entry. total also counts those that were not loaded, but not those that a
// report withholds.
type cases struct {
	named           []doc.Piece
	total, withheld int
}

// cautionList has an entry for each caution or kind of finding, and paragraphs on single cases.
type cautionList struct {
	entries []doc.Line
	details []doc.Block
}

func (l cautionList) blocks() []doc.Block {
	if len(l.entries) == 0 {
		return l.details
	}
	return append([]doc.Block{doc.Bullets(l.entries)}, l.details...)
}

func (r report) cautions(links cautionLinks) doc.Collapsible {
	return r.cautionsFold(r.listCautions(links))
}

func (r report) listCautions(links cautionLinks) cautionList {
	headline, writer := r.headline(), r.textWriter()
	byFinding := r.casesByFinding()

	var lines []doc.Line
	for _, caution := range cautiontext.Shown(headline) {
		behind, finding := r.casesOf(caution), sameAsFinding[caution.Code]
		if behind.total+behind.withheld == 0 {
			behind = byFinding[finding]
		}
		delete(byFinding, finding)

		line := doc.Strong(writer.CautionName(caution.Code) + ".")
		if !r.hidesCounts(caution) {
			line = line.Add(" " + writer.DescribeWarning(caution))
		}
		lines = append(lines, slices.Concat(line, r.caseLinks(behind, links), r.answer(caution, links)))
	}

	for _, code := range evidence.Codes {
		if behind, isFound := byFinding[code]; isFound && cautiontext.ShowsFinding(code) {
			lines = append(lines, append(r.Plain("finding/"+string(code)), r.caseLinks(behind, links)...))
		}
	}
	return cautionList{lines, slices.Concat(r.replacements(), r.changedOutcomes(), r.erasures())}
}

// hidesCounts reports whether a caution has only its name. "Only one, or at most 15%" would give away the count that
// a report prints as "fewer than 5 of 11".
func (r report) hidesCounts(caution *apiv1.Caution) bool {
	return r.input.isReport() && evidence.CautionCode(caution.Code) == evidence.FewUsers
}

// cautionsFold never says that there are no cautions, because most need more cases than a small group has.
func (r report) cautionsFold(list cautionList) doc.Collapsible {
	title, closing := r.Say("page/cautions-n", "n", len(list.entries)), r.Note("page/cautions-what")
	if len(list.entries) == 0 {
		title, closing = r.Say("page/cautions"), r.Note("page/cautions-none-found")
	}
	return doc.Collapsible{Title: title, Blocks: append(list.blocks(), closing)}
}

func (r report) erasures() []doc.Block {
	if n := r.input.findings.GetWordingErasures(); n > 0 {
		return []doc.Block{r.Paragraph("page/report-erasures", "n", n)}
	}
	return nil
}

func (r report) decisionLink(id, wording string) doc.Piece {
	return doc.Piece{Text: r.quote(wording), Href: addresses{r.input.links}.Decision(id)}
}

func (r report) casesOf(caution *apiv1.Caution) cases {
	behind := cases{total: len(caution.Decisions), withheld: int(caution.DecisionsWithheld)}
	for _, id := range caution.Decisions {
		behind.named = append(behind.named, r.decisionLink(id, caution.Wordings[id]))
	}
	return behind
}

func (r report) casesByFinding() map[evidence.Code]cases {
	byCode := map[evidence.Code]cases{}
	for _, count := range r.input.findings.GetCounts() {
		byCode[evidence.Code(count.Code)] = cases{total: int(count.N - count.Withheld), withheld: int(count.Withheld)}
	}

	for _, finding := range slices.Backward(r.input.findings.GetFindings()) {
		behind := byCode[evidence.Code(finding.Code)]
		behind.named = append(behind.named, r.findingLink(finding))
		behind.total = max(behind.total, len(behind.named))
		byCode[evidence.Code(finding.Code)] = behind
	}

	// A count alone gives no entry, because a filter may have removed its findings.
	maps.DeleteFunc(byCode, func(_ evidence.Code, behind cases) bool { return len(behind.named)+behind.withheld == 0 })
	return byCode
}

// findingPages has the page of a group that shows a finding without a decision.
var findingPages = map[evidence.Code]string{
	evidence.UnloggedDecision: "/unlogged", evidence.ReplyMissing: questionnairesPage,
	evidence.AttendanceCorrected: string(doc.MeetingsTab),
}

func (r report) findingLink(finding *apiv1.FindingView) doc.Piece {
	link := doc.Piece{
		Text: typed.Isolate(r.groupTitle(finding.Initiative)) + ", " + r.ShortDate(finding.At),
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

func (r report) caseLinks(behind cases, links cautionLinks) (line doc.Line) {
	named := behind.named[:min(len(behind.named), r.input.maxCases())]
	line = joinLinks(named)
	if more := behind.total - len(named); more > 0 {
		line = line.Add(" ", doc.Piece{Text: r.Say("page/cautions-more", "n", more), Href: links.allCases})
	}
	if len(named) < behind.total || len(named) > 0 && behind.withheld > 0 {
		line = line.Add(".")
	}
	if behind.withheld > 0 {
		line = line.Add(" " + r.Say("page/report-cases-withheld", "n", behind.withheld))
	}
	return line
}

func (r report) answer(caution *apiv1.Caution, links cautionLinks) (line doc.Line) {
	if caution.AnsweredAt != nil {
		line = line.Add(" ", doc.Strong(r.Say("page/caution-answer", "day", r.Date(caution.AnsweredAt)))...)
		line = line.Add(" ", doc.UserText(caution.Answer)...)
	}
	if links.mayAnswer {
		form := r.input.links.With("caution", caution.Code).Page(answerPage)
		line = line.Add(" ", r.Link("page/caution-do-answer", form))
	}
	return line
}

// replacements says who replaced the rule or the votes of a closed decision, why, and what that did to the role.
func (r report) replacements() (blocks []doc.Block) {
	for _, finding := range r.input.findings.GetFindings() {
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
	for _, finding := range r.input.findings.GetFindings() {
		if changed := outcometext.Changed(string(r.Locale), finding.Changes); changed != "" {
			blocks = append(blocks, doc.Paragraph(doc.Plain(r.findingLink(finding).Text+" – "+changed)))
		}
	}
	return blocks
}
