package firstpagetext

import (
	"slices"
	"strings"

	"tavolo/internal/daywords"
	"tavolo/internal/italy"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// DepartmentRow is one department among those of a territory. A text that would say nothing is empty.
type DepartmentRow struct {
	Name string
	// Signed gives the day of the department's file.
	Signed string
	// Gap stands in place of all that follows, if the file gives no first page.
	Gap  string
	Rows []Row
	// Answers says how many requests were answered, and Waits how many were not yet.
	Answers Text
	Waits   string
	// Evidence says who vouches for the roles. It emphasizes what gives reason to doubt them.
	Evidence []Text
	// Plan is the latest public decision on plans.
	Plan *Quote
}

var gapKeys = map[Gap]string{
	WithoutMatters: "page/region-without-matters", SignedEarlier: "page/region-signed-earlier",
	NotInFile: "page/region-not-in-file",
}

// Department words a department's row in a territory.
func (w Writer) Department(d Department) DepartmentRow {
	row := DepartmentRow{Name: typed.Line(d.Name), Rows: w.Rows(d.Page)}
	if !d.SignedAt.IsZero() {
		row.Signed = w.say("page/region-signed", "day", daywords.Deadline(w.Language, italy.Day(d.SignedAt)))
	}
	if d.Page == nil {
		row.Gap = w.say(gapKeys[d.Gap])
		return row
	}

	row.Answers, row.Waits, row.Evidence = w.answerCounts(d.Page.Requests), w.AsOf(d).waits(d.Page), w.evidence(d.Page)
	if len(d.PublicPlans) > 0 {
		row.Plan = new(w.Quote(d.PublicPlans[0]))
	}
	return row
}

// AsOf ends a wait when the department's file was signed, because the answer may have come since.
func (w Writer) AsOf(d Department) Writer {
	if !d.SignedAt.IsZero() && d.SignedAt.Before(w.Now) {
		w.Now = d.SignedAt
	}
	return w
}

func (w Writer) answerCounts(counts *apiv1.RequestCounts) Text {
	if counts.GetSent() == 0 {
		return nil
	}

	answered, result := Answered(counts), w.count("page/region-done", counts.Done)
	if answered > 0 && counts.No == answered {
		result = w.say("page/region-refused", "n", answered)
	}
	return emphasized(join(", ", w.say("page/region-answered", "n", answered, "all", counts.Sent), result))
}

func (w Writer) waits(page *apiv1.FirstPage) string {
	if len(page.LongestWaits) == 0 {
		return ""
	}

	longest := w.Waited(page.LongestWaits[0].At)
	waiting := page.Requests.GetWaiting()
	switch {
	case waiting > 0 && page.LongestWaits[0].At.AsTime().Before(w.From):
		return w.say("page/region-waiting-earlier", "n", waiting, "wait", longest)
	case waiting > 1:
		return w.say("page/region-waiting", "n", waiting, "wait", longest)
	}
	return w.say("page/region-one-waits", "wait", longest)
}

// vouching adds up the parts of a department's rows.
type vouching struct{ confirmed, unconfirmed, questioned uint32 }

func vouchingOf(page *apiv1.FirstPage) (sum vouching) {
	for _, row := range page.GetRows() {
		for _, part := range row.Parts {
			sum.confirmed, sum.unconfirmed = sum.confirmed+part.GetConfirmed(), sum.unconfirmed+unconfirmedIn(part)
			if part.Kind == "questioned" {
				sum.questioned += part.Decisions
			}
		}
	}
	return sum
}

func (w Writer) evidence(page *apiv1.FirstPage) (lines []Text) {
	add := func(text string, strong bool) { lines = append(lines, Text{{Text: text, Strong: strong}}) }

	sum := vouchingOf(page)
	if sum.confirmed > 0 {
		add(w.say("page/region-confirmed", "n", sum.confirmed, "all", sum.confirmed+sum.unconfirmed), false)
	} else if sum.unconfirmed > 0 {
		add(strings.TrimSuffix(w.say("page/first-only-note-taker"), "."), true)
	}
	if due := w.answersDueInShort(page); due != "" {
		add(due, false)
	}
	if sum.questioned > 0 {
		add(emphasized(w.say("page/first-count-questioned", "n", sum.questioned)).String(), true)
	}

	// A later visit does not clear the "no" of an earlier one.
	adverse := slices.IndexFunc(page.Visits, Contradicts)
	if len(page.Visits) > 0 && adverse != 0 {
		add(w.say("page/region-visit", "day", w.visitDay(page.Visits[0])), false)
	}
	if adverse >= 0 {
		add(w.say("page/region-visit-contradicts", "day", w.visitDay(page.Visits[adverse])), true)
	}
	return lines
}

func (w Writer) visitDay(visit *apiv1.VisitView) string {
	return daywords.Deadline(w.Language, visit.Day)
}
