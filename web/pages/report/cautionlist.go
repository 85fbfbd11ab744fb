package report

import (
	"math"
	"slices"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/alphabet"
	"tavolo/pkg/wording/cautiontext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file makes one list of the cautions and findings of a department, or of a territory.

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

func (r report) listCautions(links cautionLinks) cautionList {
	byFinding := r.casesByFinding()

	var lines []doc.Line
	for _, caution := range r.input.ownFacts().GetCautions() {
		behind := r.casesOf(caution)
		if caution.Years == nil {
			finding := sameAsFinding[caution.Code]
			if behind.total+behind.withheld == 0 {
				behind = byFinding[finding]
			}
			delete(byFinding, finding)
		}
		lines = append(lines, slices.Concat(r.cautionEntry(caution), r.caseLinks(behind, links), r.answer(caution, links)))
	}

	for _, code := range evidence.Codes {
		if behind, isFound := byFinding[code]; isFound && cautiontext.ShowsFinding(code) {
			lines = append(lines, append(r.Plain("finding/"+string(code)), r.caseLinks(behind, links)...))
		}
	}
	return cautionList{lines, slices.Concat(r.replacements(), r.changedOutcomes(), r.erasures())}
}

// cautionsFold never says that there are no cautions, because most need more cases than a small group has.
func (r report) cautionsFold(list cautionList) doc.Collapsible {
	title, closing := r.Say("page/cautions-n", "n", len(list.entries)), r.Note("page/cautions-what")
	if len(list.entries) == 0 {
		title, closing = r.Say("page/cautions"), r.Note("page/cautions-none-found")
	}
	return doc.Collapsible{Title: title, Blocks: append(list.blocks(), closing)}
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
		form := r.input.links.With("caution", caution.Code)
		if caution.Years != nil {
			from, to := daysOf(caution.Years)
			form = form.With("from", from, "to", to, "period", "")
		}
		line = line.Add(" ", r.Link("page/caution-do-answer", form.Page(answerPage)))
	}
	return line
}

// territoryCautions has an entry for each kind of caution. It leads to the departments' own lists, which name the
// decisions. Findings are about single decisions, so it has only that of a changed outcome.
func (r report) territoryCautions() doc.Collapsible {
	var departments orderedLists
	for _, facts := range r.input.facts.GetDepartments() {
		for _, caution := range facts.Cautions {
			departments.add(r.cautionName(caution), facts.Workspace)
		}
	}
	for _, count := range r.input.facts.GetFindings().GetCounts() {
		if evidence.Code(count.Code) == evidence.OutcomeChanged {
			departments.add(r.Say("finding/"+count.Code), count.Workspace)
		}
	}

	list := cautionList{details: r.erasures()}
	for _, kind := range departments.keys {
		list.entries = append(list.entries, append(doc.Strong(kind), r.departmentLinks(departments.lists[kind])...))
	}

	fold := r.cautionsFold(list)
	if r.input.counts().GetReceivedLeftOut() > 0 {
		fold.Blocks = append(fold.Blocks, r.Note("page/cautions-elsewhere"))
	}
	return fold
}

// listCountedCautions is listCautions for a department that a territory reports on, which names no cases.
func (r report) listCountedCautions() cautionList {
	list := cautionList{details: r.erasures()}
	for _, caution := range r.input.ownFacts().GetCautions() {
		list.entries = append(list.entries, append(r.cautionEntry(caution), r.answer(caution, cautionLinks{})...))
	}
	for _, count := range r.input.facts.GetFindings().GetCounts() {
		if cautiontext.ShowsCountOf(count.Code) {
			list.entries = append(list.entries, r.Plain("finding/"+count.Code))
		}
	}
	return list
}

func (r report) departmentLinks(ids []string) doc.Line {
	var named []doc.Piece
	for _, id := range ids {
		link := doc.Piece{Text: r.departmentName(id), Href: cautionsAddress(r.input.links.InDepartment(id), openCautions)}
		if r.isRemote(id) {
			link.Href = r.departmentAddress(id) + "#cautions"
		}
		named = append(named, link)
	}
	slices.SortFunc(named, func(a, b doc.Piece) int { return alphabet.Compare(a.Text, b.Text) })

	// Naming only the first of a long list would single departments out by the alphabet.
	if len(named) > territory.MaxInOneList && !r.input.hasWholeLists {
		count := r.Say("page/region-n-departments", "n", len(named))
		named = []doc.Piece{{Text: count, Href: cautionsAddress(r.input.links, allCases)}}
	}
	return joinLinks(named).Add(".")
}
