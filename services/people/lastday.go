package people

import (
	"cmp"
	"slices"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Rules for the last day of rights in a whole workspace. Times are Unix seconds; 0 means that a right has no last day.

// maxRightAge is the longest time until the last day of a right.
const maxRightAge = 2 * 366 * 24 * time.Hour

// term is a right in a whole workspace and its end.
type term struct {
	account string
	grant   apiv1.Grant
	ends    int64
	used    string // the day of the last use, yyyy-mm-dd
}

// over reports whether the last day has passed.
func (t term) over(now int64) bool { return t.ends > 0 && t.ends <= now }

// endedTerms returns the rights of a workspace that end now. If it would have no administrator of its own, the one whose
// right ends last keeps it, and of several the one who used it last.
func endedTerms(all []term, now int64) []term {
	ended := slices.DeleteFunc(slices.Clone(all), func(t term) bool { return !t.over(now) })
	administers := func(t term) bool { return t.grant >= apiv1.Grant_GRANT_ADMINISTER }
	if slices.ContainsFunc(all, func(t term) bool { return administers(t) && !t.over(now) }) {
		return ended
	}

	last := term{}
	for _, t := range ended {
		if administers(t) && (last.account == "" ||
			cmp.Or(cmp.Compare(t.ends, last.ends), cmp.Compare(t.used, last.used)) > 0) {
			last = t
		}
	}

	return slices.DeleteFunc(ended, func(t term) bool { return t == last })
}

// endAfterInvitation returns the end of a right after its owner accepted an invitation. A higher right brings its own
// end. An evaluator keeps the later of two. Administrators renew only the rights of others, so an invitation does not
// change the end of their own.
func endAfterInvitation(held, invited term) int64 {
	switch {
	case held.grant < invited.grant:
		return invited.ends
	case held.grant > invited.grant, held.grant >= apiv1.Grant_GRANT_ADMINISTER:
		return held.ends
	case held.ends == 0 || invited.ends == 0:
		return 0
	}

	return max(held.ends, invited.ends)
}
