package initiative

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Letterhead holds the texts with which a group frames its minutes.
type Letterhead struct{ Heading, Closing, Signatures decider.Words }

// Text returns the text of a part, which is empty if there is none.
func (l Letterhead) Text(part eventv1.LetterheadPart) decider.Words {
	if text := l.part(part); text != nil {
		return *text
	}
	return decider.Words{}
}

// part returns nil for an unknown part.
func (l *Letterhead) part(part eventv1.LetterheadPart) *decider.Words {
	switch part {
	case eventv1.LetterheadPart_LETTERHEAD_PART_HEADING:
		return &l.Heading
	case eventv1.LetterheadPart_LETTERHEAD_PART_CLOSING:
		return &l.Closing
	case eventv1.LetterheadPart_LETTERHEAD_PART_SIGNATURES:
		return &l.Signatures
	}
	return nil
}

func (s *State) writeLetterhead(c *commandv1.WriteLetterhead) (facts []proto.Message, err error) {
	for i, text := range c.Texts {
		current := s.Letterhead.part(text.GetPart())
		isSamePart := func(other *commandv1.LetterheadText) bool { return other.GetPart() == text.GetPart() }
		if current == nil || slices.ContainsFunc(c.Texts[:i], isSamePart) {
			return nil, decider.Refuse("initiative/letterhead-part")
		}

		if sealed := text.Text.GetSealed(); sealed != nil || current.Sealed != nil {
			facts = append(facts, &eventv1.LetterheadWritten{Part: text.Part, Text: sealed})
		}
	}
	return facts, nil
}

func (s *State) evolveLetterheadWritten(e *eventv1.LetterheadWritten, f decider.Fact) {
	if part := s.Letterhead.part(e.Part); part != nil {
		*part = f.SealedText("text", e.Text)
	}
}
