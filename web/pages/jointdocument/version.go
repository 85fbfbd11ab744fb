package jointdocument

import (
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// changeLabelKeys maps a kind of change to a passage, such as "new" or "removed", to the translation key of its label.
var changeLabelKeys = map[apiv1.PassageChange]string{
	apiv1.PassageChange_PASSAGE_CHANGE_SAME:    "page/text-same",
	apiv1.PassageChange_PASSAGE_CHANGE_CHANGED: "page/text-changed",
	apiv1.PassageChange_PASSAGE_CHANGE_NEW:     "page/text-new",
	apiv1.PassageChange_PASSAGE_CHANGE_REMOVED: "page/text-removed",
}

func versionPage(
	loc doc.Locale, viewer forms.Viewer, group *apiv1.InitiativeView, document *apiv1.JointDocumentView, baseURL string,
	comparedVersion uint32,
) forms.Page {
	builder := newPageBuilder(loc, viewer, group, document, document.Title)
	version, latestVersion := document.Versions[document.Version-1], uint32(len(document.Versions))
	versionName := builder.Say("page/text-version-of", "n", document.Version, "day", builder.Date(version.At))
	builder.page.Kind += " – " + versionName
	builder.addDocumentLinks()
	pagePath := documentPath(viewer.Workspace, document.Id, document.Version)

	if comparedVersion == 0 && document.Version > 1 {
		builder.addLink("page/text-compare", pagePath+"?since="+doc.Itoa(document.Version-1), "n", document.Version-1)
	}
	if document.Source != "" {
		builder.page.Notes = append(builder.page.Notes, builder.Say("page/text-source", "source", document.Source))
	}
	if latestVersion > document.Version {
		builder.page.Notes = append(builder.page.Notes, builder.Say("page/text-newer", "n", latestVersion))
	}
	if comparedVersion > 0 {
		builder.page.Notes = append(builder.page.Notes, builder.Say("page/text-compared", "n", comparedVersion))
	}

	for _, passage := range document.Passages {
		var blocks []doc.Block
		if key := changeLabelKeys[passage.Change]; key != "" {
			blocks = append(blocks, builder.boldParagraph(key))
		}

		if passage.Before != nil {
			blocks = append(blocks, builder.Paragraph("page/text-before"), builder.textParagraph(passage.Before))
			if len(passage.Texts) > 0 {
				blocks = append(blocks, builder.Paragraph("page/text-now"))
			}
		}

		if len(passage.Texts) == 0 {
			builder.addBlocks(builder.Section("p"+doc.Itoa(passage.Passage), "page/text-removed-title", blocks...))
			continue
		}

		if passage.Status == eventv1.PassageStatus_PASSAGE_STATUS_REFUSED {
			blocks = append(blocks, builder.Notice("page/text-dissent"))
		}

		blocks = append(blocks, builder.textBlocks(passage.Texts)...)
		builder.addPassage(passage, append(blocks, builder.statusParagraph(passage)))
	}

	builder.addEndorsements(version, version.Version == latestVersion)
	citation := doc.Line{
		{Text: document.Title, Verbatim: true}, {Text: ", " + versionName + ". "},
		{Text: baseURL + pagePath, Href: pagePath, Code: true},
	}
	builder.addBlocks(builder.Section("cite", "page/text-cite", doc.Paragraph(citation)))

	return builder.build()
}

func (b *pageBuilder) addEndorsements(version *apiv1.VersionView, isLatest bool) {
	answersByOrganisation, lines := map[string]eventv1.Endorsement{}, []doc.Line{}
	for _, endorsement := range version.Endorsements {
		answersByOrganisation[endorsement.Organisation] = endorsement.Endorsement
		answer := b.Label(endorsement.Endorsement) + ", " + b.Date(endorsement.At)
		if endorsement.By != "" && endorsement.By != endorsement.Organisation {
			answer = b.Say("page/text-endorsed-by", "says", answer, "who", b.Name(endorsement.By))
		}
		lines = append(lines, doc.Line{{Text: b.Name(endorsement.Organisation), Strong: true}, {Text: ": " + answer}})
	}

	blocks := []doc.Block{doc.Paragraph(doc.Plain(b.endorsementSummary(version)))}
	if len(lines) > 0 {
		blocks = append(blocks, doc.Bullets(lines))
	}

	var unanswered []string
	for _, participant := range b.group.GetParticipants() {
		_, answered := answersByOrganisation[participant.Participant]
		isOrganisation, isErased := participant.OrganisationKind() != "", participant.Forgotten
		if isOrganisation && !isErased && !answered {
			unanswered = append(unanswered, participant.Participant)
		}
	}

	if isLatest && len(unanswered) > 0 {
		blocks = append(blocks, b.Paragraph("page/text-unanswered", "who", b.Names(unanswered)))
	}

	b.addBlocks(b.Section("endorsements", "page/text-endorsements", blocks...))
	b.addEndorsementForms(answersByOrganisation, isLatest)
}

func (b *pageBuilder) addEndorsementForms(answersByOrganisation map[string]eventv1.Endorsement, isLatest bool) {
	for _, participant := range b.group.GetParticipants() {
		isOrganisation := participant.OrganisationKind() != ""
		viewerIsDelegate := slices.Contains(participant.GetDelegation().GetDelegates(), b.viewer.Me)
		viewerIsOrganisation := isOrganisation && participant.Participant == b.viewer.Me
		mayAnswer := b.viewerIsParticipant() && (viewerIsDelegate || viewerIsOrganisation)
		if !mayAnswer {
			continue
		}

		organisationName := b.Name(participant.Participant)
		switch answersByOrganisation[participant.Participant] {
		case eventv1.Endorsement_ENDORSEMENT_YES, eventv1.Endorsement_ENDORSEMENT_NO:
			b.addForm(actionUndoEndorsement, participant.Participant, "", "who", organisationName)
		default:
			if isLatest {
				b.addForm(actionEndorse, participant.Participant, "", "who", organisationName)
				b.addForm(actionDeclineToEndorse, participant.Participant, "", "who", organisationName)
			}
		}
	}
}
