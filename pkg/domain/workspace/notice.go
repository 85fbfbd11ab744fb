package workspace

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Notice holds the controller's entries in the privacy notice (docs/data-protection.md), indexed by eventv1.NoticePart.
type Notice [eventv1.NoticePart_NOTICE_PART_ACCESSIBILITY_CONTACT + 1]decider.Words

// NoticeParts returns all parts of the notice, in order.
func NoticeParts() (parts []eventv1.NoticePart) {
	for part := eventv1.NoticePart(1); isNoticePart(part); part++ {
		parts = append(parts, part)
	}
	return parts
}

func isNoticePart(part eventv1.NoticePart) bool { return part > 0 && int(part) < len(Notice{}) }

// NoticeRequires reports whether every controller must supply a part. A small association may have no data protection
// officer, accessibility statement or further recipient.
func NoticeRequires(part eventv1.NoticePart) bool {
	return !slices.Contains([]eventv1.NoticePart{
		eventv1.NoticePart_NOTICE_PART_OFFICER, eventv1.NoticePart_NOTICE_PART_MINUTES_BASIS,
		eventv1.NoticePart_NOTICE_PART_RECIPIENTS, eventv1.NoticePart_NOTICE_PART_ACCESSIBILITY_STATEMENT,
	}, part)
}

// MinutesNeedConsent reports whether minutes name and quote only those who agreed.
func (s *State) MinutesNeedConsent() bool {
	return s.Notice[eventv1.NoticePart_NOTICE_PART_MINUTES_BASIS].Sealed == nil
}

func (s *State) writeNotice(c *commandv1.WriteNotice) (facts []proto.Message, err error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}

	isWritten := map[eventv1.NoticePart]bool{}
	for _, entry := range c.Entries {
		part := entry.GetPart()
		if !isNoticePart(part) || isWritten[part] {
			return nil, decider.Refuse("workspace/notice-part")
		}
		isWritten[part] = true

		if sealed := entry.Value.GetSealed(); sealed != nil || s.Notice[part].Sealed != nil {
			facts = append(facts, &eventv1.NoticeEntryWritten{Part: part, Value: sealed})
		}
	}

	return facts, nil
}

func (s *State) evolveNotice(e *eventv1.NoticeEntryWritten, f decider.Fact) {
	if isNoticePart(e.Part) {
		s.Notice[e.Part], s.NoticeChangedAt = f.SealedText("value", e.Value), f.RecordedAt
	}
}
