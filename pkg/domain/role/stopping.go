package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Weak is a flag in Judgement.Flags. It means that the party's vote would change the result in fewer than 5 of 100
// cases if everyone else voted at random.
const Weak = "weak"

// CanStop is the translation key for the remark that a party can block the proposal alone. Observations returns it, but
// it never occurs in Judgement.Flags.
const CanStop = "can_stop"

// Observations returns the translation keys of the remarks to show for a judgement. Normally these are its flags. If
// the party can block the proposal alone, Observations adds CanStop and removes Weak, because a veto is not weak even
// if it seldom changes the result.
func Observations(flags []string, canBlock bool) []string {
	if !canBlock {
		return flags
	}
	flags = slices.DeleteFunc(slices.Clone(flags), func(flag string) bool { return flag == Weak })
	return append(flags, CanStop)
}

// canBlockAlone reports whether a single objection or veto from one of the party's voters is enough to stop a yes/no
// proposal.
func (f *partyFacts) canBlockAlone() bool {
	rule := f.decision.Charter.GetRule()
	anyoneCanBlock := decision.ByObjection(rule) || rule.GetMethod() == eventv1.Method_METHOD_UNANIMITY
	return anyoneCanBlock || slices.ContainsFunc(f.voters, f.hasVeto)
}
