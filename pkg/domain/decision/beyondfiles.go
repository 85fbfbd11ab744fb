package decision

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A minutes file says less about an outcome than Tavolo recorded. This file keeps the rest through a file's correction,
// because findings rest on it.

// keepWhatFilesLack completes the events of a file's correction, which lead to the state corrected.
func (s *State) keepWhatFilesLack(events []*eventv1.Event, corrected *State) {
	for _, event := range events {
		if written := event.GetCharterWritten(); written.GetCharter() != nil {
			written.Charter = s.withTermsBeyondFiles(written.Charter, corrected.Acts)
		}
		if ballot := event.GetBallotCast(); ballot != nil && s.Ballots[ballot.Participant].Origin == originEntered {
			ballot.Origin, ballot.EnteredBy = originEntered, s.Ballots[ballot.Participant].EnteredBy
		}
	}

	// A file poses each outcome at the opening of its meeting and closes it at the end, to the second.
	isWithinMeeting := s.ClosedAt.Unix() >= corrected.PosedAt.Unix() && s.ClosedAt.Unix() <= corrected.ClosedAt.Unix()
	if s.hasOutcome() && s.Phase == corrected.Phase && isWithinMeeting {
		s.keepInstants(events)
	}
}

func (s *State) keepInstants(events []*eventv1.Event) {
	at := s.PosedAt
	for _, event := range events {
		switch event.Fact.(type) {
		case *eventv1.Event_ActRecorded:
			continue
		case *eventv1.Event_VotingOpened:
			at = s.OpenedAt
		case *eventv1.Event_BallotCast, *eventv1.Event_TallyReported, *eventv1.Event_VotingClosed, *eventv1.Event_MemberAsked:
			at = s.ClosedAt
		}
		event.OccurredAt = timestamppb.New(at)
	}
}

// withTermsBeyondFiles adds the terms for which a file has no key, as far as they fit its other terms and its acts.
func (s *State) withTermsBeyondFiles(stated *eventv1.Charter, acts []Act) *eventv1.Charter {
	terms, old := proto.CloneOf(stated), s.Charter
	terms.RolePromised, terms.RoleAsked = old.GetRolePromised(), old.GetRoleAsked()
	terms.OnSlips = old.GetOnSlips() && terms.Secret

	statesDue := func(a Act) bool { return a.Due == old.GetDue() && a.Owner == old.GetImplementer() }
	if old.GetDue() == "" || slices.ContainsFunc(acts, statesDue) {
		terms.Implementer, terms.Due = old.GetImplementer(), old.GetDue()
	}
	return terms
}
