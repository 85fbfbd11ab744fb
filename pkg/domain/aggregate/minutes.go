package aggregate

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file decides the approval of a session's minutes, which depends on the session's agenda items and votes
// (docs/rules/ownership.md, section 10).

// adoptMinutes lets a later meeting formally accept the minutes. That also ends a meeting which no one closed, and
// confirms its end.
func adoptMinutes(meeting *Aggregate, cmd *commandv1.Command, load Load, now time.Time) ([]*eventv1.Event, error) {
	c := cmd.GetAdoptMinutes()
	laterMeeting, err := loadWithin(meeting.Key, Key{Session, c.InSession}, load)
	if err != nil {
		return nil, err
	}

	at := timestamppb.New(now)
	if cmd.WrittenIn != "" {
		at = cmd.OccurredAt
	}
	if c.Undo {
		undoing := meeting.Session.TakeBackAdoption(laterMeeting.ID)
		return decider.Emitter(at)(undoing, checkWrittenInMeeting(laterMeeting.Session, cmd))
	}

	if c.Read == nil {
		return nil, decider.Refuse("session/approval-without-version")
	}

	idleness, err := idlenessOf(meeting, load)
	if err != nil {
		return nil, err
	}
	ending := meeting.Session.EndIfOver(at.AsTime(), idleness, !cmd.WrittenByStandIn && !isImport(cmd))

	fact, err := meeting.after(ending).Session.AdoptMinutes(laterMeeting.ID, sessionAsWritten(laterMeeting, cmd), at.AsTime())
	if err == nil {
		fact, err = adoptionOrLapse(meeting, c, fact, load)
	}
	if err != nil || fact == nil {
		return nil, err
	}
	return append(ending, eventv1.NewEvent(at, fact)), nil
}

// adoptionOrLapse lets an approval of changed or disputed minutes lapse. It refuses none, because the room that gave it
// may be long gone.
func adoptionOrLapse(
	meeting *Aggregate, c *commandv1.AdoptMinutes, fact proto.Message, load Load,
) (proto.Message, error) {
	adopted, isNew := fact.(*eventv1.MinutesAdopted)
	if !isNew {
		return nil, nil
	}

	changed, denied, unreadAnswers, err := compareMinutes(meeting, c.Read, load)
	if changed || denied {
		return &eventv1.ApprovalLapsed{InSession: c.InSession, Denied: denied}, err
	}
	adopted.UnreadAnswers = unreadAnswers
	return adopted, err
}

// approveMinutes records one participant's approval of the minutes. If more than half of the attendees then approve the
// current version, and no decision is disputed, it also emits MinutesAdopted: the approval by the group.
func approveMinutes(
	meeting *Aggregate, cmd *commandv1.Command, group *initiative.State, load Load, now time.Time,
) ([]*eventv1.Event, error) {
	events, err := session.Decide(meeting.Session, cmd, group.LookUpMember, now)
	if err != nil || meeting.Session.MinutesApproved() {
		return events, err
	}

	lastChangeSeq, hasDispute, err := minutesStatus(meeting, load)
	if err != nil {
		return nil, err
	}

	approver := cmd.GetApproveMinutes().Participant
	lastChangeSeq = max(lastChangeSeq, group.TasksChangedSeq(meeting.ID))
	if !hasDispute && meeting.Session.MajorityApprovesWith(approver, lastChangeSeq) {
		at := events[0].OccurredAt
		adopted := &eventv1.MinutesAdopted{
			ApprovedAt: at, OnlyAgreed: true, RolesAsOnPages: true, Explained: true, Edition: edition.Current,
		}
		events = append(events, eventv1.NewEvent(at, adopted))
	}

	return events, nil
}

func minutesStatus(meeting *Aggregate, load Load) (lastChangeSeq uint64, hasDispute bool, err error) {
	lastChangeSeq = meeting.Session.MinutesSeq
	for _, key := range keysWithin(meeting.Key, Item, meeting.Session.Items) {
		agendaItem, err := load(key)
		if err != nil {
			return 0, false, err
		}
		lastChangeSeq = max(lastChangeSeq, agendaItem.Item.SaidSeq[meeting.ID])
	}

	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return 0, false, err
		}
		lastChangeSeq = max(lastChangeSeq, vote.Decision.MinutesSeq)
		hasDispute = hasDispute || vote.Decision.Disputed
	}

	return lastChangeSeq, hasDispute, nil
}

