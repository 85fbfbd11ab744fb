package jointdocument

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Decide returns the events that a command causes, or refuses the command.
func Decide(s *State, cmd *commandv1.Command, group Group, now time.Time) ([]*eventv1.Event, error) {
	payloads, err := dispatch(s, cmd, group)
	if err != nil || len(payloads) == 0 {
		return nil, err
	}
	return decider.Events(cmp.Or(cmd.OccurredAt, timestamppb.New(now)), payloads...), nil
}

func dispatch(s *State, cmd *commandv1.Command, group Group) ([]proto.Message, error) {
	if c := cmd.GetCreateJointDocument(); c != nil {
		switch {
		case s.Created:
			return nil, decider.Refuse("jointdocument/already-created")
		case c.Title.GetSealed() == nil:
			return nil, decider.Refuse("jointdocument/title-missing")
		}
		return []proto.Message{&eventv1.JointDocumentCreated{Title: c.Title.GetSealed(), Source: c.Source.GetSealed()}}, nil
	}

	if !s.Created {
		return nil, decider.Refuse("jointdocument/unknown")
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_WritePassage:
		return s.writePassage(c.WritePassage, group)
	case *commandv1.Command_MovePassage:
		return s.move(c.MovePassage, group)
	case *commandv1.Command_RemovePassage:
		return s.remove(c.RemovePassage, group)
	case *commandv1.Command_TablePassage:
		return s.putOnAgenda(c.TablePassage, group)
	case *commandv1.Command_PublishVersion:
		return s.publish(c.PublishVersion, group)
	case *commandv1.Command_StateEndorsement:
		return s.endorse(c.StateEndorsement, group)
	}

	return nil, decider.Refuse("jointdocument/not-its-command")
}

// writePassage replaces only the revisions that the author had seen, so two simultaneous edits are both kept.
func (s *State) writePassage(c *commandv1.WritePassage, group Group) ([]proto.Message, error) {
	authorIsMember := group.HasMember(c.By)
	hasNewText := c.Text.GetSealed() != nil
	isUnknownPassage := func(number uint32) bool { return number != 0 && s.passage(number) == nil }
	// Only an imported document may arrive with an agenda item or a status such as "agreed".
	setsAgendaItem, setsStatus := c.Item != "", c.Stated != eventv1.PassageStatus_PASSAGE_STATUS_UNSPECIFIED

	switch {
	case !authorIsMember:
		return nil, decider.Refuse("jointdocument/not-participant")
	case !hasNewText && len(c.Pieces) == 0:
		return nil, decider.Refuse("jointdocument/text-missing")
	case !s.piecesAreValid(c.Passage, c.Pieces, hasNewText):
		return nil, decider.Refuse("command/malformed")
	case isUnknownPassage(c.Passage), isUnknownPassage(c.After), !s.hasRevisions(c.Passage, c.Replaces):
		return nil, decider.Refuse("jointdocument/passage-unknown")
	case (setsAgendaItem || setsStatus) && !s.IsImported():
		return nil, decider.Refuse("jointdocument/without-source")
	case setsStatus && c.StatedIn.GetSealed() == nil:
		return nil, decider.Refuse("jointdocument/status-without-source")
	}
	if err := s.checkSize(c); err != nil {
		return nil, err
	}

	passageNumber := cmp.Or(c.Passage, uint32(len(s.Passages)+1)) // c.Passage is 0 for a new passage
	revisionNumber := uint32(len(s.Revisions()) + 1)
	return []proto.Message{&eventv1.PassageWritten{
		Passage: passageNumber, Number: revisionNumber, Text: c.Text.GetSealed(), Replaces: c.Replaces, After: c.After,
		By: c.By, Item: c.Item, Stated: c.Stated, StatedIn: c.StatedIn.GetSealed(), Pieces: c.Pieces,
	}}, nil
}

func (s *State) hasRevisions(passage uint32, numbers []uint32) bool {
	isUnknown := func(number uint32) bool { return !s.hasRevision(passage, number) }
	return !slices.ContainsFunc(numbers, isUnknown)
}

func (s *State) hasRevision(passage, number uint32) bool {
	return number > 0 && int(number) <= len(s.Revisions()) && s.Revision(number).Passage == passage
}

// piecesAreValid checks the byte ranges (pieces) from which a new revision of a passage is assembled. Each range must
// be non-empty and must point into a revision of the same passage. If allowNewText is true, a range may also point into
// the new revision itself, which has the number 0.
func (s *State) piecesAreValid(passage uint32, pieces []*eventv1.PassagePiece, allowNewText bool) bool {
	for _, piece := range pieces {
		revisionNumber := piece.Revision()
		isNewText := revisionNumber == 0 && allowNewText
		if !isNewText && !s.hasRevision(passage, revisionNumber) {
			return false
		}
		if piece.GetStart() >= piece.GetEnd() {
			return false
		}
		if !s.piecesAreValid(passage, piece.Replaces, false) { // the words that a piece replaces cannot be new text
			return false
		}
	}
	return true
}

// move puts a passage after the passage c.After, or first if c.After is 0.
func (s *State) move(c *commandv1.MovePassage, group Group) ([]proto.Message, error) {
	senderIsMember := group.HasMember(c.By)

	fromIndex, afterIndex := s.passageIndex(c.Passage), s.passageIndex(c.After)
	switch {
	case !senderIsMember:
		return nil, decider.Refuse("jointdocument/not-participant")
	case fromIndex < 0, c.After != 0 && afterIndex < 0:
		return nil, decider.Refuse("jointdocument/passage-unknown")
	case afterIndex == fromIndex, afterIndex == fromIndex-1: // the passage is already in that position
		return nil, nil
	}

	return []proto.Message{&eventv1.PassageMoved{Passage: c.Passage, After: c.After, By: c.By}}, nil
}

// remove removes only the listed revisions, so a simultaneous edit survives.
func (s *State) remove(c *commandv1.RemovePassage, group Group) ([]proto.Message, error) {
	senderIsMember := group.HasMember(c.By)
	passage := s.passage(c.Passage)
	isCurrentRevision := func(number uint32) bool { return slices.Contains(passage.CurrentRevisions(), number) }
	switch {
	case !senderIsMember:
		return nil, decider.Refuse("jointdocument/not-participant")
	case passage == nil, !s.hasRevisions(c.Passage, c.Texts):
		return nil, decider.Refuse("jointdocument/passage-unknown")
	case !slices.ContainsFunc(c.Texts, isCurrentRevision):
		return nil, nil
	}

	return []proto.Message{&eventv1.PassageRemoved{Passage: c.Passage, Texts: c.Texts, By: c.By}}, nil
}

// putOnAgenda links a passage to an agenda item for discussion. The sender can add an objection to the passage.
// Repeating the command causes no event.
func (s *State) putOnAgenda(c *commandv1.TablePassage, group Group) ([]proto.Message, error) {
	senderIsMember := group.HasMember(c.By)
	passage := s.passage(c.Passage)
	isSameRequest := func(r DiscussionRequest) bool { return r.Item == c.Item && r.By == c.By }
	switch {
	case !senderIsMember:
		return nil, decider.Refuse("jointdocument/not-participant")
	case passage == nil || len(passage.CurrentRevisions()) == 0:
		return nil, decider.Refuse("jointdocument/passage-unknown")
	case slices.ContainsFunc(passage.DiscussionRequests(), isSameRequest):
		return nil, nil
	}

	return []proto.Message{
		&eventv1.PassageTabled{Passage: c.Passage, Item: c.Item, By: c.By, Objection: c.Objection.GetSealed()},
	}, nil
}
