package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles a meeting in progress: its current agenda item and its breaks.

func (s *State) setCurrentItem(item string) (proto.Message, error) {
	if err := s.RequireOpen(); err != nil {
		return nil, err
	}

	switch {
	case item != "" && !slices.Contains(s.Items, item):
		return nil, decider.Refuse("session/not-on-the-agenda", "item", item)
	case item == s.CurrentItem:
		return nil, nil
	}

	return &eventv1.CurrentItemSet{Item: item}, nil
}

func (s *State) pause() (proto.Message, error) {
	if err := s.RequireOpen(); err != nil || s.Paused {
		return nil, err
	}
	return &eventv1.SessionPaused{}, nil
}

func (s *State) resume() (proto.Message, error) {
	if err := s.RequireOpen(); err != nil || !s.Paused {
		return nil, err
	}
	return &eventv1.SessionResumed{}, nil
}

func (s *State) evolveProgress(f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_CurrentItemSet:
		s.CurrentItem = e.CurrentItemSet.Item
		s.Unclear, s.Circle = 0, nil
		_, wasDiscussedBefore := s.ReachedAt(s.CurrentItem)
		if s.CurrentItem != "" && !wasDiscussedBefore {
			s.Reached = append(s.Reached, Reached{Item: s.CurrentItem, At: at})
		}
		s.endActivities(at, ActivityUnclear, ActivityWriting, ActivityRound, ActivityCheckIn, ActivityCheckOut)
		if s.Phase == Closed { // it arrived after the close
			s.CurrentItem = ""
		}
	case *eventv1.Event_SessionPaused:
		s.Paused = true
		s.beginActivity(ActivityBreak, "", at)
	case *eventv1.Event_SessionResumed:
		s.Paused, s.ResumedAt = false, at
		s.endActivities(at, ActivityBreak)
	case *eventv1.Event_MinutesApproved:
		s.storeApproval(e.MinutesApproved.Participant, f.Seq)
	case *eventv1.Event_MinutesSent:
		s.MinutesSent = true
	case *eventv1.Event_MinutesAdopted:
		s.Adoption = Adoption{
			At: e.MinutesAdopted.ApprovedAt.AsTime(), BySession: e.MinutesAdopted.InSession,
			Seq: f.Seq, RecordedAt: f.RecordedAt, IsOfEarlierVersion: !e.MinutesAdopted.OnlyAgreed,
			HasFormerRoleNames: !e.MinutesAdopted.RolesAsOnPages, IsUnexplained: !e.MinutesAdopted.Explained,
			Edition: e.MinutesAdopted.Edition,
		}
		s.UnreadAnswers, s.Lapse = e.MinutesAdopted.UnreadAnswers, nil
	case *eventv1.Event_ApprovalLapsed:
		s.Adoption, s.Lapse = Adoption{}, e.ApprovalLapsed
	case *eventv1.Event_VoteBegun:
		if !slices.Contains(s.Votes, e.VoteBegun.Decision) {
			s.Votes = append(s.Votes, e.VoteBegun.Decision)
		}
	case *eventv1.Event_SessionCalledOff:
		s.Phase = CalledOff
		s.CalledOffAt, s.CalledOffBecause = at, f.SealedText("reason", e.SessionCalledOff.Reason)
	}
}

func (s *State) stopProceedings(at time.Time) {
	s.CurrentItem, s.Paused = "", false
	s.Unclear, s.Circle, s.Calls = 0, nil, nil
	s.endActivities(at, ActivityUnclear, ActivityWriting, ActivityRound, ActivityCheckIn, ActivityCheckOut, ActivityBreak)
}

// setItemAndPauseIfValid sets the current agenda item and the paused flag. It clears both instead if the session is not
// open, and clears the item if it is not on the agenda.
func (s *State) setItemAndPauseIfValid(item string, paused bool) {
	s.Paused = paused && s.Phase == Open
	s.CurrentItem = ""
	if s.Phase == Open && slices.Contains(s.Items, item) {
		s.CurrentItem = item
	}
}

// Reached records the moment at which a meeting reached an agenda item, that is, first began to discuss it.
type Reached struct {
	Item string
	At   time.Time
}

// ReachedAt returns when the meeting first began to discuss an agenda item. ok is false if it has not reached the item.
func (s *State) ReachedAt(item string) (at time.Time, ok bool) {
	discussedIndex := slices.IndexFunc(s.Reached, func(r Reached) bool { return r.Item == item })
	if discussedIndex < 0 {
		return time.Time{}, false
	}
	return s.Reached[discussedIndex].At, true
}
