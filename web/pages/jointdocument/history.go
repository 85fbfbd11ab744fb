package jointdocument

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/forms"
)

// actionRestoreRevision is the form action that restores an earlier revision of a passage. For example, the form
// submits "2 5" to bring back revision 2 in place of the current revision 5.
var actionRestoreRevision = forms.DeclareAct("passage-restore", forms.TextKeys{
	Title: "page/text-restore", Explanation: "page/text-restore-what", Button: "page/text-restore-yes",
})

// historyPage shows no authors, like the document itself.
func historyPage(
	loc doc.Locale, viewer forms.Viewer, group *apiv1.InitiativeView, document *apiv1.JointDocumentView, passage uint32,
) forms.Page {
	builder := newPageBuilder(loc, viewer, group, document, document.Title)
	builder.page.Kind = builder.Say("page/text-history")
	builder.page.Notes = []string{builder.Say("page/text-history-what")}
	builder.addLink("page/text-back", draftPath(viewer.Workspace, document.Id)+"#p"+doc.Itoa(passage))

	currentPassage := &apiv1.PassageView{} // stays empty if the passage was removed
	if i := slices.IndexFunc(document.Passages, func(p *apiv1.PassageView) bool { return p.Passage == passage }); i >= 0 {
		currentPassage = document.Passages[i]
	}

	textsByNumber := map[uint32]string{}
	for _, revision := range document.History {
		textsByNumber[revision.Text.Number] = revision.Text.Text
	}

	restoreField := &forms.ChoiceField{Label: builder.Say("page/text-restore-which")}
	for i, revision := range slices.Backward(document.History) {
		text := revision.Text
		revisionName := builder.Say("page/text-revision", "n", i+1, "when", builder.Moment(revision.WrittenAt))
		isCurrent := slices.ContainsFunc(currentPassage.Texts, func(t *apiv1.PassageText) bool {
			return t.Number == text.Number
		})
		blocks := builder.revisionBlocks(revision, textsByNumber[revision.Replaces], isCurrent)
		builder.addBlocks(doc.NewSection("t"+doc.Itoa(text.Number), doc.Plain(revisionName), blocks...))

		isGone := text.Text == "" || placeholder.IsGone(text.Text)
		equalsCurrentText := len(currentPassage.Texts) == 1 && currentPassage.Texts[0].Text == text.Text
		if !isGone && !equalsCurrentText {
			// For example, "2 5" restores revision 2 in place of the current revision 5.
			optionValue := strings.TrimSpace(doc.Itoa(text.Number) + " " + formatRevisionNumbers(currentPassage))
			restoreField.Options = append(restoreField.Options, forms.Option{Value: optionValue, Text: revisionName})
		}
	}

	if builder.viewerIsParticipant() && len(restoreField.Options) > 0 {
		builder.addForm(actionRestoreRevision, "", "").Choice = restoreField
	}

	return builder.build()
}

func (b *pageBuilder) revisionBlocks(revision *apiv1.PassageRevision, previousText string, isCurrent bool) []doc.Block {
	blocks := b.textBlocks([]*apiv1.PassageText{revision.Text})
	if previousText != "" && revision.Text.Text != "" {
		blocks[0] = doc.Paragraph(markChanges(previousText, revision.Text.Text))
	}

	switch {
	case isCurrent:
		blocks = append(blocks, b.boldParagraph("page/text-current"))
	case revision.RemovedAt != nil:
		blocks = append(blocks, b.boldParagraph("page/text-removed-at", "when", b.Moment(revision.RemovedAt)))
	}

	return blocks
}

func markChanges(before, after string) (line doc.Line) {
	for _, edit := range jointdocument.Diff(before, after) {
		line = append(line, doc.Piece{Text: edit.Kept, Verbatim: true}, doc.Piece{Text: edit.Removed, Removed: true})
		if edit.Removed != "" && edit.Added != "" { // keep the removed and the added word apart
			line = line.Add(" ")
		}
		line = append(line, doc.Piece{Text: edit.Added, Added: true})
	}
	return slices.DeleteFunc(line, func(piece doc.Piece) bool { return piece.Text == "" })
}
