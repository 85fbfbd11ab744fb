package minutes

import (
	"strings"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// heading is the group's name until the group writes its own. Its first line is bold.
func (b builder) heading(letterhead *apiv1.Letterhead) []doc.Line {
	lines := b.letterheadLines(letterhead.GetHeading())
	if lines == nil {
		lines = []doc.Line{doc.UserText(b.groupName())}
	}

	lines[0][0].Strong = true
	return lines
}

func (b builder) closing(letterhead *apiv1.Letterhead) (blocks []doc.Block) {
	if text := strings.TrimSpace(letterhead.GetClosing()); text != "" {
		blocks = doc.Prose([]doc.TypedLine{{Line: doc.UserText(text), BlankLines: 1}})
	}
	if labels := b.letterheadLines(letterhead.GetSignatures()); labels != nil {
		blocks = append(blocks, doc.Block{Signatures: labels})
	}
	return blocks
}

func (b builder) letterheadLines(text string) (lines []doc.Line) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, doc.UserText(line))
		}
	}
	return lines
}

func (b builder) footer() string {
	return joinSentences(asSentence(b.stateOnPaper()), b.Say("page/stays-in-group"))
}

// stateOnPaper says when the minutes were approved, or will be.
func (b builder) stateOnPaper() string {
	approval, next := b.input.Session.GetSession().GetApproval(), b.input.Session.GetMinutesFrame().GetNext()
	if approval.GetState() != apiv1.MinutesState_MINUTES_STATE_DRAFT {
		return State(b.Locale, approval)
	}
	if next.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_PREPARED {
		return b.Say("page/to-approve-on", "day", b.Date(next.StartsAt))
	}
	return b.Say("page/to-approve")
}
