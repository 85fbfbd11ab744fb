package aggregate

import (
	"cmp"
	"slices"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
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
	item, recordsOutcome := outcomeItem(cmd)
	if !recordsOutcome && cmd.GetTakeBackOutcome() == nil || cmd.GetRecordMemberRequest() != nil && isImport(cmd) {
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

// checkOutcomesStay refuses an agenda that drops an item with an outcome or an open vote. The minutes follow the agenda,
// and would lose what still counts everywhere else.
func checkOutcomesStay(meeting *Aggregate, agenda []string, load Load) error {
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return err
		}

		item := vote.Decision.Item
		counts := slices.Contains([]decision.Phase{decision.Open, decision.Closed, decision.Asked}, vote.Decision.Phase)
		if counts && slices.Contains(meeting.Session.Items, item) && !slices.Contains(agenda, item) {
			return decider.Refuse("session/item-has-outcome")
		}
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

// checkWrittenInMeeting lets what was written without a connection arrive after the close, until the minutes are
// approved.
func checkWrittenInMeeting(meeting *session.State, cmd *commandv1.Command) error {
	happenedBeforeClose := cmd.OccurredAt != nil && !cmd.OccurredAt.AsTime().After(meeting.ClosedAt)
	switch {
	case meeting.Phase == session.Unknown:
		return decider.Refuse("session/unknown")
	case meeting.Phase == session.Prepared:
		return decider.Refuse("session/not-open")
	case meeting.Phase != session.Open && (!happenedBeforeClose || meeting.MinutesApproved()):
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
