package evidence

import (
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// During returns the facts that PeriodData and Findings need for any period between from and to, so that their cost
// does not grow with other years. Each end is zero or the start of an Italian year, because bands need whole years.
// An excerpt of several years also keeps the earlier open votes, which determine the years that a band joins.
func (facts *Reading) During(from, to time.Time) *Reading {
	hasSeveralYears := to.IsZero() || to.After(yearStart(from).AddDate(1, 0, 0))
	determinesSpans := func(d *decisionFacts) bool {
		return hasSeveralYears && d.closedAt.Before(from) && d.userInfluence.get(Broad).castNonSecretBallot
	}

	excerpt := *facts
	excerpt.decisions = filter(facts.decisions, func(d *decisionFacts) bool {
		return inPeriod(d.closedAt, from, to) || d.request.waits() || determinesSpans(d)
	})
	excerpt.items = filter(facts.items, func(i *itemFacts) bool { return inPeriod(i.proposedAt, from, to) })
	excerpt.advice = filter(facts.advice, func(a *adviceFacts) bool { return inPeriod(a.At, from, to) })

	isNeeded := map[string]bool{}
	for i := range excerpt.decisions {
		isNeeded[excerpt.decisions[i].sessionID()] = true
	}
	excerpt.sessions = filter(facts.sessions, func(s *sessionFacts) bool {
		return isNeeded[s.id] || inPeriod(s.openedAt, from, to)
	})
	return &excerpt
}

// OnMatter keeps the decisions on one matter. Items and meetings have no matter, so they all stay.
func (facts *Reading) OnMatter(matter eventv1.Matter) *Reading {
	excerpt := *facts
	excerpt.decisions = filter(facts.decisions, func(d *decisionFacts) bool { return d.matter == matter })
	return &excerpt
}

// ListedVote is a decision in a list.
type ListedVote struct {
	Vote
	// Kind is one of PartKinds. It is empty if the role counts in no figure, or if a later outcome takes its place.
	Kind RowWord
	// Result is the key of RowPart.Results under which it counts, or "".
	Result string
	// IsRequest is true for a request or an opinion to the management, and IsWaiting until that is answered.
	IsRequest, IsWaiting bool
}

// List returns the decisions that PeriodData has as Votes.
func (facts *Reading) List(whoCountsAsUser string, from, to, asOf time.Time) []ListedVote {
	list := make([]ListedVote, 0, len(facts.decisions))
	for i := range facts.decisions {
		d := &facts.decisions[i]
		if d.userInfluence.get(whoCountsAsUser).role == "" || !inPeriod(d.closedAt, from, to) {
			continue
		}

		listed := ListedVote{
			Vote:      d.asVote(whoCountsAsUser, d.openFindings(), asOf),
			IsRequest: d.request != noRequest, IsWaiting: d.request.waits(),
		}
		if listed.CountsInRoleStats() && !listed.isReplaced {
			listed.Kind, listed.Result = listed.partKind(), string(listed.countedResult())
		}
		list = append(list, listed)
	}
	return list
}

// Start returns the time of the earliest decision, meeting or agenda item, or zero if there is none.
func (facts *Reading) Start() (first time.Time) {
	keepEarliest := func(at time.Time) {
		if !at.IsZero() && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}

	for i := range facts.decisions {
		keepEarliest(facts.decisions[i].closedAt)
	}
	for i := range facts.sessions {
		keepEarliest(facts.sessions[i].openedAt)
	}
	for i := range facts.items {
		keepEarliest(facts.items[i].proposedAt)
	}
	return first
}
