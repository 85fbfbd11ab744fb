package aggregate

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says when a decision leaves its group (docs/rules/names.md). A program is a client with the operator's token.

// conduct says who led a meeting, and who wrote what belongs to it.
type conduct struct {
	// openedByProgram is set only for a meeting.
	openedByProgram bool
	// personLedSeq is the last commit in which a facilitator or a stand-in recorded more than a ballot or a side. Of a
	// group's commits, only those about tasks count.
	personLedSeq   uint64
	wordedByPerson bool
	// isOfEarlierVersion is true if the decision was posed when no meeting could end without a confirmation.
	isOfEarlierVersion bool
	// wasReleased stays true for a meeting that is reopened. isReplaced is true if a person has corrected the released
	// vote, or another outcome has taken its id.
	wasReleased, isReplaced bool
	// releasedSeq is the last commit that closed a meeting with a confirmed end.
	releasedSeq uint64
	// isMoreThanTrial is true if a decision was ever anything but an agreement, or was struck instead of taken back. Its
	// state forgets both.
	isMoreThanTrial bool
}

func (c *conduct) apply(kind Kind, seq uint64, commit *eventv1.Commit) {
	capacity := commit.Actor.GetCapacity()
	isProgram, isPerson := capacity == eventv1.Capacity_CAPACITY_OPERATOR, capacity == eventv1.Capacity_CAPACITY_FACILITATOR
	isCorrection := false

	for _, event := range commit.Events {
		switch event.Fact.(type) {
		case *eventv1.Event_BallotCast, *eventv1.Event_CapacityNoted, *eventv1.Event_SidesAdded,
			*eventv1.Event_AttendeeMerged, *eventv1.Event_ElectorMerged, *eventv1.Event_ElectorSplit,
			*eventv1.Event_DoubleBallotsNoted, *eventv1.Event_OutcomeTextErased:
			continue
		case *eventv1.Event_SessionOpened:
			c.openedByProgram = isProgram
		case *eventv1.Event_SessionClosed:
			if !event.GetSessionClosed().Unconfirmed {
				c.wasReleased, c.releasedSeq = true, seq
			}
		case *eventv1.Event_DecisionCorrected:
			isCorrection = true
		case *eventv1.Event_DecisionPosed:
			c.wordedByPerson, c.isOfEarlierVersion = c.wordedByPerson || !isProgram, commit.Method == 0
			c.isReplaced = c.isReplaced || c.wasReleased && (isPerson || !isCorrection)
		case *eventv1.Event_CharterWritten:
			isAgreement := event.GetCharterWritten().Charter.GetRule().GetMethod() == eventv1.Method_METHOD_AGREEMENT
			c.isMoreThanTrial = c.isMoreThanTrial || !isAgreement
		case *eventv1.Event_DecisionStruck:
			c.isMoreThanTrial = c.isMoreThanTrial || !event.GetDecisionStruck().TakenBack
		case *eventv1.Event_ProposalAmended:
			c.wordedByPerson = c.wordedByPerson || !isProgram
		case *eventv1.Event_VoteReleased:
			c.wasReleased, c.isReplaced = true, false
		}

		if isPerson && (kind != Initiative || event.GetTaskTaken() != nil || event.GetTaskReviewed() != nil) {
			c.personLedSeq = seq
		}
	}
}

func (c conduct) isReleased() bool { return c.wasReleased && !c.isReplaced }

// WordingWaits reports whether the texts of a decision stay in the group for now. Imported decisions do not wait,
// because their meeting is over even if the minutes state no end.
func (a *Aggregate) WordingWaits(meeting *session.State) bool {
	vote := a.Decision
	isImported := (vote.OpenedSeq > 0 || vote.Phase == decision.Asked) && !vote.HeldLive()
	return !meeting.IsReleased() && !isImported && !a.conduct.isReleased()
}

// ReplacesReleasedVote reports whether a vote left its group before the end of its meeting, and its present wording
// did not.
func (a *Aggregate) ReplacesReleasedVote() bool { return a.conduct.isReplaced }

// releaseProgramsVote returns the event that follows these if they close a program's vote.
func releaseProgramsVote(vote, meeting *Aggregate, cmd *commandv1.Command, events []*eventv1.Event) []*eventv1.Event {
	isPrograms := meeting.conduct.openedByProgram && !vote.conduct.wordedByPerson
	closing := slices.IndexFunc(events, func(e *eventv1.Event) bool { return e.GetVotingClosed() != nil })
	if !isPrograms || closing < 0 || vote.Decision.Phase != decision.Open || cmd.GetCorrectDecision() != nil ||
		!vote.WordingWaits(meeting.Session) {
		return nil
	}
	return decider.Events(events[closing].OccurredAt, &eventv1.VoteReleased{})
}

// releaseVote decides ReleaseVote. It refuses nothing, because the vote may have changed since the server looked.
func releaseVote(vote, meeting *Aggregate, now time.Time) []*eventv1.Event {
	if vote.Decision.Phase != decision.Closed || vote.Decision.IsRecordedWhole() || !vote.WordingWaits(meeting.Session) {
		return nil
	}
	return decider.Events(timestamppb.New(now), &eventv1.VoteReleased{})
}

// endNeedsConfirmation reports whether a person must confirm that an idle meeting is over. That is not so if a program
// led all of it, unless the end would publish what an earlier version has kept back.
func endNeedsConfirmation(meeting *Aggregate, load Load) (bool, error) {
	if !meeting.conduct.openedByProgram {
		return true, nil
	}

	items := keysWithin(meeting.Key, Item, meeting.Session.Items)
	for _, key := range slices.Concat([]Key{meeting.Key, meeting.groupKey()}, items, voteKeys(meeting)) {
		part, err := load(key)
		if err != nil {
			return true, err
		}
		if part.conduct.personLedSeq > meeting.Session.OpenedSeq || part.conduct.wordedByPerson || wasKeptBack(part, meeting) {
			return true, nil
		}
	}
	return false, nil
}

func wasKeptBack(vote, meeting *Aggregate) bool {
	return vote.conduct.isOfEarlierVersion && vote.WordingWaits(meeting.Session) &&
		(vote.Decision.Phase == decision.Closed || vote.Decision.Phase == decision.Asked)
}
