package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has the rules for entries that depend on whether their meeting is written up later
// (docs/rules/writing-up.md).

// writtenUpMeeting returns the id of the meeting that gives its day to a command which states no time, or "". What a
// member does for herself keeps the time of its arrival.
func writtenUpMeeting(target *Aggregate, cmd *commandv1.Command, load Load) (string, error) {
	if cmd.WrittenIn != "" || !isByFacilitator(cmd) && !cmd.WrittenByStandIn {
		return "", nil
	}
	keys := keysWithin(target.Key, Session, []string{meetingOfEntry(target, cmd)})
	if len(keys) == 0 {
		return "", nil
	}

	meeting, err := target, error(nil)
	if target.Key != keys[0] {
		meeting, err = load(keys[0])
	}
	if err != nil || !meeting.Session.WrittenLater || meeting.Session.Phase != session.Open {
		return "", err
	}
	return meeting.ID, nil
}

// meetingOfEntry returns the id of the meeting in which a command says that something happened, or "".
func meetingOfEntry(target *Aggregate, cmd *commandv1.Command) string {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_SeatParticipants, *commandv1.Command_UnseatParticipant, *commandv1.Command_SetCurrentItem:
		return target.ID
	case *commandv1.Command_RecordContributions:
		return c.RecordContributions.Session
	case *commandv1.Command_AdoptMinutes:
		return c.AdoptMinutes.InSession
	case *commandv1.Command_ChangeTask:
		return c.ChangeTask.InSession
	}
	return notebookOf(target, cmd)
}

// checkTotals allows totals without names only where the names are lost. Members can contest a ballot, but not a total.
func checkTotals(vote, meeting *Aggregate, c *commandv1.RecordAgreement, load Load) error {
	switch {
	case c.GetTotals() == nil, c.Corrects && c.KeepsHands:
		return nil
	case !c.VoteWithoutTotals:
		return decider.Refuse("command/malformed")
	case !meeting.Session.WrittenLater:
		return decider.Refuse("decision/totals-only-written-up")
	}

	old, err := outcomeBefore(vote, cmp.Or(c.InPlaceOf, c.SamePeopleAs), load)
	if err != nil {
		return err
	}
	hadBallots := func(correction decision.Rewrite) bool { return len(correction.Was.Ballots) > 0 }
	if len(old.Ballots) > 0 || slices.ContainsFunc(old.Corrected, hadBallots) {
		return decider.Refuse("decision/totals-replace-ballots")
	}
	return nil
}

// stampWrittenUp says in an outcome's events when it was written up. One that replaces another keeps that one's time, so
// that no deadline starts again.
func stampWrittenUp(vote, meeting *Aggregate, cmd *commandv1.Command, events []*eventv1.Event, load Load, now time.Time) error {
	if _, recordsOutcome := outcomeItem(cmd); !recordsOutcome || !meeting.Session.WrittenLater || isImport(cmd) {
		return nil
	}

	old, err := outcomeBefore(vote, decision.InPlaceOf(cmd), load)
	if err != nil {
		return err
	}
	at := old.WrittenUpAt
	if old.Phase == decision.Unknown || old.Phase == decision.Struck {
		at = now
	}

	for _, event := range events {
		if posed := event.GetDecisionPosed(); posed != nil && !at.IsZero() {
			posed.WrittenUpAt = timestamppb.New(at)
		}
	}
	return nil
}

// outcomeBefore returns the outcome with the id that a command names as replaced or, without one, the command's own.
func outcomeBefore(vote *Aggregate, replacedID string, load Load) (*decision.State, error) {
	if replacedID == "" {
		return vote.Decision, nil
	}

	old, err := predecessor(vote, replacedID, load)
	if err != nil {
		return nil, err
	}
	return old.Decision, nil
}
