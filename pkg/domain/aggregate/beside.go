package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Some commands also change other aggregates, because a session and its votes must stay consistent:
//
//	OpenVoting         adds the vote to the session, and lists absent people who wrote on its item in advance
//	RecordAgreement    does the same, and so does RecordOutsideDecision
//	in_place_of        marks the outcome whose place a new one takes as replaced, and moves its tasks
//	TakeBackOutcome    drops the outcome's open tasks, destroys their texts, and undoes in_place_of
//	TakeTask           gives the task's decision its result, like the other commands of tasks
//	ForgetParticipant  does the same for the tasks that it drops
//	RecordFollowUp     ends the members' approvals if its meeting has closed, and so does ReviewTask
//	calling off        drops the outcome's open tasks, and TakeBackStep undoes that
//	SendLetter         sends the letter's new requests, and TakeBackLetter undoes that
//	AnswerCircle       notes in the item of a round that the participant spoke on it
//	corrects           moves the outcome's tasks with it, and drops them for as long as it does not pass
//	CorrectAttendance  corrects who was there for the session's outcomes
//	StrikeDecision     drops the open tasks of a count of slips that was entered wrongly
//	CloseSession       suspends the session's open votes that have no deadline of their own
//	ReopenSession      resumes the suspended votes
//	SetStandingRule    applies the group's default rule to imported decisions that have no rule
//	MergeSeats         lists the person once in sessions and their outcomes; SplitSeats undoes this
//	EndMembership      removes the person from the open sessions
//	OpenQuestionnaire  links the questionnaire to its agenda item, if it has one
//	DeclareCapacity    records a participant's stakeholder group in sessions, their outcomes and open votes
//	CorrectDecision    ends the approval of the minutes, like the other corrections, and treats tasks as corrects does
//	CorrectSession     notes in each outcome whether it raises a role, and so does CorrectContributions
//	ForgetWording      notes the erasure in the decisions whose feed entries showed the text
//	AdoptMinutes       catches up with sides and merges, as several commands do (followpeople.go)
//
// The count of an agreement's answers can let an approval lapse (minutesread.go), and a command that was written without
// a connection can move the end of its meeting (offline.go).
//
// Each change is a separate commit of the other aggregate, in the same atomic batch and with its own sequence check.
// So if a ballot arrives while the session closes, one of the two commands gets a conflict and is decided again.

// SideEffect holds the events that a command causes in an aggregate other than the one that the command addresses. They
// are appended atomically with the command's own events.
type SideEffect struct {
	// Key identifies the aggregate that receives the events. It is in the same workspace as the command's aggregate.
	Key    Key
	Events []*eventv1.Event
}

// SideEffects returns the events that a command causes in aggregates other than its target. ownEvents are the events
// that it caused in target. load must return the states from before the command. SideEffects modifies nothing.
//
// Imported commands that open votes or close sessions have no side effects, because a minutes file has its own command
// for each change.
func SideEffects(
	target *Aggregate, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load, now time.Time,
) ([]SideEffect, error) {
	if !InvolvesOtherAggregates(cmd) || len(ownEvents) == 0 {
		return nil, nil
	}

	written, err := asWritten(target, cmd, load, now)
	if err != nil || !involvesOthers(cmd) {
		return written.sideEffects(nil), err
	}

	target, cmd, load = written.target, written.cmd, written.load
	changes, err := sideEffectsByCommand(target, cmd, ownEvents, load, now)
	if err != nil {
		return nil, err
	}
	ofPeople, err := followPeople(cmd, append([]SideEffect{{target.Key, ownEvents}}, changes...), load, now)
	return written.sideEffects(append(changes, ofPeople...)), err
}

