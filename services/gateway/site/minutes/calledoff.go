package minutes

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// wordsFromCalledOff also says where words are missing, because they count as a voice and the annex does not list them.
func (b builder) wordsFromCalledOff(item *apiv1.ItemView) (blocks []doc.Block) {
	if b.input.Session.GetMinutesFrame().GetUnexplained() {
		return nil
	}

	for _, contribution := range item.FromCalledOff {
		writer := doc.Strong(b.nameAtStart(contribution.By)).Add(" (" + b.Say("page/words-for-called-off") + "): ")
		blocks = append(blocks, doc.Paragraph(append(writer, b.wordsOf(contribution)...)))
	}
	return blocks
}
