package draft

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	unanimous = lazy(`(?i)unanim`)
	noneFor   = lazy(`(?i)\b(?:0|zero|nessun[oa]?|none|no)\s+(?:vot[oi]\s+)?(?:favorevol|a favore|in favou?r|for\b)` +
		`|\b(?:favorevol[ei]|a favore|in favou?r|for)\s*[:=]?\s*(?:0\b|zero|nessun|none)`)
)

// removeDoubtfulOutcomes removes the outcome if votes and words contradict each other, so that a person decides.
func removeDoubtfulOutcomes(d *apiv1.ReadDocumentResponse) {
	there := uint64(peoplePresent(d))
	for _, i := range d.Items {
		for _, x := range i.Decisions {
			t := tallyOf(x)
			if t == nil {
				continue
			}
			if sum := t.For + t.Against + t.Abstain; there > 0 && sum > there {
				x.Doubts = append(x.Doubts, apiv1.Doubt_DOUBT_MORE_VOTES_THAN_PEOPLE)
			}
			// Old minutes often count only the votes that were not in favour.
			counted := t.For > 0 || noneFor().MatchString(x.Words)
			against := false
			switch x.Outcome {
			case eventv1.Outcome_OUTCOME_ADOPTED:
				against = counted && t.Against >= t.For || t.Against > 0 && unanimous().MatchString(x.Words)
			case eventv1.Outcome_OUTCOME_REJECTED:
				against = t.For > t.Against
			}
			if against {
				x.Doubts = append(x.Doubts, apiv1.Doubt_DOUBT_VOTES_AGAINST_WORDS)
			}
		}
	}
	for _, i := range d.Items {
		for _, x := range i.Decisions {
			for _, why := range x.Doubts {
				if why != apiv1.Doubt_DOUBT_MORE_VOTES_THAN_PEOPLE {
					x.Outcome = eventv1.Outcome_OUTCOME_UNSPECIFIED
				}
			}
		}
	}
}

// tallyOf returns the totals of a vote, computed from the ballots if necessary, or nil if there was none.
func tallyOf(x *apiv1.GuessedDecision) *eventv1.Tally {
	if x.Tally != nil || len(x.Ballots) == 0 {
		return x.Tally
	}
	t := &eventv1.Tally{}
	for _, b := range x.Ballots {
		switch b.Choice {
		case eventv1.Choice_CHOICE_FOR:
			t.For++
		case eventv1.Choice_CHOICE_AGAINST:
			t.Against++
		case eventv1.Choice_CHOICE_ABSTAIN:
			t.Abstain++
		}
	}
	return t
}
