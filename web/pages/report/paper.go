package report

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/tabs"
)

// This file has the form that all reports share (docs/rules/figures.md, "The report").

// annexesParameter, with the value "all", makes a report list every decision, and every case of a caution.
const annexesParameter = "annexes"

// maxNameInFile keeps a file's name within what file systems and e-mail programs take.
const maxNameInFile = 80

// paper is the parts of a report. summary, concerns and survey stand above the signature.
type paper struct {
	kind, subject                           string
	summary, survey, details, method, annex []doc.Block
	concerns                                []doc.Line
}

func (r report) paperDocument(content paper) doc.Document {
	topic, subject := r.Say("page/report-title"), usertext.Line(content.subject)
	period := r.periodInTitle()
	if r.input.Who == evidence.Broad {
		content.kind += " · " + r.Users(r.input.Who)
	}

	document := doc.Document{
		Kind: content.kind, Crumb: r.Say("page/report-name"),
		Title: doc.Plain(topic+":").Add("\n", doc.UserText(subject)...).Add(", " + period),
		Paper: &doc.Paper{IsReport: true, Footer: usertext.Isolate(shortened(subject)) + " · " + period},
	}

	document.Add(r.blanks("page/report-author", "page/report-office"), r.Section("summary", "page/report-summary", content.summary...))
	document.Add(r.OptionalList("concerns", "page/report-concerns", content.concerns)...)
	document.Add(content.survey...)
	document.Add(r.Section("conclusions", "page/report-conclusions",
		doc.Block{IsBox: true}, r.blanks("page/report-place-and-day", "page/report-signature")))

	for _, sheets := range [][]doc.Block{slices.Concat(content.details, content.method), content.annex} {
		if len(sheets) > 0 {
			sheets[0].Section.StartsPage = true
			document.Add(sheets...)
		}
	}
	return document
}

func (r report) periodInTitle() string {
	if year := r.input.calendarYear(); year != "" {
		return r.nameOfYear(year)
	}
	period := r.period()
	return strings.ToLower(period[:1]) + period[1:]
}

// shortened keeps a footer on one line.
func shortened(name string) string {
	const maxInFooter = 48
	if letters := []rune(name); len(letters) > maxInFooter {
		return string(letters[:maxInFooter-1]) + "…"
	}
	return name
}

func (r report) blanks(firstKey, secondKey string) doc.Block {
	return doc.Block{Blanks: []string{r.Say(firstKey), r.Say(secondKey)}}
}

// reportActions are only on the web page.
func (r report) reportActions() doc.Line {
	links, whole := r.input.links, r.input.links.With(annexesParameter, "all")
	if r.input.hasWholeLists {
		links = whole
	}

	actions := doc.Line{
		r.Link("page/as-docx", links.File("report.docx", r.Locale)), r.Link("page/as-odt", links.File("report.odt", r.Locale)),
		r.Link("page/tab-data-method", r.input.links.Page(tabs.Data)),
	}
	if r.input.decisions != nil && !r.input.hasWholeLists {
		actions = append(actions, r.Link("page/report-whole-list", whole.Report()+"#decisions"))
	}
	return actions
}

// fileName has only the letters a to z, digits and hyphens, which every browser saves unchanged.
func (r report) fileName(names ...string) string {
	period := r.input.calendarYear()
	if period == "" && r.input.From+r.input.To != "" {
		period = plainWords(r.period())
	}

	plain := plainWords(r.Say("page/report-name") + " " + strings.Join(names, " "))
	return strings.Join(strings.Fields(plain[:min(len(plain), maxNameInFile)]+" "+period), "-")
}

func plainWords(text string) string {
	plain := strings.Map(func(c rune) rune {
		switch {
		case unicode.Is(unicode.Mn, c):
			return -1
		case 'a' <= c && c <= 'z', '0' <= c && c <= '9':
			return c
		}
		return ' '
	}, norm.NFD.String(strings.ToLower(text)))
	return strings.Join(strings.Fields(plain), " ")
}

func largestThreshold(departments ...*apiv1.WorkspaceView) (threshold uint32) {
	for _, department := range departments {
		threshold = max(threshold, cmp.Or(department.GetSmallCells(), disclosure.People))
	}
	return cmp.Or(threshold, disclosure.People)
}
