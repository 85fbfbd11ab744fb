package minutes

import (
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// wordsFromCalledOff returns what was written on an item for meetings that were called off, where it counts as a voice
// in a decision. It leaves out a contribution for which show returns nil.
func (b builder) wordsFromCalledOff(item *apiv1.ItemView, show func(*apiv1.ContributionView) doc.Line) (blocks []doc.Block) {
	if len(item.Decisions) == 0 || b.input.Session.GetMinutesFrame().GetUnexplained() {
		return nil
	}

	origin := " (" + b.Say("page/words-for-called-off") + "): "
	for _, contribution := range item.FromCalledOff {
		if words := show(contribution); words != nil {
			blocks = append(blocks, doc.Paragraph(doc.Strong(b.nameAtStart(contribution.By)).Add(origin, words...)))
		}
	}
	return blocks
}
