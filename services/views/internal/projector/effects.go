package projector

import (
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// effects is a set of things that an event can make outdated, or that it asks of the projector.
type effects uint8

const (
	// sessionRoles are the roles in the decisions of a session. Like sessionSummary, it counts only for a session's events.
	sessionRoles effects = 1 << iota
	sessionSummary
	itemSummary
	// turnout is that of the initiative's open votes.
	turnout
	// homePages are those of anyone other than the event's author. Open home pages reload only for this effect.
	homePages
	listEntries
	// highVolume marks what many people in a meeting cause within seconds. Clients may learn of it with a delay.
	highVolume

	usual = sessionRoles | sessionSummary | homePages | listEntries
)

// eventEffects is the one list from which the projector learns which events it needs. It names only the exceptions, so
// that a new event recomputes too much rather than too little.
func eventEffects(event *eventv1.Event) effects {
	switch event.Fact.(type) {
	case *eventv1.Event_BallotCast, *eventv1.Event_AdviceGiven, *eventv1.Event_HandRaised, *eventv1.Event_HandLowered,
		*eventv1.Event_ParticipantSeated, *eventv1.Event_ParticipantLeft:
		return highVolume | sessionRoles | sessionSummary
	case *eventv1.Event_ParticipantEnrolled, *eventv1.Event_ConsentStated:
		return highVolume | usual
	case *eventv1.Event_ItemMarked:
		return highVolume

	case *eventv1.Event_ItemProposed, *eventv1.Event_ItemAdmitted, *eventv1.Event_ItemRefused,
		*eventv1.Event_ItemWithdrawn, *eventv1.Event_ItemDescribed, *eventv1.Event_SourcesStated:
		return usual | itemSummary
	case *eventv1.Event_SeatsMerged, *eventv1.Event_SeatsSplit:
		return usual | turnout

	case *eventv1.Event_ContributionRecorded, *eventv1.Event_ContributionWorded, *eventv1.Event_FloorGiven,
		*eventv1.Event_FloorReturned, *eventv1.Event_AnswersSubmitted, *eventv1.Event_PresenceNoted,
		*eventv1.Event_TutorChosen, *eventv1.Event_AgreementAnswered:
		return usual &^ homePages

	// A session's summary names its votes, and the items that were reached or have notes.
	case *eventv1.Event_SessionDescribed, *eventv1.Event_DateChosen, *eventv1.Event_MinutesAdopted,
		*eventv1.Event_CurrentItemSet, *eventv1.Event_ParagraphWritten, *eventv1.Event_ParagraphRemoved,
		*eventv1.Event_NotesForgotten, *eventv1.Event_NotesMoved, *eventv1.Event_VoteBegun:
		return sessionSummary | homePages | listEntries
	case *eventv1.Event_SessionPaused, *eventv1.Event_SessionResumed,
		*eventv1.Event_MinutesApproved, *eventv1.Event_MinutesSent, *eventv1.Event_SessionCalledOff,
		*eventv1.Event_ClarityAsked, *eventv1.Event_ClarityGiven, *eventv1.Event_CircleBegun,
		*eventv1.Event_CircleAnswered, *eventv1.Event_TemperatureTaken, *eventv1.Event_WritingBegun,
		*eventv1.Event_NoteWritten, *eventv1.Event_WritingEnded, *eventv1.Event_DocumentAdded,
		*eventv1.Event_DocumentWithdrawn, *eventv1.Event_DocumentHidden, *eventv1.Event_DocumentForgotten,
		*eventv1.Event_DatesAsked, *eventv1.Event_DatesAnswerTakenBack, *eventv1.Event_DatesAnswerMerged,
		*eventv1.Event_DatesEnded, *eventv1.Event_ItemPostponed:
		return homePages | listEntries
	case *eventv1.Event_TutorCalled, *eventv1.Event_DatesAnswered:
		return listEntries
	}

	return usual
}

func (e effects) has(effect effects) bool { return e&effect != 0 }

func affects(commit *eventv1.Commit, effect effects) bool {
	return slices.ContainsFunc(commit.Events, func(event *eventv1.Event) bool { return eventEffects(event).has(effect) })
}
