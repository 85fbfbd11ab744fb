package decisions

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/url"
	"slices"
	"strconv"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// A decision among several options: the slip, a selection as text, and the result. Only readers of the record see
// the figures of each option; a public page shows only what was chosen.

// noneOfThese is the id of the option "none of these", which every decision has.
const noneOfThese = "none"

// SlipOption is an option on a slip.
type SlipOption struct {
	ID, Text string
	// Marks are the numbers that the option can get, with "–" for none.
	// If empty, the option is only selected or not.
	Marks []Mark
	// Chosen reports that the recorded ballot selects the option.
	Chosen bool
}

// Mark is a number that an option can get.
type Mark struct {
	Value, Text string
	Chosen      bool
}

func optionTitle(l doc.Locale, o *apiv1.OptionView) string {
	if o.Id == noneOfThese {
		return l.Say("page/none-of-these")
	}
	return cmp.Or(o.Title, o.Id)
}

// selectionText describes a selection as text, in the order of the slip or, for a ranking, by rank.
func selectionText(l doc.Locale, d *apiv1.DecisionView, x *eventv1.Selection) string {
	method := d.Charter.GetRule().GetMethod()

	title := func(id string) string {
		for _, o := range d.Options {
			if o.Id == id {
				return optionTitle(l, o)
			}
		}
		return id
	}

	marks := slices.Clone(x.GetMarks())
	if method == eventv1.Method_METHOD_RANKED {
		slices.SortStableFunc(marks, func(a, b *eventv1.Mark) int { return cmp.Compare(a.Number, b.Number) })
	}

	var says []string
	for _, m := range marks {
		switch method {
		case eventv1.Method_METHOD_RANKED:
			says = append(says, l.Say("page/placed", "n", doc.Itoa(m.Number), "what", title(m.Option)))
		case eventv1.Method_METHOD_DOTS:
			says = append(says, l.Say("page/dotted", "n", doc.Itoa(m.Number), "what", title(m.Option)))
		default:
			says = append(says, title(m.Option))
		}
	}

	return strings.Join(says, ", ")
}

// slipOptions returns the options of a slip.
func slipOptions(l doc.Locale, d *apiv1.DecisionView, own *eventv1.Selection) (all []SlipOption) {
	rule := d.Charter.GetRule()
	for _, o := range d.Options {
		line := SlipOption{ID: o.Id, Text: optionTitle(l, o)}
		number := uint32(0)
		for _, m := range own.GetMarks() {
			if m.Option == o.Id {
				line.Chosen, number = true, m.Number
			}
		}

		most := uint32(0)
		switch {
		case rule.GetMethod() == eventv1.Method_METHOD_RANKED:
			most = uint32(len(d.Options))
		case rule.GetMethod() == eventv1.Method_METHOD_DOTS && o.Id == noneOfThese:
			continue // giving no dots would mean the same, and an empty slip counts as a mistake
		case rule.GetMethod() == eventv1.Method_METHOD_DOTS:
			most = rule.Most
		}

		for i := uint32(0); most > 0 && i <= most; i++ {
			mark := Mark{Value: doc.Itoa(i), Text: doc.Itoa(i), Chosen: i == number}
			if i == 0 {
				mark.Text = "–"
			}
			line.Marks = append(line.Marks, mark)
		}

		all = append(all, line)
	}

	return all
}

// shuffle sorts the options of a slip in a stable pseudorandom order, so that no option benefits from being
// first. "None of these" stays last.
func shuffle(all []SlipOption, slip string) []SlipOption {
	place := func(o SlipOption) string {
		if o.ID == noneOfThese {
			return "last" // sorts after all hexadecimal digits
		}
		sum := sha256.Sum256([]byte(slip + "\n" + o.ID))
		return hex.EncodeToString(sum[:])
	}

	slices.SortFunc(all, func(a, b SlipOption) int { return cmp.Compare(place(a), place(b)) })
	return all
}

