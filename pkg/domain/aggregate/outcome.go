package aggregate

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

func outcomeItem(cmd *commandv1.Command) (id string, recordsOutcome bool) {
	agreement, outside, request := cmd.GetRecordAgreement(), cmd.GetRecordOutsideDecision(), cmd.GetRecordMemberRequest()
	return cmp.Or(agreement.GetItem(), outside.GetItem(), request.GetItem()),
		agreement != nil || outside != nil || request != nil
}

// checkOutcomeInMeeting refuses to record or take back an outcome outside its meeting. A minutes file states a member's
// request after its meeting has closed.
func checkOutcomeInMeeting(meeting *session.State, cmd *commandv1.Command) error {
	if meeting.WrittenLater && cmd.GetOpenVoting() != nil && !isImport(cmd) {
		return decider.Refuse("decision/meeting-over")
	}

	item, recordsOutcome := outcomeItem(cmd)
	removesOutcome := cmd.GetTakeBackOutcome() != nil || cmd.GetStrikeDecision().GetMiscounted()
	if !recordsOutcome && !removesOutcome || cmd.GetRecordMemberRequest() != nil && isImport(cmd) {
		return nil
	}

	if err := checkWrittenInMeeting(meeting, cmd); err != nil {
		return err
	}
	if recordsOutcome && !slices.Contains(meeting.Items, item) {
		return decider.Refuse("session/not-on-the-agenda", "item", item)
	}
	return nil
}

// checkReportInMeeting refuses a line about an earlier outcome or task outside the meeting that reports it.
func checkReportInMeeting(target Key, sessionID string, cmd *commandv1.Command, load Load) error {
	meeting, err := loadWithin(target, Key{Session, sessionID}, load)
	if err != nil {
		return err
	}
	return checkWrittenInMeeting(meeting.Session, cmd)
}

// checkWrittenInMeeting lets a meeting's notebook be written from its opening until its minutes are approved. An
// approval that it gave stands once it has closed.
func checkWrittenInMeeting(meeting *session.State, cmd *commandv1.Command) error {
	mayComeLate := cmd.GetAdoptMinutes() == nil && isByFacilitator(cmd)
	switch {
	case meeting.Phase == session.Unknown:
		return decider.Refuse("session/unknown")
	case meeting.Phase == session.Prepared:
		return decider.Refuse("session/not-open")
	case meeting.Phase == session.CalledOff, meeting.MinutesApproved(),
		meeting.Phase == session.Closed && !mayComeLate && !happenedBeforeClose(meeting, cmd):
		return decider.Refuse("decision/meeting-over")
	}
	return nil
}

func itemBeingDecided(vote *Aggregate, cmd *commandv1.Command) string {
	if cmd.GetOpenVoting() != nil {
		return vote.Decision.Item
	}
	item, _ := outcomeItem(cmd)
	return item
}
