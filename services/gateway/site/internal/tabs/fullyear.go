package tabs

import (
	"slices"

	"tavolo/internal/locale/italy"
)

// timeParameters count even if they are empty, which is how the folded filters ask for the whole record.
var timeParameters = []string{"period", "from", "to", "asOf", "as_of", "knownAt", "known_at"}

// DefaultToFullYear selects the latest year that has ended and has decisions, unless the address has a time or one of
// the given parameters. If the whole record stays selected, the page's links say so.
func (s *Selection) DefaultToFullYear(unless ...string) error {
	thisYear := s.Now().In(italy.Zone).Year()
	latest := slices.IndexFunc(s.Years, func(year int) bool { return year < thisYear })
	if latest >= 0 && !slices.ContainsFunc(slices.Concat(timeParameters, unless), s.URL.Query().Has) {
		s.Links = s.Links.InYear(s.Years[latest])
		return s.parseFilter()
	}

	if s.Filter.Period.From == nil && s.Filter.Period.To == nil {
		s.Links = s.Links.With("period", WholeRecord)
	}
	return nil
}
