package aggregate

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// applySecondCall validates the commands for a "second call": a vote that repeats a vote that missed its quorum. For
// WriteCharter, it returns a copy of the command with the voting terms (charter) derived from the first vote. For
// OpenVoting, it checks that the voters are the same. It returns other commands unchanged.
func applySecondCall(a *Aggregate, cmd *commandv1.Command, load Load, now time.Time) (*commandv1.Command, error) {
	writeCharter, openVoting := cmd.GetWriteCharter(), cmd.GetOpenVoting()
	writesSecondCall := writeCharter.GetCharter().GetRule().GetCall() != 0 // 0 is an ordinary vote
	opensSecondCall := openVoting != nil && a.Decision.OnSecondCall()
	if !writesSecondCall && !opensSecondCall {
		return cmd, nil
	}

	isAwaitingVote := a.Decision.Phase == decision.Posed
	if isImport(cmd) || !isAwaitingVote { // imported minutes supply their own terms
		return cmd, nil
	}

	firstVote, err := loadFirstCall(a, load)
	if err != nil {
		return nil, err
	}
	if opensSecondCall {
		return cmd, checkSameVoters(firstVote, a.Decision, openVoting.Electors)
	}

	charter, err := firstVote.SecondCharter(writeCharter.Charter, now)
	if err != nil {
		return nil, err
	}
	if !firstVote.SameOptions(writeCharter.Options) {
		return nil, decider.Refuse("decision/second-call-differs")
	}

	cmd = proto.CloneOf(cmd)
	cmd.GetWriteCharter().Charter = charter
	return cmd, nil
}

// checkSameVoters returns an error if a repeated vote (secondCall) lists other voters than the original (firstCall).
func checkSameVoters(firstCall, secondCall *decision.State, electors []*eventv1.Elector) error {
	switch secondCall.Charter.GetElectorate().GetRule() {
	case eventv1.ElectorateRule_ELECTORATE_RULE_HERE, eventv1.ElectorateRule_ELECTORATE_RULE_GROUP:
		return nil // everyone present or the whole group votes, so the facilitator does not choose the voters
	}

	if len(electors) == 0 {
		electors = secondCall.Planned // the voters who were listed before voting opened
	}
	if !firstCall.SameVoters(electors) {
		return decider.Refuse("decision/second-call-differs")
	}

	return nil
}

// loadFirstCall loads the original vote that missed its quorum, given the vote that repeats it (its "second call"). It
// returns an error if the original has already been repeated, because a facilitator could otherwise repeat it until the
// result suits them.
func loadFirstCall(secondCall *Aggregate, load Load) (*decision.State, error) {
	firstKey := Key{Decision, secondCall.Decision.Repeats}
	if firstKey.ID == "" {
		return nil, decider.Refuse("decision/no-second-call")
	}

	firstCall, err := load(firstKey)
	if err != nil {
		return nil, err
	}

	// Look for another repeat in the meetings of both votes, which may be the same meeting.
	sessionKeys := slices.Compact([]Key{firstCall.sessionKey(), secondCall.sessionKey()})
	for _, key := range sessionKeys {
		meeting, err := load(key)
		if err != nil {
			return nil, err
		}

		for _, id := range meeting.Session.Votes {
			vote, err := load(Key{Decision, id})
			if err != nil {
				return nil, err
			}
			wasOpened := vote.Decision.Phase == decision.Open || vote.Decision.Phase == decision.Closed
			isAnotherRepeat := id != secondCall.ID && vote.Decision.Repeats == firstKey.ID && vote.Decision.OnSecondCall()
			if wasOpened && isAnotherRepeat {
				return nil, decider.Refuse("decision/no-third-call")
			}
		}
	}

	return firstCall.Decision, nil
}
