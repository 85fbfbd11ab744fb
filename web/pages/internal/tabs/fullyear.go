package tabs

import (
	"slices"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
)

// timeParameters count even if they are empty, which is how the folded filters ask for the whole record.
var timeParameters = []string{"period", "from", "to", "asOf", "knownAt"}

// latestFullYear returns the latest year that has ended and has decisions, or 0.
func (s *Selection) latestFullYear() int {
	thisYear := s.Now().In(italy.Zone).Year()
	if i := slices.IndexFunc(s.Years, func(year int) bool { return year < thisYear }); i >= 0 {
		return s.Years[i]
	}
	return 0
}

// ReportOn returns the link to the report of a year or, if that is 0 or the reader chose a time, of what is selected.
func (s *Selection) ReportOn(year int) doc.Link {
	hasChosenTime := slices.ContainsFunc(timeParameters, s.URL.Query().Has) || slices.ContainsFunc(timeParameters, s.Links.Query.Has)
	if year == 0 || hasChosenTime {
		return doc.Link{Text: s.Say("page/overview-report"), Href: s.Links.Report()}
	}
	return doc.Link{Text: s.Say("page/overview-report-of", "year", year), Href: s.Links.InYear(year).Report()}
}

// DefaultToFullYear selects the latest year that has ended and has decisions, unless the address has a time. If the
// whole record stays selected, the page's links say so.
func (s *Selection) DefaultToFullYear() error {
	if year := s.latestFullYear(); year != 0 && !slices.ContainsFunc(timeParameters, s.URL.Query().Has) {
		s.Links = s.Links.InYear(year)
		return s.parseFilter()
	}

	if s.Filter.Period.From == nil && s.Filter.Period.To == nil {
		s.Links = s.Links.With("period", WholeRecord)
	}
	return nil
}