func sideEffectsByCommand(
	target *Aggregate, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load, now time.Time,
) ([]SideEffect, error) {
	at := timestamppb.New(now)
	switch {
	case corrects(cmd):
		return followCorrection(target, ownEvents, load, cmp.Or(cmd.OccurredAt, at))
	case cmd.GetStrikeDecision().GetMiscounted():
		return updateTasksOfOutcome(target, ownEvents, load, at)
	case cmd.GetCorrectSession() != nil:
		return markRaisedRoles(target, target.Key, cmd, ownEvents, load, now)
	}
	if corrected, ok := correctedSession(target.Key, cmd); ok {
		ended, err := endApproval(target, cmd, corrected, load, at)
		if err == nil && cmd.GetCorrectDecision() != nil {
			ofTasks, err := updateTasksOfOutcome(target, ownEvents, load, at)
			return append(ended, ofTasks...), err
		}
		if err != nil || target.Kind != Item {
			return ended, err
		}
		raised, err := markRaisedRoles(target, corrected, cmd, ownEvents, load, now)
		return append(ended, raised...), err
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_SetStandingRule:
		return applyDefaultVotingRule(target, c.SetStandingRule, ownEvents, load)
	case *commandv1.Command_ForgetWording:
		return noteErasedTexts(keysWithin(target.Key, Decision, c.ForgetWording.Decisions), at), nil
	case *commandv1.Command_MergeSeats:
		return lowerDuplicateHands(target.Key, c.MergeSeats, ownEvents[0].GetSeatsMerged(), load, at)
	case *commandv1.Command_EndMembership:
		ended := ownEvents[0].GetMembershipEnded()
		return leaveSessions(target.Key, c.EndMembership, ended, load, at)
	case *commandv1.Command_DeclareCapacity:
		return profileSideEffects(target.Key, c.DeclareCapacity, load, at)
	case *commandv1.Command_OpenQuestionnaire:
		return linkToItem(Key{Item, c.OpenQuestionnaire.Item}, target.ID, load, at)
	case *commandv1.Command_SendLetter:
		return sendRequests(ownEvents[0], load)
	case *commandv1.Command_TakeBackLetter:
		return unsendRequests(target.Initiative.Letters, c.TakeBackLetter.Letter, load, at, now)
	case *commandv1.Command_AnswerCircle:
		return noteTurnInRound(target, c.AnswerCircle, ownEvents[0].OccurredAt, load)
	case *commandv1.Command_OpenVoting, *commandv1.Command_RecordAgreement, *commandv1.Command_RecordOutsideDecision,
		*commandv1.Command_RecordMemberRequest:
		begun, begunErr := beginInSession(target, cmd, ownEvents[0].OccurredAt, load)
		replaced, replacedErr := giveWay(target, cmd, ownEvents, load, cmp.Or(cmd.OccurredAt, at))
		ofTasks, tasksErr := updateTasksOfOutcome(target, ownEvents, load, ownEvents[0].OccurredAt)
		return append(append(replaced, begun), ofTasks...), cmp.Or(begunErr, replacedErr, tasksErr)
	case *commandv1.Command_TakeBackOutcome:
		if target.Decision.InPlaceOf != "" {
			return standAgain(target, ownEvents[0], load)
		}
		return takeBackTasks(target, load, ownEvents[0].OccurredAt)
	case *commandv1.Command_TakeTask, *commandv1.Command_ChangeTask, *commandv1.Command_EndTask,
		*commandv1.Command_ReviewTask, *commandv1.Command_ForgetParticipant:
		ofDecision, decisionErr := updateDecisionsOfTasks(target, cmd, ownEvents, load)
		ofMeeting, meetingErr := outdateApprovals(target.Key, cmd, ownEvents[0].AfterClose, load, at)
		return append(ofDecision, ofMeeting...), cmp.Or(decisionErr, meetingErr)
	case *commandv1.Command_RecordFollowUp, *commandv1.Command_TakeBackStep:
		ofGroup, groupErr := updateTasksOfOutcome(target, ownEvents, load, at)
		ofMeeting, meetingErr := outdateApprovals(target.Key, cmd, ownEvents[0].AfterClose, load, at)
		return append(ofGroup, ofMeeting...), cmp.Or(groupErr, meetingErr)
	case *commandv1.Command_DescribeItem:
		return outdateApprovalsOfDraft(ownEvents[0].AfterClose, at), nil
	case *commandv1.Command_CountAgreementAnswers:
		return lapseIfDenied(target, ownEvents, load, at)
	case *commandv1.Command_CorrectAttendance:
		return correctOutcomes(target, cmd, ownEvents, load, now)
	case *commandv1.Command_CloseSession, *commandv1.Command_CallOffSession:
		return changeVotes(target, (*decision.State).Stop, load, at)
	case *commandv1.Command_ReopenSession:
		return changeVotes(target, (*decision.State).Resume, load, at)
	}

	return nil, nil
}

func beginInSession(vote *Aggregate, cmd *commandv1.Command, at *timestamppb.Timestamp, load Load) (SideEffect, error) {
	var facts []proto.Message
	var err error
	if cmd.GetRecordMemberRequest() == nil {
		facts, err = addAbsentAuthors(vote, itemBeingDecided(vote, cmd), load)
	}
	mended, sidesErr := sidesBeforeFirstOutcome(vote, load)
	facts = append(slices.Concat(mended, facts), &eventv1.VoteBegun{Decision: vote.ID})
	return SideEffect{Key: vote.sessionKey(), Events: decider.Events(at, facts...)}, cmp.Or(err, sidesErr)
}

