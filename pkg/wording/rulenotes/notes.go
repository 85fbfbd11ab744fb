// Package rulenotes finds and words the terms of a vote that its method does not tell: who votes, a veto, weights, and
// what an abstention does (docs/rules/decision-rules.md). Every reader gets the same sentences, so they read no
// person's side, and give no number of people and no weight.
package rulenotes

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Of returns the notes on a vote. Before the opening, rule can be the group's standing one. meeting may be nil.
func Of(rule *eventv1.Rule, vote *decision.State, meeting *session.State) (notes []feedv1.RuleNote) {
	if rule == nil || decision.WithoutVote(rule) {
		return nil
	}

	electors := vote.Electors
	if vote.Phase == decision.Posed {
		electors = vote.Planned
	}
	hasVeto := len(rule.Veto) > 0 || slices.ContainsFunc(electors, func(e *eventv1.Elector) bool {
		return e.Standing == eventv1.Standing_STANDING_VETO && !e.Recused
	})

	// If the rule names the sides that vote, this note would tell whether anyone of another side had come.
	if !decision.OnlySomeSidesVote(vote.Charter) && leavesSomeoneOut(vote, electors, meeting) {
		notes = append(notes, feedv1.RuleNote_RULE_NOTE_SOME_DO_NOT_VOTE)
	}
	countsSides := decision.CountsSides(rule) || decision.OnlySomeSidesVote(vote.Charter)
	if countsSides && (vote.ByShownSides || vote.Phase == decision.Posed) {
		notes = append(notes, feedv1.RuleNote_RULE_NOTE_ONLY_SHOWN_SIDES)
	}
	if hasVeto || len(rule.RequiresFor) > 0 {
		notes = append(notes, feedv1.RuleNote_RULE_NOTE_VETO)
	}
	if weightsDiffer(vote, electors) {
		notes = append(notes, feedv1.RuleNote_RULE_NOTE_WEIGHTS_DIFFER)
	}

	switch inSome, inAll := thresholdsCountAbstentions(rule); {
	case inAll && !hasVeto: // an abstention is no veto
		notes = append(notes, feedv1.RuleNote_RULE_NOTE_ABSTENTION_IS_NO)
	case inSome, rule.MinMembersFor > 0, len(rule.RequiresFor) > 0:
		notes = append(notes, feedv1.RuleNote_RULE_NOTE_ABSTENTION_MAY_BE_NO)
	}

	return notes
}

func lacksVote(e *eventv1.Elector) bool { return !decision.CanVote(e.Standing) || e.Recused }

func leavesSomeoneOut(vote *decision.State, electors []*eventv1.Elector, meeting *session.State) bool {
	if slices.ContainsFunc(electors, lacksVote) {
		return true
	}

	switch vote.Charter.GetElectorate().GetRule() {
	case eventv1.ElectorateRule_ELECTORATE_RULE_HERE, eventv1.ElectorateRule_ELECTORATE_RULE_GROUP:
		// The opening drops the lines that keep someone out.
		return slices.ContainsFunc(vote.Planned, func(e *eventv1.Elector) bool {
			return lacksVote(e) && vote.ElectorOf(e.Participant) == nil
		})
	}

	areVotersKnown := len(electors) > 0 && len(vote.Unnamed()) == 0
	return areVotersKnown && meeting != nil && omitsAttendee(electors, meeting.Seats)
}

func omitsAttendee(electors []*eventv1.Elector, seats []session.Seat) bool {
	isListed := make(map[string]bool, len(electors))
	for _, elector := range electors {
		isListed[elector.Participant] = true
	}
	for _, seat := range seats {
		if seat.MergedInto != "" && isListed[seat.Participant] {
			isListed[seat.MergedInto] = true
		}
	}

	return slices.ContainsFunc(seats, func(seat session.Seat) bool { return seat.Attended() && !isListed[seat.Participant] })
}

func weightsDiffer(vote *decision.State, electors []*eventv1.Elector) bool {
	weights := map[uint64]bool{}
	if len(vote.Unnamed()) > 0 {
		weights[1] = true
	}
	for _, elector := range electors {
		if !lacksVote(elector) {
			weights[max(elector.Weight, 1)] = true
		}
	}

	return len(weights) > 1
}

// thresholdsCountAbstentions reports in which of a rule's thresholds an abstention does what a vote against does.
func thresholdsCountAbstentions(rule *eventv1.Rule) (inSome, inAll bool) {
	var counts []bool
	add := func(threshold *eventv1.Threshold, base eventv1.Base) {
		counts = append(counts, threshold.GetVotes() > 0 || base == eventv1.Base_BASE_PRESENT || base == eventv1.Base_BASE_MEMBERS)
	}

	switch rule.Method {
	case eventv1.Method_METHOD_MAJORITY:
		add(rule.Threshold, rule.Base)
	case eventv1.Method_METHOD_UNANIMITY:
		add(nil, rule.Base)
	case eventv1.Method_METHOD_CONSTITUENCIES:
		for _, side := range rule.Constituencies {
			add(side.Threshold, side.Base)
		}
		if rule.Threshold != nil {
			add(rule.Threshold, rule.Base)
		}
	}

	inSome = slices.Contains(counts, true)
	return inSome, inSome && !slices.Contains(counts, false)
}
