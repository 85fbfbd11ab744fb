package aggregate

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Load returns the current state of an aggregate in the same workspace. An aggregate without commits has an empty
// state. The caller must not modify the result.
type Load func(Key) (*Aggregate, error)

// Decide returns the events that a command causes in an aggregate, or refuses the command. It modifies nothing.
func Decide(a *Aggregate, cmd *commandv1.Command, load Load, now time.Time) ([]*eventv1.Event, error) {
	if !wellFormed(cmd.ProtoReflect()) {
		return nil, decider.Refuse("command/malformed")
	}

	events, err := decideWellFormed(a, cmd, load, now)
	if err != nil {
		return nil, err
	}
	if err := checkLists(a, cmd, events); err != nil {
		return nil, err
	}
	return events, nil
}

func decideWellFormed(a *Aggregate, cmd *commandv1.Command, load Load, now time.Time) ([]*eventv1.Event, error) {
	if a.Kind == Workspace {
		return workspace.Decide(a.Workspace, cmd, now)
	}

	workspaceState, err := loadWorkspace(cmd, load)
	if err != nil {
		return nil, err
	}
	written, err := asWritten(a, cmd, load, now)
	if err != nil {
		return nil, err
	}

	a, cmd, load = written.target, written.cmd, written.load
	mark, err := afterClose(a, cmd, load, now)
	if err != nil {
		return nil, err
	}
	events, err := decideInInitiative(a, cmd, workspaceState, load, now)
	return written.ownEvents(marked(events, mark)), err
}

func decideInInitiative(
	a *Aggregate, cmd *commandv1.Command, workspaceState *workspace.State, load Load, now time.Time,
) ([]*eventv1.Event, error) {
	if a.Kind == Initiative {
		if err := cmp.Or(checkNotEnded(a, cmd), checkNothingRuns(a, cmd.GetEndInitiative(), load, now)); err != nil {
			return nil, err
		}
		if err := cmp.Or(checkTaskReferences(a, cmd, load), checkLetterReferences(a, cmd, load)); err != nil {
			return nil, err
		}
		if cmd.GetAskRoom().GetTold() && workspaceState.MinutesNeedConsent() {
			return askRoomForConsent(a.Initiative, cmd, now)
		}

		events, err := initiative.Decide(a.Initiative, cmd, now)
		if err != nil {
			return nil, err
		}
		return events, markLaterTaskEvents(a, cmd, events, load)
	}

	group, err := load(a.groupKey())
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(checkNotEnded(group, cmd), checkInInitiative(a, cmd, group, load)); err != nil {
		return nil, err
	}
	if group.Initiative.HasEnded() && cmd.GetNoteMissedDeadline() != nil {
		return nil, nil // the event would only send a feed entry
	}

	switch a.Kind {
	case Session:
		return decideSession(a, cmd, workspaceState, group.Initiative, load, now)
	case Questionnaire:
		audience, err := questionnaireAudience(a, cmd, group.Initiative, load, now)
		if err != nil {
			return nil, err
		}
		return questionnaire.Decide(a.Questionnaire, cmd, audience, now)
	case JointDocument:
		documentContext, err := loadDocumentContext(a, cmd, group.Initiative, load)
		if err != nil {
			return nil, err
		}
		return jointdocument.Decide(a.JointDocument, cmd, documentContext, now)
	case Item:
		cmd = withPreMergeID(a.Item, cmd, group.Initiative)
		events, err := item.Decide(a.Item, cmd, group.Initiative.LookUpMember, now)
		if err != nil || cmd.GetDescribeItem().GetInSession() == "" {
			return events, err
		}
		return events, markCorrectionOfItem(a, cmd, events[0].GetItemDescribed(), group.Initiative, load)
	default:
		return decideVoteCommand(a, cmd, workspaceState, group, load, now)
	}
}

func loadWorkspace(cmd *commandv1.Command, load Load) (*workspace.State, error) {
	workspaceID, _, err := TargetOf(cmd)
	if err != nil {
		return nil, err
	}

	loaded, err := load(Key{Workspace, workspaceID})
	if err != nil {
		return nil, err
	}
	if !loaded.Workspace.Founded {
		return nil, decider.Refuse("workspace/unknown", "workspace", workspaceID)
	}

	return loaded.Workspace, nil
}

func checkInInitiative(a *Aggregate, cmd *commandv1.Command, group *Aggregate, load Load) error {
	if !group.Initiative.Opened {
		return decider.Refuse("initiative/unknown", "initiative", group.ID)
	}

	references := referenceChecker{target: a, group: group.Initiative, load: load}
	if err := references.check(cmd); err != nil {
		return err
	}
	if err := cmp.Or(checkImportedConsultations(group, cmd), checkNoFormerAttendee(cmd, group.Initiative)); err != nil {
		return err
	}

	if group.Initiative.AnyForgotten() && hasTextBy(cmd.ProtoReflect(), group.Initiative.IsErased) {
		return decider.Refuse("initiative/forgotten")
	}

	return nil
}

