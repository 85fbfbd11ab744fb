package decision

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file lets a later meeting replace an agreement that a member denied (docs/rules/agreements.md).

// IsDenied reports whether a member says that the agreement did not happen as recorded, and it still stands.
func (s *State) IsDenied() bool { return s.label() == LabelQuestioned }

// AskedAgainIn returns the full id of the session that asked the group again about a denied agreement, or "".
func (s *State) AskedAgainIn() string {
	if i := slices.IndexFunc(s.Acts, followup.HasSuccessor); i >= 0 {
		return s.Acts[i].InSession
	}
	return ""
}

func recordAskedAgain(s *State, c *commandv1.RecordFollowUp) ([]proto.Message, error) {
	remaining, undoing := s.takeBack(func(a Act) bool {
		return followup.HasSuccessor(a) && a.InSession == c.InSession && !IsTakenOver(s)
	}, c.InSession)
	switch {
	case c.Undo:
		return undoing, nil
	case c.InSession == "" || !remaining.IsDenied():
		return nil, decider.Refuse("decision/nothing-to-follow")
	case len(undoing) > 0:
		return nil, nil
	}

	replaced := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true, InSession: c.InSession}
	return []proto.Message{replaced}, nil
}
