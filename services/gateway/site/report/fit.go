package report

import (
	"math"
	"unicode"

	"tavolo/services/gateway/site/doc"
)

// Page 1 of a report never takes a second sheet. A full page first gets smaller type and shorter wordings, and then
// leaves its quotations to the list of decisions, because type below 9 points is hard to read.
// The lengths here are in points, and follow the print rules of firstpage.css.
const (
	sheetWidth, sheetHeight = 493, 723 // A4 without its margins
	lineHeight              = 1.2
	// letterWidth is a generous average, as a share of the type's size.
	letterWidth = 0.47

	longQuote = 120
)

var layouts = []struct{ points, maxQuote, quotedRows int }{
	{12, longQuote, 3}, {11, longQuote, 3}, {11, 100, 3}, {10, longQuote, 3}, {10, 60, 3},
	{9, 68, 3}, {9, 35, 3}, {9, 35, 1}, {9, 35, 0},
}

// fittedFirstPage returns the printed first page with the size of its type.
func (r report) fittedFirstPage() (page firstPage, points int) {
	for _, layout := range layouts {
		page, points = r.printedFirstPage(layout.maxQuote), layout.points
		page.keepQuotes(layout.quotedRows)
		if page.height(r.subtitle("page/report"), float64(points)) <= sheetHeight {
			break
		}
	}
	return page, points
}

// keepQuotes removes the quotations after the first rows, which begin with the plans.
func (p firstPage) keepQuotes(rows int) {
	for _, row := range p.Matters.Rows[min(rows, len(p.Matters.Rows)):] {
		for i := range row.Counts {
			row.Counts[i].Quotes = nil
		}
	}
}

func (p firstPage) height(subtitle string, points float64) float64 {
	// text returns the height of a paragraph in lines of ordinary type.
	text := func(paragraph string, scale, width float64) float64 {
		var letters float64
		for _, letter := range paragraph {
			if letters++; unicode.IsUpper(letter) || letter > unicode.MaxLatin1 {
				letters += 0.4
			}
		}
		return scale * math.Ceil(letters*letterWidth*scale*points/width)
	}
	const small, large, gap, answersWidth = 0.9, 1.35, 0.6, 0.65 * sheetWidth

	matters := p.Matters
	lines := text(subtitle+" · "+p.Dated, small, sheetWidth) + text(p.Department, large, sheetWidth) +
		text(matters.Headline.String(), large, sheetWidth) + text(matters.Answers, 1.1, sheetWidth) + 2 + gap +
		text(matters.Headline.AnswersDue, 1.1, sheetWidth)
	for _, row := range matters.Rows {
		lines += 3 + text(row.Remarks(), 1.1, sheetWidth)
		for _, count := range row.Counts {
			var quotes float64
			for _, quote := range count.Quotes {
				quotes += text(quote.WithOutcome(), 1, sheetWidth-18*points)
			}
			lines += max(1, quotes) + 0.1
		}
	}
	for _, visit := range matters.Visits {
		lines += text(doc.PlainText(visit), 1, sheetWidth) + gap/2
	}
	lines += text(doc.PlainText(matters.Notes), small, sheetWidth) + text(p.People, 1, sheetWidth) + 2*gap

	if !p.Answers.IsEmpty() {
		lines += 6 + text(p.Answers.Rest, 1, answersWidth) + text(p.Answers.Waiting, 1, answersWidth)
		for _, wait := range p.Answers.Waits {
			lines += text(wait.Text+wait.Length, 1, answersWidth)
		}
	} else if p.Proposals.Counts != "" {
		lines += 4
	}

	if len(p.Steps) > 0 {
		lines += 3
	}
	for _, step := range p.Steps {
		lines += text(step.Action+". "+step.Reason, 1, sheetWidth-4*points)
	}
	return lines * lineHeight * points
}