// parseSelection parses the selection in a form, and encodes it as a word for
// CommandID. It returns nil if no option was selected.
func parseSelection(d *apiv1.DecisionView, form url.Values) (x *eventv1.Selection, word string) {
	for _, o := range d.Options {
		number, _ := strconv.ParseUint(form.Get("mark-"+o.Id), 10, 16)
		if slices.Contains(form["option"], o.Id) {
			number = 1
		}
		if number == 0 {
			continue
		}
		if x == nil {
			x = &eventv1.Selection{}
		}

		x.Marks = append(x.Marks, &eventv1.Mark{Option: o.Id, Number: uint32(number)})
		word += o.Id + "=" + strconv.FormatUint(number, 10) + " "
	}

	return x, word
}

// Result describes the outcome: the chosen options, with their votes if
// these are disclosed, or the outcome of the proposal.
func (c Builder) Result() (l doc.Line) {
	won := slices.DeleteFunc(sortByPlace(c.Decision.Options), func(o *apiv1.OptionView) bool { return o.Place == 0 })
	for i, o := range won {
		switch {
		case i > 0 && i == len(won)-1:
			l = l.Add(" " + c.Say("page/and") + " ")
		case i > 0:
			l = l.Add(", ")
		}

		l = append(l, doc.Piece{Text: optionTitle(c.Locale, o), Strong: true, Verbatim: true})
		if c.Anonymous || c.withholdingReason() != "" {
			continue
		}

		switch c.Decision.Charter.GetRule().GetMethod() {
		case eventv1.Method_METHOD_RANKED: // pairwise comparisons yield no single number
		case eventv1.Method_METHOD_DOTS:
			l = l.Add(" (" + c.Say("page/with-dots", "n", doc.Itoa(o.Votes)) + ")")
		default:
			l = l.Add(" (" + c.Say("page/with-votes", "n", doc.Itoa(o.Votes)) + ")")
		}
	}

	switch {
	case len(won) > 0:
		return l
	case len(c.Decision.Options) > 0 && c.Decision.Outcome == eventv1.Outcome_OUTCOME_REJECTED:
		return doc.Strong(c.Say("page/chosen-nothing"))
	}

	return doc.Strong(c.Label(c.Decision.Outcome))
}

// TiedOptions names the tied options that leave the vote undecided; nil if there are none.
func (c Builder) TiedOptions() doc.Line {
	var tied []string
	for _, o := range c.Decision.Options {
		if o.Tied {
			tied = append(tied, optionTitle(c.Locale, o))
		}
	}

	if len(tied) == 0 {
		return nil
	}

	return append(doc.Plain(c.Say("page/level")+" "), doc.OwnWords(c.List(tied))...)
}

// withholdingReason returns why the figures of a vote are withheld: the vote was secret, or the reader is an evaluator.
// It returns "" if they are disclosed.
func (c Builder) withholdingReason() string {
	if c.Decision.CountsWithheld {
		return c.Say("page/counts-withheld")
	}
	if telling := c.Decision.GetBox().GetTelling(); telling != eventv1.Telling_TELLING_TOTALS {
		return c.Label(telling)
	}
	return ""
}

