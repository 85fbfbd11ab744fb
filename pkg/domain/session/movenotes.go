package session

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// HasNotes reports whether a paragraph stands under an item. One that was deleted counts, because the minutes show it.
func (s *State) HasNotes(item string) bool {
	return slices.ContainsFunc(s.Notes, func(p Paragraph) bool { return p.Item == item && !p.Removed })
}

// moveNotes needs no text, so every mark stays, also that of a name which the sender cannot read.
func (s *State) moveNotes(c *commandv1.TakeNotes) (proto.Message, error) {
	if err := s.requireOpenNotebook(); err != nil {
		return nil, err
	}

	switch {
	case len(c.Edits) > 0 || c.MoveFrom == c.Item:
		return nil, decider.Refuse("session/notes-malformed")
	case !slices.Contains(s.Items, c.Item):
		return nil, decider.Refuse("session/not-on-the-agenda", "item", c.Item)
	case !s.HasNotes(c.MoveFrom):
		return nil, nil
	}
	return &eventv1.NotesMoved{FromItem: c.MoveFrom, Item: c.Item}, nil
}

func (s *State) evolveNotesMoved(e *eventv1.NotesMoved) {
	var staying, moved []Paragraph
	for _, p := range s.Notes {
		if p.Item != e.FromItem {
			staying = append(staying, p)
			continue
		}
		p.Item, p.wasMoved = e.Item, true
		moved = append(moved, p)
	}
	s.Notes = append(staying, moved...)
}
