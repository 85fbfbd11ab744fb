package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file finds the corrections that raise a side's role, which evaluators get as a finding (docs/rules/corrections.md).

// roleRank puts an undetermined role above None, because it takes a None out of the figures. A missing side has no say.
var roleRank = map[role.Role]int{role.Other: 1, role.Consultative: 2, role.Decisive: 3}

// anyRises takes the roles by side.
func anyRises(before, after map[string]role.Role) bool {
	for side, sideRole := range after {
		if roleRank[sideRole] > roleRank[before[side]] {
			return true
		}
	}
	return false
}

// sideRoles looks past a dispute, which hides the roles only until it ends.
func (c outcomeChange) sideRoles(outcome *decision.State, meeting *Aggregate) (map[string]role.Role, error) {
	if outcome.Phase != decision.Closed {
		return nil, nil
	}
	agendaItem, err := c.load(Key{Item, outcome.Item})
	if err != nil {
		return nil, err
	}

	undisputed := *outcome
	undisputed.Disputed = false
	if wasDrawn := len(outcome.Lot.Among) > 0; wasDrawn { // a draw that is not appended yet has no sequence
		undisputed.Lot.Seq = max(outcome.Lot.Seq, 1)
	}

	decided := role.NewCase(&undisputed, agendaItem.Item, meeting.Session, c.now)
	decided.OnlyRoles = true
	roles := map[string]role.Role{}
	for _, party := range decided.Parties() {
		if party.Group {
			judgement, _ := role.JudgeOf(decided, party.Who)
			roles[party.Who] = judgement.Role
		}
	}
	return roles, nil
}

// markRaisedRoles says of each held outcome whether a file's correction of target raises a side's role in it. target is
// a meeting or one of its items. What was said on an item also counts in later meetings, whose outcomes the command
// lists. A no is recorded too, or members could tell the answer from the sequence numbers.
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
		outcome := vote.InFigures().Decision
		if !isLate || !vote.Decision.HeldLive() || outcome.Phase != decision.Closed {
			continue
		}

		oldRoles, oldErr := was.sideRoles(outcome, before)
		newRoles, newErr := is.sideRoles(outcome, after)
		if err := cmp.Or(oldErr, newErr); err != nil {
			return nil, err
		}

		found := &eventv1.OutcomeCompared{Item: outcome.Item, RaisesRole: anyRises(oldRoles, newRoles)}
		changes = append(changes, SideEffect{key, decider.Events(timestamppb.New(outcome.ClosedAt), found)})
	}
	return changes, nil
}