func decideSession(
	a *Aggregate, cmd *commandv1.Command, workspaceState *workspace.State, group *initiative.State, load Load,
	now time.Time,
) ([]*eventv1.Event, error) {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_SubmitInfluence: // survey answers are only validated here, and cause no event
		return nil, checkInfluenceSurvey(a, c.SubmitInfluence, workspaceState, load, now)
	case *commandv1.Command_CorrectAttendance:
		return correctAttendance(a, cmd, group, load, now)
	case *commandv1.Command_CloseSession:
		if a.Session.Phase != session.Unknown && !isImport(cmd) {
			return closeSession(a, cmd, load, now)
		}
	case *commandv1.Command_TakeBackOpening:
		return takeBackOpening(a, cmd, group.LookUpMember, load, now)
	case *commandv1.Command_AdoptMinutes:
		return adoptMinutes(a, cmd, load, now)
	case *commandv1.Command_ApproveMinutes:
		return approveMinutes(a, cmd, group, load, now)
	case *commandv1.Command_SeatParticipants:
		var err error
		if cmd, err = withLateArrivals(a, cmd, load, now); err != nil {
			return nil, err
		}
	case *commandv1.Command_AssignWorkingGroups:
		cmd = proto.CloneOf(cmd)
		cmd.GetAssignWorkingGroups().People = peopleToAssign(a.Session, group)
	}

	events, err := session.Decide(sessionAsWritten(a, cmd), cmd, sessionRoll(cmd, group), now)
	if err != nil {
		return nil, err
	}

	events = mergeSeatedDuplicates(a, cmd, events, group)
	if cmd.GetOpenSession() == nil || cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT { // minutes state their agenda
		return events, nil
	}
	return dropWithdrawnItems(a, events, group, load)
}

func decideVoteCommand(
	vote *Aggregate, cmd *commandv1.Command, workspaceState *workspace.State, group *Aggregate, load Load,
	now time.Time,
) ([]*eventv1.Event, error) {
	meeting, err := load(vote.sessionKey())
	if err != nil {
		return nil, err
	}
	if cmd.GetReleaseVote() != nil {
		return releaseVote(vote, meeting, now), nil
	}

	err = cmp.Or(
		decision.CheckMeetingNotEnded(vote.Decision, meeting.Session.Meeting(), cmd),
		checkOutcomeInMeeting(meeting.Session, cmd),
		checkTotals(vote, meeting, cmd.GetRecordAgreement(), load),
	)
	if err != nil {
		return nil, err
	}

	// If this vote repeats an earlier vote that missed its quorum, it must keep the same terms and voters.
	if cmd, err = applyRepeatVoteRules(vote, cmd, load, now); err != nil {
		return nil, err
	}

	voteContext := roomAsWritten(VoteContext(group, meeting), meeting.Session, cmd, now)
	voteContext.Roll = withSidesThen(voteContext.Roll, cmd)
	// Counts below a privacy threshold are hidden. Pass on every threshold that has applied since the group's creation.
	voteContext.SmallCells = workspaceState.ThresholdsSince(group.Initiative.BegunSeq)
	if voteContext, err = withLateChange(voteContext, vote, meeting, cmd, load, now); err != nil {
		return nil, err
	}
	if voteContext, err = withLetters(voteContext, vote, group, cmd, load); err != nil {
		return nil, err
	}
	if err := checkAnswerAfterEnd(vote, group, cmd, voteContext); err != nil {
		return nil, err
	}
	events, err := decision.DecideIn(vote.Decision, cmd, voteContext, now)
	if err != nil || len(events) == 0 {
		return events, err
	}
	if !meeting.Session.FirstClosedAt.IsZero() && !isImport(cmd) {
		markAfterReopening(vote.Decision, events)
	}
	if events, err = completeVoteEvents(vote, meeting, group, cmd, events, load, now); err != nil || !changesOutcome(cmd) {
		return events, err
	}

	change := outcomeChange{cmd: cmd, before: meeting, after: meeting, room: voteContext, load: load, now: now}
	return change.compare(vote, events)
}

// completeVoteEvents adds what a decision gets from other aggregates.
func completeVoteEvents(
	vote, meeting, group *Aggregate, cmd *commandv1.Command, events []*eventv1.Event, load Load, now time.Time,
) (_ []*eventv1.Event, err error) {
	if corrects(cmd) {
		return completeCorrection(vote, meeting, group, cmd.Actor, events, load)
	}
	if err := stampWrittenUp(vote, meeting, cmd, events, load, now); err != nil {
		return nil, err
	}
	events = append(events, releaseProgramsVote(vote, meeting, cmd, events)...)

	if id := decision.InPlaceOf(cmd); id != "" {
		if events, err = takeOver(vote, group, id, events, load); err != nil {
			return nil, err
		}
	} else if cmd.GetRecordAgreement().GetReplace() || cmd.GetCorrectDecision() != nil {
		events = append(events, keepTasks(vote, group, events)...)
	}

	itemID := itemBeingDecided(vote, cmd)
	asksNoOne := cmd.GetRecordMemberRequest() != nil ||
		cmd.GetRecordOutsideDecision().GetHearing() == commandv1.Hearing_HEARING_ONLY_TOLD
	if itemID == "" || isImport(cmd) || asksNoOne {
		return events, nil
	}

	// Also record who was consulted before the vote, in the agenda item's questionnaires and focus groups.
	agendaItem, err := load(Key{Item, itemID})
	if err != nil {
		return nil, err
	}

	at := cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	if events[0].AfterClose != nil { // the outcome keeps the time of its meeting
		at = events[0].OccurredAt
	}
	turnoutEvent, err := consultationTurnoutEvent(agendaItem.Item, group.Initiative, load, at.AsTime())
	if turnoutEvent != nil {
		events = append(events, eventv1.NewEvent(at, turnoutEvent))
	}

	return events, err
}

func isImport(cmd *commandv1.Command) bool {
	return cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
}
