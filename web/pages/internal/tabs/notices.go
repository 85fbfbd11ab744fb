package tabs

import (
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
)

// Changes is the page below a department's tab Data that lists what has changed since the record was known.
const Changes = "/changes"

// notices names each choice of the folded filters, with the link that undoes it.
func (s *Selection) notices(kept Links) (notices []doc.Line) {
	loc, period := s.Locale(), s.Filter.Period
	add := func(text, linkKey string, undone ...string) {
		notices = append(notices, doc.Plain(text).Add(" ", loc.Link(linkKey, kept.Without(undone...).At(s.URL.Path))))
	}

	if period.From != nil && period.To != nil && !period.From.AsTime().Before(period.To.AsTime()) {
		whole := kept.Without("from", "to").With("period", WholeRecord).At(s.URL.Path)
		notices = append(notices, loc.Plain("page/filters-turned").Add(" ", loc.Link("page/report-ever", whole)))
	}

	var names, choices []string
	for _, field := range s.labelFields() {
		if field.Value != "" {
			names, choices = append(names, field.Name), append(choices, field.chosen())
		}
	}
	if kept.Query.Has("ws") {
		names = append(names, "ws")
		choices = append(choices, s.Say("page/region-n-departments", "n", len(s.Territory.Departments)))
	}
	if len(names) > 0 {
		add(s.Say("page/first-only", "what", strings.Join(choices, ", ")), "page/first-unfiltered", names...)
	}

	if period.Who == evidence.Broad {
		add(s.Say("page/filter-broad"), "page/filter-strict", "who")
	}

	var times []string
	if asOf := kept.Query.Get("asOf"); asOf != "" && asOf != kept.Query.Get("knownAt") {
		times = append(times, s.Say("page/filter-stood", "when", loc.FormatDay(asOf)))
	}
	if period.KnownAt != nil {
		times = append(times, s.Say("page/first-known", "when", loc.Moment(period.KnownAt)), s.Say("page/todays-rules"))
	}
	if len(times) > 0 {
		add(strings.Join(times, " "), "page/known-now", "asOf", "knownAt")
	}
	if last := len(notices) - 1; period.KnownAt != nil && s.Territory == nil && s.ReadsDepartment() {
		notices[last] = notices[last].Add(" · ", loc.Link("page/known-since", s.Links.Page(Changes)))
	}
	return notices
}