func correctedSession(target Key, cmd *commandv1.Command) (key Key, ok bool) {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_CorrectDecision, *commandv1.Command_StrikeDecision:
		return target.sessionKey(), true
	case *commandv1.Command_PoseDecision:
		return target.sessionKey(), isImport(cmd)
	case *commandv1.Command_CorrectContributions:
		return Key{Session, c.CorrectContributions.Session}, true
	}
	return Key{}, false
}

// endApproval makes the minutes of a corrected session a draft again. Discarding a question that was never put to a
// vote corrects nothing.
func endApproval(
	target *Aggregate, cmd *commandv1.Command, corrected Key, load Load, at *timestamppb.Timestamp,
) ([]SideEffect, error) {
	meeting, err := loadWithin(target.Key, corrected, load)
	discardsDraft := cmd.GetStrikeDecision() != nil && target.Decision.Phase == decision.Posed
	if err != nil || discardsDraft || !meeting.Session.MinutesApproved() {
		return nil, err
	}
	return []SideEffect{{Key: corrected, Events: decider.Events(at, &eventv1.ApprovalEnded{})}}, nil
}

// reportingSession returns the id of the session whose minutes get a line from a command about an earlier outcome or
// task, or "".
func reportingSession(cmd *commandv1.Command) string {
	if isImport(cmd) {
		return ""
	}
	return cmp.Or(cmd.GetRecordFollowUp().GetInSession(), cmd.GetReviewTask().GetInSession())
}

// outdateApprovals ends the members' approvals of minutes that get a line after the close. The line is stored with its
// outcome or task, where the session cannot see it.
func outdateApprovals(
	target Key, cmd *commandv1.Command, mark *eventv1.AfterClose, load Load, at *timestamppb.Timestamp,
) ([]SideEffect, error) {
	id := reportingSession(cmd)
	if id == "" {
		return nil, nil
	}

	meeting, err := loadWithin(target, Key{Session, id}, load)
	if err != nil || meeting.Session.Phase != session.Closed {
		return nil, err
	}
	return []SideEffect{{Key: meeting.Key, Events: marked(decider.Events(at, &eventv1.ApprovalEnded{}), mark)}}, nil
}

// outdateApprovalsOfDraft is outdateApprovals for a change that carries its own mark, such as an item's new title.
func outdateApprovalsOfDraft(mark *eventv1.AfterClose, at *timestamppb.Timestamp) []SideEffect {
	if mark == nil {
		return nil
	}
	return []SideEffect{{Key: Key{Session, mark.Session}, Events: decider.Events(at, &eventv1.ApprovalEnded{})}}
}

// AsApproved returns a filter for the events of one aggregate, in log order. It selects those that minutes show which
// were approved at a log sequence.
func AsApproved(approvalSeq uint64) func(seq uint64, event *eventv1.Event) bool {
	var correctionSeq uint64
	return func(seq uint64, event *eventv1.Event) bool {
		// A correction ends the approval. Earlier versions did not record that, and their corrections stay visible.
		if event.GetDecisionCorrected() != nil || event.GetContributionsCorrected() != nil ||
			event.GetDecisionStruck() != nil {
			correctionSeq = seq
		}
		return seq <= approvalSeq || seq == correctionSeq || altersApprovedMinutes(event)
	}
}

// altersApprovedMinutes reports whether an event exercises a right over a name or a text, which outranks an approval.
func altersApprovedMinutes(event *eventv1.Event) bool {
	switch fact := event.Fact.(type) {
	case *eventv1.Event_ConsentStated, *eventv1.Event_ParticipantNamed, *eventv1.Event_ParticipantForgotten,
		*eventv1.Event_PublicationSet, *eventv1.Event_ContributionHidden, *eventv1.Event_DocumentHidden:
		return true
	case *eventv1.Event_ParticipantEnrolled: // the notes may name a person who joined later
		return true
	case *eventv1.Event_AgreementAnswersCounted: // the approval itself starts the count
		return true
	case *eventv1.Event_SidesAdded, *eventv1.Event_CapacityNoted, *eventv1.Event_AttendeeMerged, *eventv1.Event_ElectorMerged,
		*eventv1.Event_ElectorSplit, *eventv1.Event_DoubleBallotsNoted: // the approval itself catches up with people
		return true
	case *eventv1.Event_ContributionWorded:
		if edit := fact.ContributionWorded; edit.Text != nil && edit.EnteredBy == "" {
			return true
		}
	}
	return len(event.DestroyedKeys()) > 0
}
