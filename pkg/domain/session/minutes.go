package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/edition"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles the approval of a session's minutes, by individual participants and by the group
// (docs/rules/ownership.md, section 10).

// Adoption is the group's approval of a session's minutes. The zero value means that the minutes are still a draft.
type Adoption struct {
	At time.Time
	// BySession is the id of the later session that approved the minutes. It is empty if a majority of the attendees
	// approved them individually.
	BySession string
	// Seq and RecordedAt identify the commit of the approval. The minutes show the record up to it.
	Seq        uint64
	RecordedAt time.Time
	// IsOfEarlierVersion is true of minutes that also told what was sent, and must keep these words.
	IsOfEarlierVersion bool
	// HasFormerRoleNames is true of minutes that said "None" where the pages say "No say", and must keep that word.
	HasFormerRoleNames bool
	// IsUnexplained is true of minutes that version 1.4.0 or an earlier one approved. See MinutesAdopted.Explained.
	IsUnexplained bool
	// Edition numbers the wording that the group approved. See MinutesAdopted.Edition.
	Edition uint32
}

// MinutesApproved reports whether the group has approved the minutes.
func (s *State) MinutesApproved() bool { return !s.Adoption.At.IsZero() }

// approveMinutes emits an event even if the attendee has approved before. The minutes may have changed since then
// through an agenda item or a decision, and the session's state cannot see such changes.
func (s *State) approveMinutes(c *commandv1.ApproveMinutes) (proto.Message, error) {
	if s.Phase != Closed {
		return nil, decider.Refuse("session/not-closed")
	}
	if s.End.Unconfirmed { // half of the evening may still be on a laptop
		return nil, decider.Refuse("session/end-unconfirmed")
	}
	if !s.hasAttended(c.Participant) {
		return nil, decider.Refuse("session/had-no-seat", "participant", c.Participant)
	}
	return &eventv1.MinutesApproved{Participant: c.Participant}, nil
}

// hasAttended reports whether the participant came to the session. It is false for a duplicate that was merged into
// another participant.
func (s *State) hasAttended(participant string) bool {
	i := s.attendeeIndex(participant)
	return i >= 0 && s.Seats[i].Attended()
}

func (s *State) storeApproval(participant string, seq uint64) {
	if i := slices.IndexFunc(s.Approvals, func(a Approval) bool { return a.Participant == participant }); i >= 0 {
		s.Approvals[i].Seq = seq
		return
	}
	s.Approvals = append(s.Approvals, Approval{Participant: participant, Seq: seq})
}

// MajorityApprovesWith reports whether more than half of the attendees approve the minutes, counting the given
// participant as approving. changedSeq is the log sequence of the last change to the minutes. Approvals from before
// that change do not count.
func (s *State) MajorityApprovesWith(participant string, changedSeq uint64) bool {
	approvalCount := 1
	for _, approver := range s.ApprovedSince(changedSeq) {
		if approver != participant && s.hasAttended(approver) {
			approvalCount++
		}
	}

	attendeeCount := 0
	for _, seat := range s.Seats {
		if seat.Attended() {
			attendeeCount++
		}
	}
	for _, count := range s.Unnamed {
		attendeeCount += int(count)
	}

	return 2*approvalCount > attendeeCount
}

// ApprovedSince returns who has approved the minutes since they last changed. A person who joined twice is listed once.
func (s *State) ApprovedSince(changedSeq uint64) (people []string) {
	for _, approval := range s.Approvals {
		if person := s.FirstSeat(approval.Participant); approval.Seq > changedSeq && !slices.Contains(people, person) {
			people = append(people, person)
		}
	}
	return people
}

// AdoptMinutes returns the event that records that a later session approved this session's minutes. It returns nil if
// the minutes are already approved.
func (s *State) AdoptMinutes(laterID string, later *State, now time.Time) (proto.Message, error) {
	switch {
	case s.Phase != Closed:
		return nil, decider.Refuse("session/not-closed")
	case s.MinutesApproved():
		return nil, nil
	case later.Phase != Open && later.Phase != Closed:
		return nil, decider.Refuse("session/not-open")
	case !s.OpenedAt.Before(later.OpenedAt):
		return nil, decider.Refuse("session/not-later")
	}

	approvedAt := now
	if later.Phase == Closed { // the approval is being recorded afterwards
		approvedAt = later.OpenedAt
	}
	return &eventv1.MinutesAdopted{
		InSession: laterID, ApprovedAt: timestamppb.New(approvedAt), OnlyAgreed: true, RolesAsOnPages: true, Explained: true,
		Edition: edition.Current,
	}, nil
}

// TakeBackAdoption returns the event that undoes a later session's approval, or nil if that session recorded none.
func (s *State) TakeBackAdoption(laterID string) proto.Message {
	if s.Adoption.BySession != laterID && s.Lapse.GetInSession() != laterID {
		return nil
	}
	return &eventv1.ApprovalEnded{}
}

// ReviewsPreviousMinutes reports whether this session should begin by approving the minutes of the previous session. It
// is false for a cancelled session, and for a breakout session within a larger meeting. The views also leave out a
// public event.
func (s *State) ReviewsPreviousMinutes() bool { return s.PartOf == "" && s.Phase != CalledOff }

// HeldLive reports whether the session was opened in Tavolo, and not by imported minutes.
func (s *State) HeldLive() bool { return !s.OpenedAt.IsZero() && !s.isImported }

func (s *State) markMinutesSent() (proto.Message, error) {
	switch {
	case s.Phase != Closed:
		return nil, decider.Refuse("session/not-closed")
	case s.MinutesSent:
		return nil, nil
	}
	return &eventv1.MinutesSent{}, nil
}
