package aggregate

import (
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Some commands also change other aggregates, because a session and its votes must stay consistent:
//
//	OpenVoting       adds the vote to the session
//	CloseSession     stops the votes without their own deadline
//	ReopenSession    resumes these votes
//	SetStandingRule  applies to decisions from old minutes that state no rule
//	MergeSeats       leaves the person in the open sessions once; SplitSeats undoes it
//	OpenQuestionnaire for an item: makes the questionnaire a source of the item
//	DeclareCapacity  of a participant without a capacity: updates the current session and its votes
//
// Each change is a separate commit of the other aggregate, in the same atomic batch and with its own sequence check.
// So if a ballot arrives while the session closes, one of the two commands gets a conflict and is decided again.

// Beside is a change to another aggregate of the same workspace. It is stored together with the command's own events.
type Beside struct {
	Key    Key
	Events []*eventv1.Event
}

// Besides returns the changes to other aggregates that follow from a command's events. It modifies nothing. load
// must return the folds from before the command. Imported commands cause no such changes, because a minutes file
// states each part itself.
func Besides(a *Aggregate, cmd *commandv1.Command, events []*eventv1.Event, load Load, now time.Time) ([]Beside, error) {
	if !Spreads(cmd) || len(events) == 0 {
		return nil, nil
	}
	if c := cmd.GetSetStandingRule(); c != nil {
		return applyStandingRule(a, c, events, load)
	}

	at := timestamppb.New(now)
	if cmd.GetMergeSeats() != nil || cmd.GetSplitSeats() != nil {
		return mergeInSessions(a, cmd, events, load, at)
	}

	var all []Beside
	add := func(k Key, fact proto.Message) {
		all = append(all, Beside{k, []*eventv1.Event{eventv1.NewEvent(at, fact)}})
	}

	switch cmd.Of.(type) {
	case *commandv1.Command_DeclareCapacity:
		d := cmd.GetDeclareCapacity()
		capacity := decision.Capacity{Constituency: d.Constituency, EmployedByDepartment: d.EmployedByDepartment}

		in, err := loadSession(a, d.Session, load)
		if err != nil {
			return nil, err
		}

		if fact := in.Session.Note(d.Participant, capacity); fact != nil {
			add(in.Key, fact)
		}

		for _, id := range in.Session.Votes {
			vote, err := load(Key{Decision, id})
			if err != nil {
				return nil, err
			}
			if fact := vote.Decision.Note(d.Participant, capacity); fact != nil {
				add(vote.Key, fact)
			}
		}
	case *commandv1.Command_OpenQuestionnaire:
		k := Key{Item, cmd.GetOpenQuestionnaire().Item}
		x, err := load(k)
		if err != nil {
			return nil, err
		}
		if fact := linkSource(x.Item, a.ID); fact != nil {
			add(k, fact)
		}
	case *commandv1.Command_OpenVoting:
		add(sessionKey(a), &eventv1.VoteBegun{Decision: a.ID})
	case *commandv1.Command_CloseSession, *commandv1.Command_ReopenSession, *commandv1.Command_CallOffSession:
		for _, id := range a.Session.Votes {
			vote, err := load(Key{Decision, id})
			if err != nil {
				return nil, err
			}

			fact := vote.Decision.Stop()
			if cmd.GetReopenSession() != nil {
				fact = vote.Decision.Resume()
			}
			if fact != nil {
				add(vote.Key, fact)
			}
		}
	}

	return all, nil
}

// applyStandingRule applies a group's standing rule to decisions from old minutes. The events have the date of the
// decisions, when the rule was already in use; the commit has today's date.
func applyStandingRule(
	a *Aggregate, c *commandv1.SetStandingRule, events []*eventv1.Event, load Load,
) (all []Beside, err error) {
	home := a.Clone()
	for _, e := range events {
		home.Evolve(decider.Fact{Event: e})
	}

	seen := map[string]bool{}
	for _, id := range c.Decisions {
		k := Key{Decision, id}
		if of, _ := k.InitiativeKey(); k.check() != nil || of != a.Key || seen[id] {
			continue
		}

		seen[id] = true
		d, err := load(k)
		if err != nil {
			return nil, err
		}

		if d.Decision.Phase != decision.Closed {
			continue
		}

		in, err := load(sessionKey(d))
		if err != nil {
			return nil, err
		}

		if rests := d.Decision.Rest(RoomOf(home, in)); rests != nil {
			all = append(all, Beside{k, []*eventv1.Event{eventv1.NewEvent(timestamppb.New(d.Decision.OpenedAt), rests)}})
		}
	}

	return all, nil
}

// Spreads reports whether a command can change other aggregates, or depends on them staying unchanged. Most
// commands of a minutes file do not.
func Spreads(cmd *commandv1.Command) bool {
	switch cmd.Of.(type) {
	case *commandv1.Command_SetStandingRule, *commandv1.Command_MergeSeats, *commandv1.Command_SplitSeats:
		return true
	case *commandv1.Command_DeclareCapacity:
		return cmd.GetDeclareCapacity().Session != ""
	case *commandv1.Command_OpenQuestionnaire:
		return cmd.GetOpenQuestionnaire().Item != ""
	case *commandv1.Command_PoseDecision, *commandv1.Command_OpenVoting, *commandv1.Command_CloseSession, *commandv1.Command_ReopenSession, *commandv1.Command_CallOffSession:
		return cmd.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_IMPORT
	}

	return false
}

// Together returns the other aggregates that a command changes or depends on. The ledger locks them to avoid
// conflicts. The folds may be outdated, so only the append checks guarantee consistency.
func Together(k Key, cmd *commandv1.Command, load Load) ([]Key, error) {
	if !Spreads(cmd) {
		return nil, nil
	}

	switch cmd.Of.(type) {
	case *commandv1.Command_MergeSeats, *commandv1.Command_SplitSeats:
		sessions := sessionsOfMerge(&Aggregate{Key: k}, cmd)
		all := sessions
		for _, id := range sessions {
			in, err := load(id)
			if err != nil {
				return nil, err
			}
			if x := (Key{Item, in.Session.CurrentItem}); x.check() == nil {
				all = append(all, x)
			}
		}

		return all, nil
	case *commandv1.Command_PoseDecision, *commandv1.Command_OpenVoting:
		return []Key{sessionKey(&Aggregate{Key: k})}, nil
	case *commandv1.Command_OpenQuestionnaire:
		x := Key{Item, cmd.GetOpenQuestionnaire().Item}
		return []Key{x}, x.check()
	case *commandv1.Command_DeclareCapacity:
		in, err := loadSession(&Aggregate{Key: k}, cmd.GetDeclareCapacity().Session, load)
		if err != nil {
			return nil, err
		}
		all := []Key{in.Key}
		for _, id := range in.Session.Votes {
			all = append(all, Key{Decision, id})
		}
		return all, nil
	case *commandv1.Command_SetStandingRule:
		var all []Key
		for _, id := range cmd.GetSetStandingRule().Decisions {
			if d := (Key{Decision, id}); d.check() == nil {
				all = append(all, d)
			}
		}
		return all, nil
	case *commandv1.Command_CloseSession, *commandv1.Command_ReopenSession, *commandv1.Command_CallOffSession:
		s, err := load(k)
		if err != nil {
			return nil, err
		}
		var votes []Key
		for _, id := range s.Session.Votes {
			votes = append(votes, Key{Decision, id})
		}
		return votes, nil
	}

	return nil, nil
}

// loadSession returns a session of an initiative. It refuses one of another initiative.
func loadSession(home *Aggregate, id string, load Load) (*Aggregate, error) {
	k := Key{Session, id}
	if err := k.check(); err != nil {
		return nil, err
	}
	if of, _ := k.InitiativeKey(); of != home.Key {
		return nil, decider.Refuse("id/of-another-initiative", "kind", string(Session))
	}

	return load(k)
}

func sessionKey(a *Aggregate) Key {
	_, in, _ := decision.Split(a.ID)
	return Key{Session, in}
}

// checkRepeated checks the decision that a new one repeats: it must be over and belong to the same item.
func checkRepeated(c *commandv1.PoseDecision, load Load) error {
	if c.Repeats == "" {
		return nil
	}

	k := Key{Decision, c.Repeats}
	refused := decider.Refuse("decision/repeats-nothing")

	home, _, _ := strings.Cut(c.Decision, ":")
	if of, _ := k.InitiativeKey(); k.check() != nil || of.ID != home {
		return refused
	}

	was, err := load(k)
	if err != nil {
		return err
	}

	if over := was.Decision.Phase == decision.Cancelled || was.Decision.Phase == decision.Closed; !over || was.Decision.Item != c.Item {
		return refused
	}

	return nil
}
