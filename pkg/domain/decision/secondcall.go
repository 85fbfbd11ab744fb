package decision

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A second call is a new decision that repeats a vote that missed its quorum, with a lower quorum or none
// (docs/rules/decision-rules.md, "Second call"):
//
//	first call    rule with second_call ──CloseVoting──► no decision, because the quorum was missed
//	second call   PoseDecision (repeats) ──WriteCharter (call 2)──► the first charter with the lower quorum
//
// The lower quorum is written into the second decision's own charter, so the code that counts votes and computes roles
// needs no special case.

// SecondCall marks a vote as a second attempt, held because the first missed its quorum. It is a value of Rule.Call,
// the attempt number.
const SecondCall = 2

// OnSecondCall reports whether this vote is a second attempt ("second call") after a vote that missed its quorum.
func (s *State) OnSecondCall() bool { return s.Charter.GetRule().GetCall() == SecondCall }

// SecondCharter returns the terms (charter) for repeating this vote after it missed its quorum. They are the same terms
// with the lower quorum that the rule sets for such a "second call". The implementer and the due date come from
// requested, because they may have changed. It returns an error if no repeat is allowed, or if it is too early.
func (s *State) SecondCharter(requested *eventv1.Charter, now time.Time) (*eventv1.Charter, error) {
	repeatSettings := s.Charter.GetRule().GetSecondCall()
	missedQuorum := s.Phase == Closed && s.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM
	if repeatSettings == nil || !missedQuorum || s.isPostponed() {
		return nil, decider.Refuse("decision/no-second-call")
	}

	earliestRepeat := s.OpenedAt.Add(time.Duration(repeatSettings.AfterMinutes) * time.Minute)
	if now.Before(earliestRepeat) {
		minutesLeft := int((earliestRepeat.Sub(now) + time.Minute - 1) / time.Minute) // rounded up
		return nil, decider.Refuse("decision/second-call-early", "minutes", strconv.Itoa(minutesLeft))
	}

	charter := proto.CloneOf(s.Charter)
	charter.Rule.Quorum = proto.CloneOf(repeatSettings.Quorum)
	charter.Rule.Call = SecondCall
	charter.Rule.SecondCall = nil // a repeat cannot be repeated
	charter.Implementer, charter.Due = requested.GetImplementer(), requested.GetDue()

	return charter, nil
}

// SameVoters reports whether electors lists the same voters, with the same rights and weights, as this vote had when it
// opened. A repeat vote must keep the voters, so that a facilitator cannot pick them after seeing who stayed away.
func (s *State) SameVoters(electors []*eventv1.Elector) bool {
	type voter struct {
		id          string
		votingRight eventv1.Standing
		weight      uint64
	}

	sortedVoters := func(electorate []*eventv1.Elector) (voters []voter) {
		for _, e := range electorate {
			if isEligibleVoter(e) {
				voters = append(voters, voter{id: e.Participant, votingRight: e.Standing, weight: max(e.Weight, 1)})
			}
		}
		slices.SortFunc(voters, func(a, b voter) int { return cmp.Compare(a.id, b.id) })
		return voters
	}

	return slices.Equal(sortedVoters(s.AtOpening), sortedVoters(electors))
}

// SameOptions reports whether offered has the same option ids as this decision, in the same order.
func (s *State) SameOptions(offered []*commandv1.Option) bool {
	return slices.EqualFunc(s.Options, offered, func(a Option, b *commandv1.Option) bool { return a.ID == b.Id })
}

// checkSecondCall requires that the repeat of a vote has a lower quorum, and is not itself repeated.
func checkSecondCall(r *eventv1.Rule) error {
	isRepeat, allowsRepeat := r.Call != 0, r.SecondCall != nil
	if isRepeat && (r.Call != SecondCall || allowsRepeat) {
		return decider.Refuse("decision/no-third-call")
	}
	if !allowsRepeat {
		return nil
	}
	if err := checkFraction(r.SecondCall.Quorum.GetFraction()); err != nil {
		return err
	}
	if !LowerQuorum(r.SecondCall.Quorum, r.Quorum) {
		return decider.Refuse("decision/second-quorum-not-lower")
	}

	return nil
}

// LowerQuorum reports whether the quorum of a repeat vote is more lenient than the original quorum. The two must
// differ, and no part of the repeat's quorum may be stricter. A nil quorum requires no attendance.
func LowerQuorum(repeat, original *eventv1.Quorum) bool {
	if original == nil || proto.Equal(repeat, original) {
		return false
	}
	if repeat == nil {
		return true
	}
	if repeat.ByWeight != original.ByWeight || needsMoreAttendance(repeat, original) {
		return false
	}

	for code, minPresent := range repeat.Constituencies {
		if minPresent > original.Constituencies[code] {
			return false
		}
	}

	return true
}

// needsMoreAttendance reports whether quorum a is certain to have a higher head count or a higher share than quorum b.
// A count (5 people) cannot be compared with a share (1/3) before the electorate is known, so neither counts as higher.
func needsMoreAttendance(a, b *eventv1.Quorum) bool {
	if a.Count > b.Count && b.Fraction == nil {
		return true
	}
	if a.Fraction == nil {
		return false
	}
	if b.Fraction == nil {
		return b.Count == 0
	}

	scaledA := uint64(a.Fraction.Numerator) * uint64(b.Fraction.Denominator)
	scaledB := uint64(b.Fraction.Numerator) * uint64(a.Fraction.Denominator)
	return scaledA > scaledB
}
