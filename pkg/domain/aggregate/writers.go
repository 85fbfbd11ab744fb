package aggregate

import (
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says whether only minutes files without a version have written a meeting (docs/minutes.md, "Correcting with a file").

// IsWrittenInTavolo reports whether a person or a program has written a session, one of its decisions, or what was said
// in it about an item. sessionID is the session's full id.
func (a *Aggregate) IsWrittenInTavolo(sessionID string) bool {
	return slices.Contains(a.writtenInTavolo, sessionID) || slices.Contains(a.writtenInTavolo, everySession)
}

// everySession stands for all sessions of an item, whose files share its documents.
const everySession = "*"

// noteWriter takes a commit that has just been folded.
func (a *Aggregate) noteWriter(seq uint64, commit *eventv1.Commit) {
	note := func(sessionID string) {
		if !a.IsWrittenInTavolo(sessionID) {
			a.writtenInTavolo = append(slices.Clip(a.writtenInTavolo), sessionID)
		}
	}

	switch capacity := commit.Actor.GetCapacity(); {
	case capacity == eventv1.Capacity_CAPACITY_IMPORT && !commit.Actor.WithVersion, capacity == eventv1.Capacity_CAPACITY_CLERK:
	case a.Kind == Item:
		if slices.ContainsFunc(commit.Events, func(e *eventv1.Event) bool { return e.GetAttachmentRemoved() != nil }) {
			note(everySession)
		}
		for sessionID, saidSeq := range a.Item.SaidSeq {
			if saidSeq == seq {
				note(sessionID)
			}
		}
	case len(a.writtenInTavolo) > 0, a.Kind != Session && a.Kind != Decision, !isWriting(commit.Events):
	case a.Kind == Session:
		note(a.ID)
	default:
		note(a.sessionKey().ID)
	}
}

// isWriting is false for what a correction with any file leaves as it is, or ends in the same way.
func isWriting(events []*eventv1.Event) (writes bool) {
	for _, event := range events {
		switch fact := event.Fact.(type) {
		case *eventv1.Event_MinutesAdopted: // an approval can also end the meeting
			return false
		case *eventv1.Event_MinutesApproved, *eventv1.Event_ApprovalLapsed, *eventv1.Event_ApprovalEnded,
			*eventv1.Event_MinutesSent, *eventv1.Event_StandingRuleApplied, *eventv1.Event_InquiryMade,
			*eventv1.Event_InquiryAnswered:
		case *eventv1.Event_ActRecorded:
			writes = writes || fact.ActRecorded.Kind != eventv1.ActKind_ACT_KIND_SENT
		default:
			writes = true
		}
	}
	return writes
}
