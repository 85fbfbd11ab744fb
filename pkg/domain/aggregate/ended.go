package aggregate

import (
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file decides what an ended group still accepts (docs/rules/ownership.md, "A group has a person in charge").

func checkNotEnded(group *Aggregate, cmd *commandv1.Command) error {
	isClerk := cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_CLERK
	if !group.Initiative.HasEnded() || isClerk || outlastsGroup(cmd) || mayBeOfAddressee(cmd) {
		return nil
	}
	return decider.Refuse("initiative/ended")
}

func mayBeOfAddressee(cmd *commandv1.Command) bool {
	return cmd.GetAnswerConfirmation() != nil || cmd.GetTakeBackStep() != nil
}

// checkAnswerAfterEnd lets only those who were asked go on, because the time for their answer does.
func checkAnswerAfterEnd(vote, group *Aggregate, cmd *commandv1.Command, room decision.Room) error {
	if group.Initiative.HasEnded() && mayBeOfAddressee(cmd) && !vote.Decision.IsAddressee(linkOf(cmd), cmd.Actor, room) {
		return decider.Refuse("initiative/ended")
	}
	return nil
}

// outlastsGroup reports whether an ended group accepts the command. People keep their rights over their own data and
// their access, a group can stop publishing, and it cannot escape an evaluator's visit by ending.
func outlastsGroup(cmd *commandv1.Command) bool {
	switch cmd.Of.(type) {
	case *commandv1.Command_EndInitiative, *commandv1.Command_ReopenInitiative,
		*commandv1.Command_SetPublication, *commandv1.Command_PublishPlaces, *commandv1.Command_RevokeLetterLink:
		return true
	case *commandv1.Command_RecordVisit, *commandv1.Command_WithdrawVisit:
		return true
	case *commandv1.Command_StateConsents, *commandv1.Command_NameParticipant, *commandv1.Command_ChooseTutor,
		*commandv1.Command_WithdrawContribution, *commandv1.Command_HideContribution,
		*commandv1.Command_WithdrawDocument, *commandv1.Command_HideDocument, *commandv1.Command_DeleteAnswerText:
		return true
	case *commandv1.Command_ForgetParticipant, *commandv1.Command_ForgetContribution, *commandv1.Command_ForgetWording,
		*commandv1.Command_ForgetDocument, *commandv1.Command_ForgetNotes, *commandv1.Command_ForgetAnswers:
		return true
	case *commandv1.Command_EndMembership, *commandv1.Command_ResumeMembership, *commandv1.Command_ConfirmPerson,
		*commandv1.Command_MergeSeats, *commandv1.Command_SplitSeats:
		return true
	}
	return false
}

// checkNothingRuns refuses to end a group that still asks its members for something. Planned meetings come last, so
// that a client calls them off only if nothing else is in the way.
func checkNothingRuns(group *Aggregate, c *commandv1.EndInitiative, load Load, now time.Time) error {
	hasPlannedMeeting := false
	for _, key := range keysWithin(group.Key, Session, c.GetSessions()) {
		meeting, err := load(key)
		if err != nil {
			return err
		}
		if meeting.Session.PhaseAt(now) == session.Open {
			return decider.Refuse("initiative/end-with-meeting")
		}
		hasPlannedMeeting = hasPlannedMeeting || meeting.Session.Phase == session.Prepared

		if err := requireNoOpenVote(meeting, load, decider.Refuse("initiative/end-with-vote")); err != nil {
			return err
		}
	}

	for _, key := range keysWithin(group.Key, Questionnaire, c.GetQuestionnaires()) {
		loaded, err := load(key)
		if err != nil {
			return err
		}
		if state := loaded.Questionnaire; state.Phase == questionnaire.Open && !state.HasEnded(now) {
			return decider.Refuse("initiative/end-with-questionnaire")
		}
	}

	if hasPlannedMeeting {
		return decider.Refuse("initiative/end-with-planned-meeting")
	}
	return nil
}
