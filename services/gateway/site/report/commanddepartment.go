package report

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// `tavolo report` keeps the output of its release, with a word for each matter, which pages do not have
// (docs/rules/earlier-figures.md). This file builds it for a department, and commandterritory.go for a territory.

const maxQuoteInCommand, maxVisitsInCommand = 120, 2

// DepartmentFirstPage returns what the command prints about a department. It needs only the input's department, period
// and filter, and its MainResults.
func DepartmentFirstPage(loc doc.Locale, input Input) doc.Document {
	r := report{loc, input}
	writer, page := r.commandWriter(maxQuoteInCommand), cmp.Or(r.headline().GetFirstPage(), &apiv1.FirstPage{})

	var dated []string
	for _, block := range r.dateLines() {
		dated = append(dated, doc.PlainText(block.Para.Line))
	}
	blocks := []doc.Block{
		doc.Note(strings.Join(dated, " ")),
		doc.Notice(strings.TrimSpace(writer.Headline(page).WithAnswersDue() + " " + writer.AnswersSentence(page.Requests))),
	}
	for _, row := range writer.Rows(page) {
		blocks = append(blocks, doc.BrokenLines(rowInCommand(row)))
	}

	texts := append(r.visitsInCommand(writer, page.Visits), r.notesInCommand(writer, page), r.peopleInCommand(writer))
	if answers := writer.Answers(page); !answers.IsEmpty() {
		texts = append(texts, r.Say("page/first-answers")+": "+answersInCommand(answers))
	}
	if counts := writer.Proposals(page); counts != "" {
		texts = append(texts, r.Say("page/first-proposals")+". "+counts)
	}
	for _, text := range texts {
		if text != "" {
			blocks = append(blocks, doc.Paragraph(doc.Plain(text)))
		}
	}
	return r.document(append(blocks, r.stepsInCommand(writer.Steps(page))...))
}

func (r report) commandWriter(maxQuote int) firstpagetext.Writer {
	writer := r.words()
	writer.MaxQuote, writer.IsForCommand = maxQuote, true
	return writer
}

func rowInCommand(row firstpagetext.Row) string {
	text := row.Title + ": " + row.Word
	if row.Decisions != "" {
		text += " (" + strings.TrimSuffix(row.Decisions+", "+row.Confirmed, ", ") + ")"
	}

	for _, count := range row.Counts {
		text += "\n– " + count.Text.String()
		separator := ": "
		for _, quote := range count.Quotes {
			text, separator = text+separator+quote.WithOutcome(), ", "
		}
	}
	if remarks := row.Remarks(); remarks != "" {
		text += "\n– " + remarks
	}
	return text
}

func (r report) visitsInCommand(writer firstpagetext.Writer, visits []*apiv1.VisitView) (texts []string) {
	shown := visits
	if len(visits) > maxVisitsInCommand {
		contradicting := slices.DeleteFunc(slices.Clone(visits), func(v *apiv1.VisitView) bool { return !firstpagetext.Contradicts(v) })
		shown = append(contradicting, slices.DeleteFunc(slices.Clone(visits), firstpagetext.Contradicts)...)[:maxVisitsInCommand]
	}

	for _, visit := range shown {
		texts = append(texts, writer.Visit(visit).String())
	}
	if len(shown) < len(visits) {
		texts = append(texts, r.Say("page/first-more-visits", "n", len(visits)))
	}
	return texts
}

func (r report) notesInCommand(writer firstpagetext.Writer, page *apiv1.FirstPage) string {
	if !slices.ContainsFunc(page.Rows, func(row *apiv1.MatterRow) bool { return len(row.Parts) > 0 }) {
		return writer.Notes(page)
	}
	return writer.Meanings().String() + " " + writer.Notes(page)
}

func (r report) peopleInCommand(writer firstpagetext.Writer) string {
	basis := r.headline().GetBasis()
	if basis.GetDecisions() == 0 || basis.Users == nil {
		return ""
	}
	return cmp.Or(writer.Attendance(basis), r.textWriter(nil).DescribeUsers(basis))
}

func answersInCommand(answers firstpagetext.Answers) string {
	var stages, sentences []string
	for _, stage := range answers.Stages {
		text := doc.Itoa(stage.Number) + " " + stage.Unit
		if stage.Detail != "" {
			text += " (" + stage.Detail + ")"
		}
		stages = append(stages, text)
	}
	if len(stages) > 0 {
		sentences = append(sentences, strings.Join(stages, ", ")+".")
	}

	if waiting := answers.Waiting; waiting != "" {
		for _, wait := range answers.Waits[:min(len(answers.Waits), 1)] {
			waiting += ": " + wait.Text + " (" + strings.ToLower(wait.Length) + ")"
		}
		sentences = append(sentences, waiting+".")
	}
	return strings.TrimSpace(strings.Join(append(sentences, answers.Rest), " "))
}

func (r report) stepsInCommand(steps []firstpagetext.Step) []doc.Block {
	var lines []doc.Line
	for _, step := range steps {
		lines = append(lines, doc.Strong(step.Action+".").Add(" "+step.Reason))
	}
	if len(lines) == 0 {
		return nil
	}
	return []doc.Block{r.Section("next", "page/first-steps", doc.Numbered(lines))}
}
