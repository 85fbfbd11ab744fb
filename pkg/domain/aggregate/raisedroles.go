package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/privacy/sideroles"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Roles also follow from a meeting's seats and contributions, which a file can correct without touching an outcome.

// markRaisedRoles marks the held outcomes in which a correction of target raises a side's role. target is a meeting or
// one of its items. What was said on an item also counts in later meetings, whose outcomes the command lists.
func markRaisedRoles(
	target *Aggregate, meetingKey Key, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load, now time.Time,
) (changes []SideEffect, err error) {
	corrected := target.Clone()
	for _, event := range ownEvents {
		corrected.Evolve(decider.Fact{Event: event, Actor: cmd.Actor, Seq: ^uint64(0), RecordedAt: now})
	}
	loadCorrected := func(key Key) (*Aggregate, error) {
		if key == target.Key {
			return corrected, nil
		}
		return load(key)
	}

	meeting, err := loadWithin(target.Key, meetingKey, load)
	if err != nil {
		return nil, err
	}
	ids := slices.Concat(meeting.Session.Votes, cmd.GetCorrectContributions().GetDecisions())

	for _, key := range keysWithin(target.Key, Decision, ids) {
		vote, voteErr := load(key)
		before, beforeErr := load(key.sessionKey())
		after, afterErr := loadCorrected(key.sessionKey())
		if err := cmp.Or(voteErr, beforeErr, afterErr); err != nil {
			return nil, err
		}

		was, is := outcomeChange{cmd: cmd, before: before, load: load, now: now}, outcomeChange{load: loadCorrected, now: now}
		isLate := before.Session.Phase == session.Closed || was.isLate(vote.Decision)
		if !isLate || !vote.Decision.HeldLive() {
			continue
		}

		outcome := vote.InFigures().Decision
		oldRoles, oldErr := was.sideRoles(outcome, before)
		newRoles, newErr := is.sideRoles(outcome, after)
		if err := cmp.Or(oldErr, newErr); err != nil {
			return nil, err
		}
		if sideroles.AnyRises(oldRoles, newRoles) {
			found := &eventv1.OutcomeCompared{Item: outcome.Item, RaisesRole: true}
			changes = append(changes, SideEffect{key, decider.Events(timestamppb.New(outcome.ClosedAt), found)})
		}
	}
	return changes, nil
}
