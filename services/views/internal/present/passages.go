package present

import (
	"tavolo/internal/audience"
	"tavolo/internal/gaptext"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/jointdocument"
)

// PassageWording decrypts one version (wording) of a passage in a document that the group writes together. number
// identifies the version. Text by authors whose personal data was erased is omitted.
func PassageWording(
	document *jointdocument.State, group *initiative.State, number uint32, decrypt Decrypt,
) jointdocument.FullText {
	wording := document.FullText(number, func(text jointdocument.Text) string {
		if group.IsErased(text.By) {
			return ""
		}
		if words := decrypt(text.Words); words != gaptext.Lost { // later revisions would cut the note by their offsets
			return words
		}
		return ""
	})

	wording.Text = audience.FinishPassage(wording.Text)
	return wording
}
