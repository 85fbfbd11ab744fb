package aggregate

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// applyRepeatVoteRules enforces the rules for repeating a vote that missed its quorum. Such a repeat is called a
// "second call". A WriteCharter command sets the voting terms, so it is returned as a copy with terms derived from the
// original vote. An OpenVoting command is refused if the voters differ. Other commands are returned unchanged.
func applyRepeatVoteRules(a *Aggregate, cmd *commandv1.Command, load Load, now time.Time) (*commandv1.Command, error) {
	setTerms, openVoting := cmd.GetWriteCharter(), cmd.GetOpenVoting()
	setsRepeatVoteTerms := setTerms.GetCharter().GetRule().GetCall() != 0
	opensRepeatVote := openVoting != nil && a.Decision.OnSecondCall()
	if !setsRepeatVoteTerms && !opensRepeatVote {
		return cmd, nil
	}

	if isImport(cmd) || a.Decision.Phase != decision.Posed { // imported minutes supply their own terms
		return cmd, nil
	}

	originalVote, err := loadOriginalVote(a, load)
	if err != nil {
		return nil, err
	}
	if opensRepeatVote {
		return cmd, checkSameVoters(originalVote, a.Decision, openVoting.Electors)
	}

	repeatVoteTerms, err := originalVote.SecondCharter(setTerms.Charter, now)
	if err != nil {
		return nil, err
	}
	if !originalVote.SameOptions(setTerms.Options) {
		return nil, decider.Refuse("decision/second-call-differs")
	}

	cmd = proto.CloneOf(cmd)
	cmd.GetWriteCharter().Charter = repeatVoteTerms
	return cmd, nil
}

func checkSameVoters(original, repeat *decision.State, electors []*eventv1.Elector) error {
	switch repeat.Charter.GetElectorate().GetRule() {
	case eventv1.ElectorateRule_ELECTORATE_RULE_HERE, eventv1.ElectorateRule_ELECTORATE_RULE_GROUP:
		return nil // everyone present or the whole group votes, so the facilitator does not choose the voters
	}

	if len(electors) == 0 {
		electors = repeat.Planned
	}
	if !original.SameVoters(electors) {
		return decider.Refuse("decision/second-call-differs")
	}

	return nil
}

// loadOriginalVote loads the vote that missed its quorum, given the vote that repeats it. It returns an error if the
// original has already been repeated, because a facilitator could otherwise repeat it until the result suits them.
func loadOriginalVote(repeatVote *Aggregate, load Load) (*decision.State, error) {
	originalKey := Key{Decision, repeatVote.Decision.Repeats}
	if originalKey.ID == "" {
		return nil, decider.Refuse("decision/no-second-call")
	}

	originalVote, err := load(originalKey)
	if err != nil {
		return nil, err
	}

	// A vote may be repeated only once. Look for an existing repeat in the one or two meetings of these votes.
	sessionKeys := slices.Compact([]Key{originalVote.sessionKey(), repeatVote.sessionKey()})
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
			isAnotherRepeat := id != repeatVote.ID && vote.Decision.Repeats == originalKey.ID &&
				vote.Decision.OnSecondCall()
			if wasOpened && isAnotherRepeat {
				return nil, decider.Refuse("decision/no-third-call")
			}
		}
	}

	return originalVote.Decision, nil
}