// optionResults explains the result among options: ties, the lot, and the votes of each option.
func (c Builder) optionResults() (all []doc.Block) {
	if l := c.TiedOptions(); l != nil {
		all = append(all, doc.Paragraph(l))
	}

	all = append(all, c.lot()...)
	if c.Anonymous || c.withholdingReason() != "" {
		return all
	}

	rule := c.Decision.Charter.GetRule()
	inRounds := rule.GetPlaces() > 1 || rule.GetCounting() == eventv1.Counting_COUNTING_IRV ||
		rule.GetCounting() == eventv1.Counting_COUNTING_STV
	how := "page/option-votes"
	switch {
	case rule.GetMethod() == eventv1.Method_METHOD_DOTS:
		how = "page/option-dots"
	case rule.GetMethod() == eventv1.Method_METHOD_RANKED && inRounds:
		how = "page/option-rounds"
	case rule.GetMethod() == eventv1.Method_METHOD_RANKED:
		how = "page/option-order"
	}

	voted := slices.ContainsFunc(c.Decision.Options, func(o *apiv1.OptionView) bool { return o.Votes > 0 })
	advised := slices.ContainsFunc(c.Decision.Options, func(o *apiv1.OptionView) bool { return o.Advised > 0 })
	t := c.Table("page/options-caption", "page/option")
	if voted || !advised { // no votes are possible if the group gave only advice
		t.Columns = append(t.Columns, c.Say(how))
	}
	if advised {
		t.Columns = append(t.Columns, c.Say("page/option-advised"))
	}

	for _, o := range c.Decision.Options {
		title := doc.OwnWords(optionTitle(c.Locale, o))
		if o.Place > 0 {
			title = title.Add(" – " + c.Say("page/option-won"))
		}

		row := []doc.Line{title}
		if voted || !advised {
			row = append(row, doc.Plain(doc.Itoa(o.Votes)))
		}
		if advised {
			row = append(row, doc.Plain(doc.Itoa(o.Advised)))
		}

		t.Rows = append(t.Rows, row)
	}

	return append(all, doc.Block{Table: t})
}

// lot explains a lot that was drawn, so that readers can draw again.
func (c Builder) lot() (all []doc.Block) {
	lot := c.Decision.Lot
	if len(lot.GetAmong()) == 0 {
		return nil
	}

	seed := "page/lot-seed"
	if len(c.Decision.Options) == 0 {
		all = append(all, c.Paragraph("page/lot-yes-no"))
		seed = "page/lot-seed-yes-no"
	} else {
		var level []string
		for _, o := range c.Decision.Options {
			if slices.Contains(lot.Among, o.Id) {
				level = append(level, optionTitle(c.Locale, o))
			}
		}
		all = append(all, doc.Paragraph(append(doc.Plain(c.Say("page/lot-among")+" "), doc.OwnWords(c.List(level))...)))
	}

	if lot.Seed != "" {
		all = append(all, c.Paragraph(seed, "seed", lot.Seed, "hash", lot.Hash))
	}

	return all
}

func sortByPlace(all []*apiv1.OptionView) []*apiv1.OptionView {
	return slices.SortedStableFunc(slices.Values(all), func(a, b *apiv1.OptionView) int {
		return cmp.Compare(a.Place, b.Place)
	})
}

// options lists the options of the decision.
func (c Builder) options() []doc.Line {
	var lines []doc.Line
	for _, o := range c.Decision.Options {
		if o.Id != noneOfThese {
			lines = append(lines, doc.OwnWords(optionTitle(c.Locale, o)))
		}
	}
	return lines
}

// optionConditions describes the conditions of a rule for several options.
func (c Builder) optionConditions(rule *eventv1.Rule) (lines []doc.Line) {
	if len(rule.Requires) > 0 {
		lines = append(lines, c.Plain("page/requires-side", "who", c.Constituencies(rule.Requires)))
	}

	if f := rule.MinSupport; f != nil {
		lines = append(lines, c.Plain("page/min-support", "share", doc.Itoa(f.Numerator)+"/"+doc.Itoa(f.Denominator)))
	}
	if rule.Dots > 0 {
		lines = append(lines, c.Plain("page/dots", "n", doc.Itoa(rule.Dots), "most", doc.Itoa(rule.Most)))
	}
	if rule.Places > 1 {
		lines = append(lines, c.Plain("page/places", "n", doc.Itoa(rule.Places)))
	}
	if hash := c.Decision.GetLot().GetHash(); hash != "" {
		lines = append(lines, c.Plain("page/lot-hash", "hash", hash))
	}

	if says := c.Label(rule.Counting); says != "" {
		lines = append(lines, doc.Plain(says+"."))
	}

	return lines
}
