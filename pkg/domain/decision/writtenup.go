package decision

import (
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/followup"
)

// This file has what differs for the outcomes of a meeting that is written up later (docs/rules/writing-up.md).

// SendBy returns until when a request may stay unsent before that is a finding.
func (s *State) SendBy() time.Time { return s.notBeforeWritingUp(s.ClosedAt).Add(SendWithin) }

func (s *State) notBeforeWritingUp(at time.Time) time.Time {
	if at.Before(s.WrittenUpAt) {
		return s.WrittenUpAt
	}
	return at
}

// reachedMemberAt returns since when the member who answers has had the request. She cannot read it before it is written
// up, unless the notes say that she was given it, or replied.
func (s *State) reachedMemberAt(h followup.History) time.Time {
	for _, step := range []*followup.Act{h.Sending, h.FirstReply} {
		if step != nil && step.At.Before(s.WrittenUpAt) {
			return step.At
		}
	}
	return s.notBeforeWritingUp(s.askedSince())
}

func (s *State) hasCount() bool { return len(s.Ballots) > 0 || s.ReportedTotals() != nil }

func (s *State) hasSameTotals(other *State) bool {
	return proto.Equal(s.ReportedTotals(), other.ReportedTotals())
}
