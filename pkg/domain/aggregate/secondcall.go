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

// onSecondCall returns a command for a second call with the charter that follows from the first call, or refuses it.
// Other commands are returned unchanged. Imported minutes state their charter themselves.
func onSecondCall(a *Aggregate, cmd *commandv1.Command, load Load, now time.Time) (*commandv1.Command, error) {
	if cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT {
		return cmd, nil
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_WriteCharter:
		if c.WriteCharter.Charter.GetRule().GetCall() == 0 || a.Decision.Phase != decision.Posed {
			return cmd, nil
		}

		first, err := firstCall(a, load)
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
		rule := a.Decision.Charter.GetElectorate().GetRule()
		open := rule == eventv1.ElectorateRule_ELECTORATE_RULE_HERE || rule == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP

		if !a.Decision.OnSecondCall() || a.Decision.Phase != decision.Posed {
			return cmd, nil
		}

		first, err := firstCall(a, load)
		if err != nil {
			return nil, err
		}

		lines := c.OpenVoting.Electors
		if len(lines) == 0 {
			lines = a.Decision.Planned
		}
		if !open && !first.SameVoters(lines) {
			return nil, decider.Refuse("decision/second-call-differs")
		}
	}

	return cmd, nil
}

// firstCall returns the decision that a second call repeats. It refuses a further second call on the same decision,
// because otherwise a facilitator could call again until the result suits them.
func firstCall(a *Aggregate, load Load) (*decision.State, error) {
	k := Key{Decision, a.Decision.Repeats}
	if k.ID == "" {
		return nil, decider.Refuse("decision/no-second-call")
	}

	first, err := load(k)
	if err != nil {
		return nil, err
	}

	sessions := []Key{sessionKey(first), sessionKey(a)}
	for _, in := range slices.Compact(sessions) {
		s, err := load(in)
		if err != nil {
			return nil, err
		}

		for _, id := range s.Session.Votes {
			x, err := load(Key{Decision, id})
			if err != nil {
				return nil, err
			}
			held := x.Decision.Phase == decision.Open || x.Decision.Phase == decision.Closed
			if held && id != a.ID && x.Decision.Repeats == k.ID && x.Decision.OnSecondCall() {
				return nil, decider.Refuse("decision/no-third-call")
			}
		}
	}

	return first.Decision, nil
}
