package report

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/internal/firstpagetext"
	"tavolo/internal/italy"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// firstPage is the one model from which the screen, the printed report, its Word file and the terminal tell page 1
// about a department. firstpage.html draws it, and blocks has the same words for the others.
type firstPage struct {
	doc.Locale
	Department string
	// Dated says on which day, and under which earlier rules, the record was read.
	Dated   string
	Matters *doc.Matters
	// People says how many of those who came were service users.
	People    string
	Answers   firstpagetext.Answers
	Proposals firstpagetext.Proposals
	Steps     []firstpagetext.Step
	// Links is nil on paper.
	Links *addresses
}

func (r report) firstPageWriter() firstpagetext.Writer {
	from, _ := italy.ParseDay(r.input.From) // zero if the period has no start
	return firstpagetext.Writer{
		Language: string(r.Locale), Groups: r.textWriter(r.input.Workspace).Groups,
		Broad: r.input.Who == evidence.Broad, From: from, Now: r.input.AsOf.AsTime(),
	}
}

func (r report) firstPage(writer firstpagetext.Writer, links *addresses) firstPage {
	figures := cmp.Or(r.headline().GetFirstPage(), noDecisions)
	var rowLinks doc.MatterLinks
	if links != nil {
		rowLinks = doc.MatterLinks{Matter: links.matter, Decision: links.Decision}
	}

	return firstPage{
		Locale: r.Locale, Department: export.DepartmentName(r.input.Workspace), Dated: r.dated(),
		Matters: doc.NewMatters(writer, figures, rowLinks), People: r.peopleText(), Answers: writer.Answers(figures),
		Proposals: writer.Proposals(figures), Steps: writer.Steps(figures), Links: links,
	}
}

func (r report) dated() string {
	var sentences []string
	for _, block := range r.dateLines() {
		sentences = append(sentences, doc.PlainText(block.Para.Line))
	}
	return strings.Join(sentences, " ")
}

// noDecisions stands in for the figures of a department without a record, about which the response is silent.
var noDecisions = &apiv1.FirstPage{}

func (r report) peopleText() string {
	basis, writer := r.headline().GetBasis(), r.textWriter(nil)
	if basis.GetDecisions() == 0 || basis.Users == nil {
		return ""
	}
	return cmp.Or(r.firstPageWriter().Attendance(basis), writer.DescribeUsers(basis))
}

// maxPrintedVisits is the number of visits on a printed first page. An annex has all.
const maxPrintedVisits = 2

// printedFirstPage leaves the page's long lists to the annexes. It only counts the service users' proposals, because
// members know who proposed what.
func (r report) printedFirstPage(maxQuote int) firstPage {
	writer := r.firstPageWriter()
	writer.MaxQuote = maxQuote
	page := r.firstPage(writer, nil)
	page.Proposals.Listed = nil
	page.Answers.Waits = page.Answers.Waits[:min(len(page.Answers.Waits), 1)]

	visits := r.headline().GetFirstPage().GetVisits()
	if len(visits) > maxPrintedVisits {
		agreeing := slices.DeleteFunc(slices.Clone(visits), firstpagetext.Contradicts)
		contradicting := slices.DeleteFunc(slices.Clone(visits), func(v *apiv1.VisitView) bool {
			return !firstpagetext.Contradicts(v)
		})
		page.Matters.Visits = nil
		for _, visit := range append(contradicting, agreeing...)[:maxPrintedVisits] {
			page.Matters.Visits = append(page.Matters.Visits, doc.Emphasized(writer.Visit(visit)))
		}
		page.Matters.Visits = append(page.Matters.Visits, r.Plain("page/first-more-visits", "n", len(visits)))
	}
	return page
}

func (p firstPage) blocks() []doc.Block {
	blocks := []doc.Block{doc.Note(p.Dated), {Matters: p.Matters}}
	if p.People != "" {
		blocks = append(blocks, doc.Paragraph(doc.Plain(p.People)))
	}
	if !p.Answers.IsEmpty() {
		blocks = append(blocks, doc.Paragraph(doc.Strong(p.Say("page/first-answers")+":").Add(" "+p.answersText())))
	}
	if p.Proposals.Counts != "" {
		blocks = append(blocks, doc.Paragraph(doc.Strong(p.Say("page/first-proposals")+".").Add(" "+p.Proposals.Counts)))
	}

	var steps []doc.Line
	for _, step := range p.Steps {
		steps = append(steps, doc.Strong(step.Action+".").Add(" "+step.Reason))
	}
	if len(steps) > 0 {
		blocks = append(blocks, p.Section("next", "page/first-steps", doc.Numbered(steps)))
	}
	return blocks
}

func (p firstPage) answersText() string {
	var stages, sentences []string
	for _, stage := range p.Answers.Stages {
		text := doc.Itoa(stage.Number) + " " + stage.Unit
		if stage.Detail != "" {
			text += " (" + stage.Detail + ")"
		}
		stages = append(stages, text)
	}
	if len(stages) > 0 {
		sentences = append(sentences, strings.Join(stages, ", ")+".")
	}

	if waiting := p.Answers.Waiting; waiting != "" {
		for _, wait := range p.Answers.Waits {
			waiting += ": " + wait.Text + " (" + strings.ToLower(wait.Length) + ")"
		}
		sentences = append(sentences, waiting+".")
	}
	return strings.TrimSpace(strings.Join(append(sentences, p.Answers.Rest), " "))
}

// DepartmentFirstPage returns page 1 of a department's report. It needs only the input's department, period and filter,
// and its MainResults.
func DepartmentFirstPage(loc doc.Locale, input Input) doc.Document {
	builder := report{loc, input}
	return builder.document(builder.printedFirstPage(longQuote).blocks())
}
