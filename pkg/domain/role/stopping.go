package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Weak flags a vote that would change the result in fewer than 5 of 100 cases if everyone voted at random.
const Weak = "weak"

// CanStop is the code of the sentence for a party that can stop the proposal alone. It is no flag of a judgement.
const CanStop = "can_stop"

// Observations returns the codes of the sentences for the flags of a judgement. Consent, unanimity and a veto are
// described by what they can prevent, not by how seldom they change a result.
func Observations(flags []string, stops bool) []string {
	if !stops {
		return flags
	}
	flags = slices.DeleteFunc(slices.Clone(flags), func(f string) bool { return f == Weak })
	return append(flags, CanStop)
}

// stopsAlone reports whether one objection or one veto of the party is enough to stop the proposal.
func (f *facts) stopsAlone() bool {
	rule := f.d.Charter.GetRule()
	if len(f.b) == 0 || f.c.amongOptions() {
		return false
	}

	return decision.ByObjection(rule) || rule.GetMethod() == eventv1.Method_METHOD_UNANIMITY || slices.ContainsFunc(f.b,
		func(i int) bool {
			id := f.poll.Voters[i].Participant
			return f.c.findElector(id).GetStanding() == eventv1.Standing_STANDING_VETO || slices.Contains(rule.GetVeto(), id)
		})
}