func changeVotes(
	meeting *Aggregate, change func(*decision.State) proto.Message, load Load, at *timestamppb.Timestamp,
) (changes []SideEffect, err error) {
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}
		if fact := change(vote.Decision); fact != nil {
			changes = append(changes, SideEffect{key, decider.Events(at, fact)})
		}
	}

	return changes, nil
}

func voteKeys(meeting *Aggregate) (keys []Key) {
	for _, id := range meeting.Session.Votes {
		keys = append(keys, Key{Decision, id})
	}
	return keys
}

func profileSideEffects(
	groupKey Key, c *commandv1.DeclareCapacity, load Load, at *timestamppb.Timestamp,
) ([]SideEffect, error) {
	if c.Session == "" {
		return nil, nil
	}

	meeting, err := loadWithin(groupKey, Key{Session, c.Session}, load)
	if err != nil {
		return nil, err
	}

	group, err := load(groupKey)
	if err != nil {
		return nil, err
	}

	profile := decision.Capacity{Constituency: c.Constituency, EmployedByDepartment: c.EmployedByDepartment}
	profileEventForVote := func(vote *decision.State) proto.Message {
		if fact := vote.NoteCapacity(c.Participant, profile, group.Initiative.ShowsSide(c.Participant)); fact != nil {
			return fact
		}
		return nil // an untyped nil, because a nil pointer would make the interface non-nil
	}
	return changeVotes(meeting, profileEventForVote, load, at)
}

// applyDefaultVotingRule returns the side effects that apply a group's new default voting rule to past decisions from
// imported minutes. ruleEvents are the events that set the rule.
func applyDefaultVotingRule(
	group *Aggregate, c *commandv1.SetStandingRule, ruleEvents []*eventv1.Event, load Load,
) (changes []SideEffect, err error) {
	groupWithRule := group.after(ruleEvents)
	for _, key := range keysWithin(group.Key, Decision, c.Decisions) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}
		if vote.Decision.Phase != decision.Closed {
			continue
		}

		meeting, err := load(key.sessionKey())
		if err != nil {
			return nil, err
		}
		if fact := vote.Decision.DefaultRuleEvent(VoteContext(groupWithRule, meeting)); fact != nil {
			// Date the event at the start of the vote, because the group already followed its default rule in that
			// vote. The commit keeps today's date.
			voteOpenedAt := timestamppb.New(vote.Decision.OpenedAt)
			changes = append(changes, SideEffect{Key: key, Events: decider.Events(voteOpenedAt, fact)})
		}
	}

	return changes, nil
}

// InvolvesOtherAggregates reports whether a command changes aggregates other than its own, or needs them to stay
// unchanged while it is handled.
func InvolvesOtherAggregates(cmd *commandv1.Command) bool {
	return cmd.WrittenIn != "" || involvesOthers(cmd)
}

func involvesOthers(cmd *commandv1.Command) bool {
	if len(sessionsToUpdate(cmd)) > 0 {
		return true
	}

	switch cmd.Of.(type) {
	case *commandv1.Command_SetStandingRule, *commandv1.Command_ForgetWording,
		*commandv1.Command_MergeSeats, *commandv1.Command_SplitSeats,
		*commandv1.Command_EndMembership:
		return true
	case *commandv1.Command_RecordAgreement, *commandv1.Command_RecordOutsideDecision, *commandv1.Command_TakeBackOutcome:
		return true
	case *commandv1.Command_CountAgreementAnswers, *commandv1.Command_SendLetter, *commandv1.Command_TakeBackLetter:
		return true
	case *commandv1.Command_RecordMemberRequest:
		return !isImport(cmd)
	case *commandv1.Command_DescribeItem:
		return cmd.GetDescribeItem().InSession != ""
	case *commandv1.Command_TakeTask, *commandv1.Command_ChangeTask, *commandv1.Command_EndTask,
		*commandv1.Command_ReviewTask, *commandv1.Command_ForgetParticipant:
		return true
	case *commandv1.Command_RecordFollowUp, *commandv1.Command_TakeBackStep:
		return reportingSession(cmd) != "" || mayGiveUpOrResume(cmd)
	case *commandv1.Command_CorrectAttendance, *commandv1.Command_CorrectSession:
		return true
	case *commandv1.Command_AnswerCircle:
		return !cmd.GetAnswerCircle().Passed
	case *commandv1.Command_DeclareCapacity:
		return cmd.GetDeclareCapacity().Session != ""
	case *commandv1.Command_OpenQuestionnaire:
		return cmd.GetOpenQuestionnaire().Item != ""
	case *commandv1.Command_PoseDecision, *commandv1.Command_CorrectDecision, *commandv1.Command_StrikeDecision,
		*commandv1.Command_CorrectContributions:
		return true
	case *commandv1.Command_OpenVoting,
		*commandv1.Command_CloseSession, *commandv1.Command_ReopenSession, *commandv1.Command_CallOffSession:
		return !isImport(cmd) // imported minutes have a separate command for each change
	}

	return false
}

