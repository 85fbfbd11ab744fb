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

// stopsAlone reports whether one objection or one veto of a party with a vote is enough to stop a yes/no proposal.
func (f *facts) stopsAlone() bool {
	rule := f.decision.Charter.GetRule()
	return decision.ByObjection(rule) || rule.GetMethod() == eventv1.Method_METHOD_UNANIMITY ||
		slices.ContainsFunc(f.voters, f.hasVeto)
}
