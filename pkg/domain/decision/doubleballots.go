package decision

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file lets a closed outcome follow merges and splits (docs/rules/ownership.md, section 8). A facilitator merges
// alone, so a merge never changes a result. The outcome then says that a person has two ballots, until the other voters
// agree to her claim (claim.go).

// FollowMerges returns the events that bring a closed outcome up to date with the group's merges.
func (s *State) FollowMerges(room Room) (events []*eventv1.Event) {
	hasMerges := len(room.Merged)+len(s.Merged)+len(s.doubleBallots) > 0
	listsHiddenSides := s.VotersFollowFromSides() && !s.ByShownSides && !WithoutVote(s.Charter.GetRule())
	if s.Phase != Closed || !s.heldInTavolo || !hasMerges || listsHiddenSides {
		return nil
	}

	current, at := s, timestamppb.New(s.ClosedAt)
	follow := func(merged map[string]string) bool {
		then := s.asCounted(room)
		then.Merged = merged
		more := current.mergeEvents(then, at)
		next := current.withEvents(more, room)
		if len(more) > 0 && !s.staysTheSameAs(next) {
			return false
		}
		current, events = next, append(events, more...)
		return true
	}

	// The splits come first, and then each merge alone, so that one which would change the result stops no other.
	followed := map[string]string{}
	for _, m := range s.Merged {
		if first := room.Merged[m.Participant]; first != "" {
			followed[m.Participant] = first
		}
	}
	if !follow(followed) { // a later merge may have kept the result only because of the one that is split
		clear(followed)
		for _, m := range s.Merged {
			if !m.followsClose {
				followed[m.Participant] = m.Into
			}
		}
		follow(followed)
	}
	for _, duplicate := range slices.Sorted(maps.Keys(room.Merged)) {
		if followed[duplicate] == "" {
			if followed[duplicate] = room.Merged[duplicate]; !follow(followed) {
				delete(followed, duplicate)
			}
		}
	}

	left := &eventv1.DoubleBallotsNoted{Ballots: current.findDoubleBallots(room)}
	if !proto.Equal(left, &eventv1.DoubleBallotsNoted{Ballots: s.doubleBallots}) {
		events = append(events, eventv1.NewEvent(at, left))
	}
	return events
}

// staysTheSameAs reports whether the outcome can become next without anyone's agreement. An agreement whose quorum counted
// hidden sides never can, because the answer would tell members about those.
func (s *State) staysTheSameAs(next *State) bool {
	switch {
	case !s.followsPeople():
		return false
	case WithoutVote(s.Charter.GetRule()):
		return !s.countsAllSides() && next.isQuorateWithoutSidesOf()
	}
	return s.HasCountedBallots() && len(s.Disputes) == 0 && !s.isChangedBy(s.resultOf(next.Clone()))
}

// HasCountedBallots reports whether the outcome is a closed vote whose single ballots are known.
func (s *State) HasCountedBallots() bool { return s.Phase == Closed && len(s.Ballots) > 0 }

// recountAfterMerge also follows a split. Outsiders lose changed totals, because the difference is one person's ballot.
// electorsBefore are those without the merge.
func (s *State) recountAfterMerge(electorsBefore []*eventv1.Elector) {
	if !s.HasCountedBallots() {
		return
	}

	s.SidesChanged = s.SidesChanged || !slices.Equal(electorsBefore, s.Electors)
	result := s.resultOf(s.Clone())
	if tally := result.closedEvent(s.StatedOutcome).Tally; !proto.Equal(tally, s.Tally) {
		s.Tally, s.CorrectedTotals = tally, eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD
		s.OutcomeReason = result.Reason
	}
}

func (s *State) findDoubleBallots(room Room) (double []*eventv1.DoubleBallot) {
	hasVoted, counted := s.voters(), map[string]bool{}
	for voter := range hasVoted {
		counted[voter] = room.Merged[voter] == ""
	}
	for _, duplicate := range slices.Sorted(maps.Keys(room.Merged)) {
		first := room.Merged[duplicate]
		if hasVoted[duplicate] && counted[first] {
			double = append(double, &eventv1.DoubleBallot{Participant: duplicate, Into: first})
		}
		counted[first] = counted[first] || hasVoted[duplicate]
	}

	// Totals without names show a second ballot only if they exceed the people.
	if s.OnlyTotals() && s.Tally != nil && int(tallyWeight(s.Tally)) <= len(hasVoted)-len(double) {
		return nil
	}
	return double
}

// voters returns who has a ballot. If that is not known, it returns all who could have one.
func (s *State) voters() map[string]bool {
	voters := map[string]bool{}
	for _, voter := range slices.Concat(s.ReportedTotals().GetTookPart(), s.SecretResult().GetTookPart()) {
		voters[voter] = true
	}
	for voter := range s.Ballots {
		voters[voter] = true
	}

	if s.OnlyTotals() && s.StatedOutcome == eventv1.Outcome_OUTCOME_UNSPECIFIED {
		for _, voter := range s.Poll().Voters {
			if voter.Here {
				voters[voter.Participant] = true
			}
		}
	}
	return voters
}

// CountedTwice returns the first seats of the people who have more than one ballot in the count.
func (s *State) CountedTwice() (people []string) {
	if len(s.doubleBallots) == 0 {
		return nil
	}

	hasVoted := s.voters() // a correction may have removed one
	for _, double := range s.doubleBallots {
		if hasVoted[double.Participant] && !slices.Contains(people, double.Into) {
			people = append(people, double.Into)
		}
	}
	return people
}

// secondBallotsOf returns the later seats under which a person has further open ballots.
func (s *State) secondBallotsOf(voter string) (duplicates []string) {
	for _, double := range s.doubleBallots {
		if _, hasBallot := s.Ballots[double.Participant]; hasBallot && double.Into == voter {
			duplicates = append(duplicates, double.Participant)
		}
	}
	return duplicates
}

// countOnce merges the seats under which a voter has further ballots into her first.
func (s *State) countOnce(voter string) {
	for _, duplicate := range s.secondBallotsOf(voter) {
		s.foldMerge(&eventv1.ElectorMerged{Participant: duplicate, Into: voter, Elector: s.mergedElector(duplicate, voter, Room{})})
		s.Merged[len(s.Merged)-1].followsClose = false
	}
}

// checkStillOnePerson refuses a claim that would remove another person's ballot. A split does not reach approved minutes.
func (s *State) checkStillOnePerson(voter string, room Room) error {
	for _, duplicate := range s.secondBallotsOf(voter) {
		if room.canonicalID(duplicate) != room.canonicalID(voter) {
			return decider.Refuse("decision/seats-split")
		}
	}
	return nil
}