// RelatedKeys returns the keys of the other aggregates that a command changes or depends on, so that the ledger can
// lock them. load may return outdated states, so the locks only make conflicts rarer. Consistency comes from the
// sequence checks when the events are appended.
func RelatedKeys(target Key, cmd *commandv1.Command, load Load) ([]Key, error) {
	keys, err := keysOfOthers(target, cmd, load)
	if cmd.WrittenIn != "" {
		keys = append(keys, keysWithin(target, Session, []string{cmd.WrittenIn})...)
	}
	return keys, err
}

func keysOfOthers(target Key, cmd *commandv1.Command, load Load) ([]Key, error) {
	if !involvesOthers(cmd) {
		return nil, nil
	}

	if corrected, ok := correctedSession(target, cmd); ok {
		return []Key{corrected}, corrected.checkSameInitiative(target)
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_MergeSeats, *commandv1.Command_SplitSeats:
		return keysOfMerge(target, cmd, load)
	case *commandv1.Command_ForgetWording:
		return keysWithin(target, Decision, c.ForgetWording.Decisions), nil
	case *commandv1.Command_EndMembership:
		return keysWithin(target, Session, c.EndMembership.Sessions), nil
	case *commandv1.Command_PoseDecision, *commandv1.Command_OpenVoting, *commandv1.Command_RecordAgreement,
		*commandv1.Command_RecordOutsideDecision, *commandv1.Command_RecordMemberRequest,
		*commandv1.Command_CountAgreementAnswers:
		return []Key{target.sessionKey()}, nil
	case *commandv1.Command_TakeBackOutcome:
		groupKey := target.groupKey()
		return []Key{groupKey}, nil
	case *commandv1.Command_TakeTask, *commandv1.Command_ChangeTask, *commandv1.Command_EndTask,
		*commandv1.Command_ReviewTask, *commandv1.Command_ForgetParticipant:
		group, err := load(target)
		if err != nil {
			return nil, err
		}
		return append(decisionsOfTasks(group, withTaskNumber(group, cmd)),
			keysWithin(target, Session, []string{reportingSession(cmd)})...), nil
	case *commandv1.Command_RecordFollowUp, *commandv1.Command_TakeBackStep:
		keys := keysWithin(target, Session, []string{reportingSession(cmd)})
		if groupKey := target.groupKey(); mayGiveUpOrResume(cmd) {
			keys = append(keys, groupKey)
		}
		return keys, nil
	case *commandv1.Command_AnswerCircle:
		meeting, err := load(target)
		if err != nil {
			return nil, err
		}
		return keysWithin(target, Item, []string{meeting.Session.RoundItem()}), nil
	case *commandv1.Command_SendLetter, *commandv1.Command_TakeBackLetter:
		return keysOfLetter(target, cmd, load)
	case *commandv1.Command_OpenQuestionnaire:
		itemKey := Key{Item, c.OpenQuestionnaire.Item}
		return []Key{itemKey}, itemKey.check()
	case *commandv1.Command_DeclareCapacity:
		if c.DeclareCapacity.Session == "" {
			return nil, nil
		}
		meeting, err := loadWithin(target, Key{Session, c.DeclareCapacity.Session}, load)
		if err != nil {
			return nil, err
		}
		return append([]Key{meeting.Key}, voteKeys(meeting)...), nil
	case *commandv1.Command_SetStandingRule:
		var keys []Key
		for _, id := range c.SetStandingRule.Decisions {
			voteKey := Key{Decision, id}
			if voteKey.check() == nil {
				keys = append(keys, voteKey)
			}
		}
		return keys, nil
	case *commandv1.Command_CloseSession, *commandv1.Command_ReopenSession, *commandv1.Command_CallOffSession:
		meeting, err := load(target)
		if err != nil {
			return nil, err
		}
		return voteKeys(meeting), nil
	}

	return nil, nil
}
