package evidence

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
)

// Record is a snapshot of one workspace's aggregates at the time AsOf. A participant's signals are computed from it.
// Each list is sorted by id.
type Record struct {
	AsOf        time.Time
	Initiatives []*aggregate.Aggregate
	Sessions    []*aggregate.Aggregate
	Items       []*aggregate.Aggregate
	Decisions   []*aggregate.Aggregate
}

// NewRecord groups the aggregates of a workspace by kind and sorts them by id. It keeps only the decisions that count.
// The aggregates must contain only events up to asOf, and are not modified.
func NewRecord(asOf time.Time, aggregates []*aggregate.Aggregate) *Record {
	r := &Record{AsOf: asOf}
	byID := func(a, b *aggregate.Aggregate) int { return cmp.Compare(a.ID, b.ID) }
	for _, a := range slices.SortedFunc(slices.Values(aggregates), byID) {
		switch a.Kind {
		case aggregate.Initiative:
			r.Initiatives = append(r.Initiatives, a)
		case aggregate.Session:
			r.Sessions = append(r.Sessions, a)
		case aggregate.Item:
			r.Items = append(r.Items, a)
		case aggregate.Decision:
			if a = a.InFigures(); decision.Counts(a.Decision) {
				r.Decisions = append(r.Decisions, a)
			}
		}
	}

	return r
}

// The kinds of service users that a questionnaire can reach, as returned by AskedUsers.
const (
	AskedBroad  = 1 // it reached service users only in the broad sense: relatives, peer workers or employed users
	AskedStrict = 2 // it reached at least one service user in the strict sense: not employed by the department
)

// AskedUsers returns which audience a questionnaire reached before the vote on d opened. It is AskedStrict for service
// users in the narrow sense, AskedBroad for only the wide sense (such as family members), and 0 for neither.
func AskedUsers(d *decision.State) (audience int) {
	for _, source := range d.Sources {
		isImportedFocusGroup := source.FromMinutes && source.Session != ""
		if isImportedFocusGroup { // any focus group is taken to have reached service users, like one held in Tavolo
			return AskedStrict
		}

		for _, asked := range decision.AskedIn(source) {
			side := decision.Capacity{Constituency: asked.Constituency, EmployedByDepartment: asked.People <= asked.Employed}
			switch {
			case source.Questionnaire == "" || asked.People == 0:
			case IsServiceUser(Strict, side):
				audience = AskedStrict
			case IsServiceUser(Broad, side):
				audience = max(audience, AskedBroad)
			}
		}
	}

	return audience
}

// inPeriod reports whether instant is in the period [from, to). A zero from or to leaves that side unbounded. A zero
// instant is in no period.
func inPeriod(instant, from, to time.Time) bool {
	isTooEarly := !from.IsZero() && instant.Before(from)
	isTooLate := !to.IsZero() && !instant.Before(to)
	return !instant.IsZero() && !isTooEarly && !isTooLate
}

// IsServiceUser reports whether a person or organisation counts as a service user. The definition is narrow (Strict) or
// wide (Broad). c holds their constituency (stakeholder group) and whether the department employs them.
func IsServiceUser(whoCountsAsUser string, c decision.Capacity) bool {
	return decision.UserView(whoCountsAsUser).Includes(c)
}
