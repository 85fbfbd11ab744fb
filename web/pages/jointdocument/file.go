package jointdocument

import (
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// The file may be passed on outside the group, so it names organisations but no people, and it omits objections.
func exportDocument(loc doc.Locale, group *apiv1.InitiativeView, document *apiv1.JointDocumentView) doc.Document {
	builder := newPageBuilder(loc, forms.Viewer{}, group, document, document.Title)
	builder.addBlocks(doc.Paragraph(doc.UserText(group.GetInitiative().GetTitle())))
	if document.Source != "" {
		builder.addBlocks(builder.Paragraph("page/text-source", "source", document.Source))
	}

	for _, passage := range document.Passages {
		blocks := append(builder.textBlocks(passage.Texts), doc.Note(builder.Label(passage.Status)))
		if passage.Status == eventv1.PassageStatus_PASSAGE_STATUS_REFUSED {
			blocks = append(blocks, builder.Notice("page/text-dissent"))
		}
		builder.addPassage(passage, blocks)
	}

	versionName := builder.Say("page/text-draft")
	if document.Version > 0 {
		version := document.Versions[document.Version-1]
		versionName = builder.Say("page/text-version-of", "n", document.Version, "day", builder.Date(version.At))

		blocks := []doc.Block{doc.Paragraph(doc.Plain(builder.endorsementSummary(version)))}
		for _, answer := range version.Endorsements {
			organisation := doc.Strong(builder.Name(answer.Organisation))
			answerAndDate := builder.Label(answer.Endorsement) + ", " + builder.Date(answer.At)
			blocks = append(blocks, doc.Paragraph(organisation.Add(": "+answerAndDate)))
		}
		builder.addBlocks(builder.Section("endorsements", "page/text-endorsements", blocks...))
	}

	return doc.Document{
		Kind: builder.page.Kind + " – " + versionName, Title: doc.UserText(document.Title), Blocks: builder.page.Blocks,
	}
}
