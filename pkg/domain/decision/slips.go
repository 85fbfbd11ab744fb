package decision

import (
	"slices"
	"strconv"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles secret votes on slips of paper (docs/rules/secret.md). The command that closes the vote brings the
// totals, so that those which would reveal a vote never reach the log.
//
//	WriteCharter (on slips) ──► OpenVoting ──► CloseVoting (slips)

func (s *State) isOnSlips() bool { return s.Charter.GetOnSlips() }

// checkSlipsRule allows a quorum of a side, which needs only the attendance.
func checkSlipsRule(c *eventv1.Charter, rule *eventv1.Rule) error {
	switch {
	case !c.GetOnSlips():
		return nil
	case c.Boxed:
		return decider.Refuse("decision/slips-or-phones")
	case AmongOptions(rule.GetMethod()):
		return decider.Refuse("decision/options-in-the-open")
	case len(rule.GetConstituencies()) > 0:
		return decider.Refuse("decision/slips-count-sides")
	}
	return nil
}

// checkSlipCount requires a count in a vote on slips, and refuses one in any other vote.
func (s *State) checkSlipCount(count *commandv1.SlipCount) error {
	switch {
	case !s.isOnSlips() && count == nil:
		return nil
	case !s.isOnSlips():
		return decider.Refuse("decision/not-on-slips")
	case len(count.GetTookPart()) == 0:
		return decider.Refuse("decision/slips-missing")
	}

	seen := map[string]bool{}
	for _, participant := range count.TookPart {
		if seen[participant] {
			return decider.Refuse("decision/elector-twice", "participant", participant)
		}
		if err := s.checkMayHaveHandedIn(participant); err != nil {
			return err
		}
		seen[participant] = true
	}

	slips := uint64(count.InFavour) + uint64(count.Against) + uint64(count.Abstain)
	if slips != uint64(len(count.TookPart)) {
		return decider.Refuse("decision/slips-differ",
			"slips", strconv.FormatUint(slips, 10), "people", strconv.Itoa(len(count.TookPart)))
	}

	return nil
}

// A slip stays in the hat when its voter, or the holder of her proxy, leaves before the count.
func (s *State) checkMayHaveHandedIn(participant string) error {
	elector := s.electorByID(participant)
	if isEligibleVoter(elector) && (s.departed[participant] || elector.Proxy != nil) {
		return nil
	}

	const inPerson = false
	return s.checkMayVote(participant, inPerson)
}

// countSlips counts paper slips as secret ballots, so the same rules decide which totals are published. count must have
// passed checkSlipCount.
func (s *State) countSlips(count *commandv1.SlipCount, at *timestamppb.Timestamp) (Result, *eventv1.BoxOpened) {
	ballots := func(choice eventv1.Choice, n uint32) []*commandv1.DrawnBallot {
		return slices.Repeat([]*commandv1.DrawnBallot{{Choice: choice}}, int(n))
	}
	hat := &commandv1.Drawn{
		Ballots: slices.Concat(
			ballots(eventv1.Choice_CHOICE_FOR, count.InFavour),
			ballots(eventv1.Choice_CHOICE_AGAINST, count.Against),
			ballots(eventv1.Choice_CHOICE_ABSTAIN, count.Abstain),
		),
		TookPart: slices.Sorted(slices.Values(count.TookPart)),
	}

	_, result, published := s.countSecretBallots(hat, at)
	published.Slips = uint32(len(hat.Ballots))

	return result, published
}
