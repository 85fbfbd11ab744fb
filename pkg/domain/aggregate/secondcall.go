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

// applySecondCall returns a command for a second call with the charter that follows from the first call, or refuses
// it. Other commands are returned unchanged. Imported minutes state their charter themselves.
func applySecondCall(a *Aggregate, cmd *commandv1.Command, load Load, now time.Time) (*commandv1.Command, error) {
	if isImport(cmd) || a.Decision.Phase != decision.Posed {
		return cmd, nil
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_WriteCharter:
		if c.WriteCharter.Charter.GetRule().GetCall() == 0 {
			return cmd, nil
		}

		first, err := loadFirstCall(a, load)
		if err != nil {
			return nil, err
		}

		charter, err := first.SecondCharter(c.WriteCharter.Charter, now)
		if err != nil {
			return nil, err
		}

		if !first.SameOptions(c.WriteCharter.Options) {
			return nil, decider.Refuse("decision/second-call-differs")
		}

		cmd = proto.CloneOf(cmd)
		cmd.GetWriteCharter().Charter = charter
	case *commandv1.Command_OpenVoting:
		if !a.Decision.OnSecondCall() {
			return cmd, nil
		}

		first, err := loadFirstCall(a, load)
		if err != nil {
			return nil, err
		}

		electors := c.OpenVoting.Electors
		if len(electors) == 0 {
			electors = a.Decision.Planned
		}

		rule := a.Decision.Charter.GetElectorate().GetRule()
		isElectorateByRule := rule == eventv1.ElectorateRule_ELECTORATE_RULE_HERE ||
			rule == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
		if !isElectorateByRule && !first.SameVoters(electors) {
			return nil, decider.Refuse("decision/second-call-differs")
		}
	}

	return cmd, nil
}

// loadFirstCall returns the decision that a second call repeats. It refuses a further second call on the same
// decision, because otherwise a facilitator could call again until the result suits them.
func loadFirstCall(a *Aggregate, load Load) (*decision.State, error) {
	firstKey := Key{Decision, a.Decision.Repeats}
	if firstKey.ID == "" {
		return nil, decider.Refuse("decision/no-second-call")
	}

	first, err := load(firstKey)
	if err != nil {
		return nil, err
	}

	for _, key := range slices.Compact([]Key{first.sessionKey(), a.sessionKey()}) {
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
			if wasOpened && id != a.ID && vote.Decision.Repeats == firstKey.ID && vote.Decision.OnSecondCall() {
				return nil, decider.Refuse("decision/no-third-call")
			}
		}
	}

	return first.Decision, nil
}
