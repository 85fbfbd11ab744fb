package overviewtext

import (
	"strconv"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Figure is a number, or the reason why the reader gets none. The zero value is one that a signed file lacks.
type Figure struct {
	n     uint32
	state figureState
}

type figureState int

const (
	notInFile figureState = iota
	withheld
	exact
	minimum
)

func exactly(n uint32) Figure { return Figure{n, exact} }

func atLeastIf(isMinimum bool, n uint32) Figure {
	if isMinimum {
		return Figure{n, minimum}
	}
	return exactly(n)
}

// IsNumber reports whether the figure says anything. A minimum of zero does not.
func (f Figure) IsNumber() bool { return f.state == exact || f.state == minimum && f.n > 0 }

// IsZero reports whether the figure is known to be zero.
func (f Figure) IsZero() bool { return f == exactly(0) }

// Counts are the numbers of the lines of facts, for a table.
type Counts struct {
	// Users is a part of People, who came to at least one meeting with decisions.
	Users, People Figure
	// Proposed is the service users' part of Items, and Adopted a part of Proposed.
	Proposed, Items, Adopted Figure
	// Accepted includes InPart.
	Sent, Answered, Accepted, InPart, Done Figure
	Decisions, WrittenLater, Confirmed     Figure
	// Contradictions counts the visits that contradict the record.
	Contradictions Figure
}

// Counts returns the department's numbers.
func (d Department) Counts() Counts {
	page, basis := d.Page(), d.Headline.GetBasis()
	if page == nil {
		return Counts{}
	}

	requests, hidden := page.Requests, Figure{state: withheld}
	counts := Counts{
		Users: hidden, People: hidden, Proposed: hidden, Items: hidden, Adopted: hidden, Confirmed: hidden,
		Sent: exactly(requests.GetSent()), Answered: exactly(Answered(requests)), Accepted: exactly(accepted(requests)),
		InPart: exactly(requests.GetInPart()), Done: exactly(requests.GetDone()),
		Decisions: exactly(basis.GetDecisions()), WrittenLater: exactly(basis.GetWrittenLater()),
	}
	counts.Contradictions = exactly(0)
	for _, visit := range page.Visits {
		if Contradicts(visit) {
			counts.Contradictions.n++
		}
	}
	if basis != nil && basis.Users != nil {
		counts.Users = atLeastIf(basis.UsersIncomplete, *basis.Users)
	}
	if basis != nil && basis.People != nil {
		counts.People = exactly(*basis.People)
	}
	if items := page.Proposals; items != nil {
		counts.Proposed, counts.Adopted = atLeastIf(items.Unattributed > 0, items.Raised), exactly(items.Passed)
		counts.Items = exactly(items.AllItems)
	}
	if sum := vouchingOf(page); !sum.isWithheld {
		counts.Confirmed = atLeastIf(page.AnswersWithheld && sum.confirmed > 0, sum.confirmed)
	}

	// The rows' progress came into the signed file together with the two totals.
	if !d.SignedAt.IsZero() && len(page.Rows) > 0 && page.Rows[0].Progress == nil {
		counts.People, counts.Items = Figure{}, Figure{}
	}
	return counts
}

// WithRole returns the number of decisions on a matter that are of one kind.
func (d Department) WithRole(matter eventv1.Matter, kind string) Figure {
	if d.Page() == nil {
		return Figure{}
	}

	for _, part := range PartsOn(matter, d.Page()) {
		if part.Kind == kind {
			return exactly(part.Decisions)
		}
	}
	return exactly(0)
}

// PartsOn returns the decisions on a matter, by kind.
func PartsOn(matter eventv1.Matter, page *apiv1.FirstPage) []*apiv1.RowPart {
	for _, row := range page.GetRows() {
		if row.Matter == matter {
			return row.Parts
		}
	}
	return nil
}

// Parts returns the decisions of some first pages on all matters, by kind and row.
func Parts(pages ...*apiv1.FirstPage) (parts []*apiv1.RowPart) {
	for _, page := range pages {
		for _, row := range page.GetRows() {
			parts = append(parts, row.Parts...)
		}
	}
	return parts
}

// KnownProposals returns the service users' part of the items with a known proposer.
// Where Counts has no number for all items, or no item has a known proposer, it returns what Counts has.
func (d Department) KnownProposals() (proposed, known Figure) {
	counts, items := d.Counts(), d.Page().GetProposals()
	if !counts.Items.IsNumber() || items.Unattributed >= items.AllItems {
		return counts.Proposed, counts.Items
	}
	return exactly(items.Raised), exactly(items.AllItems - items.Unattributed)
}

// Figure returns a text such as "7", "at least 7" or "withheld".
func (w Writer) Figure(f Figure) string {
	switch {
	case f.state == notInFile:
		return w.say("page/region-figure-not-in-file")
	case f.state == withheld:
		return w.say("page/region-figure-withheld")
	case !f.IsNumber():
		return w.say("page/not-known")
	case f.state == minimum:
		return w.say("page/overview-at-least", "n", f.n)
	}
	return strconv.Itoa(int(f.n))
}

// FigureOf returns a text such as "7 of 14", or as much of it as the reader gets.
func (w Writer) FigureOf(part, all Figure) string {
	switch {
	case !part.IsNumber():
		return w.Figure(part)
	case !all.IsNumber():
		return w.say("page/region-without-total", "count", w.Figure(part), "why", w.Figure(all))
	}
	return w.say("page/count-of", "count", w.Figure(part), "all", w.Figure(all))
}
