package jointdocument

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// changeTexts are the texts for the changes of a passage since an earlier version.
var changeTexts = map[apiv1.PassageChange]string{
	apiv1.PassageChange_PASSAGE_CHANGE_SAME:    "page/text-same",
	apiv1.PassageChange_PASSAGE_CHANGE_CHANGED: "page/text-changed",
	apiv1.PassageChange_PASSAGE_CHANGE_NEW:     "page/text-new",
	apiv1.PassageChange_PASSAGE_CHANGE_REMOVED: "page/text-removed",
}

// versionPage builds the page of a published version. base is the address of this server, for the citation, and since
// the version that it is compared with, or 0.
func versionPage(
	loc doc.Locale, reader forms.Reader, group *apiv1.InitiativeView, document *apiv1.JointDocumentView, base string,
	since uint32,
) forms.Page {
	builder := newTextPage(loc, reader, group, document, document.Title)
	version, last := document.Versions[document.Version-1], uint32(len(document.Versions))
	versionName := builder.Say("page/text-version-of", "n", document.Version, "day", builder.Date(version.At))
	builder.page.Kind += " – " + versionName
	builder.links()
	here := textAddress(reader.Workspace, document.Id, document.Version)

	if since == 0 && document.Version > 1 {
		builder.link("page/text-compare", here+"?since="+doc.Itoa(document.Version-1), "n", document.Version-1)
	}
	if document.Source != "" {
		builder.page.Notes = append(builder.page.Notes, builder.Say("page/text-source", "source", document.Source))
	}
	if last > document.Version {
		builder.page.Notes = append(builder.page.Notes, builder.Say("page/text-newer", "n", last))
	}
	if since > 0 {
		builder.page.Notes = append(builder.page.Notes, builder.Say("page/text-compared", "n", since))
	}

	place := 0
	for _, passage := range document.Passages {
		var blocks []doc.Block
		if key := changeTexts[passage.Change]; key != "" {
			blocks = append(blocks, doc.Paragraph(doc.Strong(builder.Say(key))))
		}

		if passage.Before != nil {
			blocks = append(blocks, builder.Paragraph("page/text-before"), builder.wording(passage.Before))
			if len(passage.Texts) > 0 {
				blocks = append(blocks, builder.Paragraph("page/text-now"))
			}
		}

		if len(passage.Texts) == 0 {
			builder.show(builder.Section("p"+doc.Itoa(passage.Passage), "page/text-removed-title", blocks...))
			continue
		}

		if passage.Status == eventv1.PassageStatus_PASSAGE_STATUS_REFUSED {
			blocks = append(blocks, builder.Notice("page/text-dissent"))
		}

		builder.passage(place, passage, append(append(blocks, builder.texts(passage.Texts)...), builder.status(passage)))
		place++
	}

	builder.endorsements(version, version.Version == last)
	builder.show(builder.Section("cite", "page/text-cite", doc.Paragraph(doc.Line{
		{Text: document.Title, Verbatim: true}, {Text: ", " + versionName + ". "}, {Text: base + here, Href: here},
	})))

	return builder.build()
}

// endorsements shows the answers of the organisations, and offers a delegate to answer for their own.
func (t *textPage) endorsements(version *apiv1.VersionView, latest bool) {
	answers, lines := map[string]eventv1.Endorsement{}, []doc.Line{}
	for _, endorsement := range version.Endorsements {
		answers[endorsement.Organisation] = endorsement.Endorsement
		answer := t.Label(endorsement.Endorsement) + ", " + t.Date(endorsement.At)
		if endorsement.By != "" && endorsement.By != endorsement.Organisation {
			answer = t.Say("page/text-endorsed-by", "says", answer, "who", t.Name(endorsement.By))
		}
		lines = append(lines, doc.Line{{Text: t.Name(endorsement.Organisation), Strong: true}, {Text: ": " + answer}})
	}

	blocks := []doc.Block{doc.Paragraph(doc.Plain(t.endorsementCount(version)))}
	if len(lines) > 0 {
		blocks = append(blocks, doc.Bullets(lines))
	}

	var silent []string
	for _, participant := range t.group.GetParticipants() {
		if _, answered := answers[participant.Participant]; participant.Body != "" && !participant.Forgotten && !answered {
			silent = append(silent, participant.Participant)
		}
	}

	if latest && len(silent) > 0 {
		blocks = append(blocks, t.Paragraph("page/text-unanswered", "who", t.Names(silent)))
	}

	t.show(t.Section("endorsements", "page/text-endorsements", blocks...))
	t.offerEndorsements(answers, latest)
}

// offerEndorsements offers a delegate to answer for their organisation. Only the latest version accepts new answers.
func (t *textPage) offerEndorsements(answers map[string]eventv1.Endorsement, latest bool) {
	for _, participant := range t.group.GetParticipants() {
		isDelegate := slices.Contains(participant.GetDelegation().GetDelegates(), t.reader.Me)
		isOrganisation := participant.Participant == t.reader.Me && participant.Body != ""
		if t.reader.Me == "" || !isDelegate && !isOrganisation {
			continue
		}

		who := t.Name(participant.Participant)
		switch answers[participant.Participant] {
		case eventv1.Endorsement_ENDORSEMENT_YES, eventv1.Endorsement_ENDORSEMENT_NO:
			t.offer(actTakeAnswerBack, participant.Participant, "", "who", who)
		default:
			if latest {
				t.offer(actEndorse, participant.Participant, "", "who", who)
				t.offer(actNotEndorse, participant.Participant, "", "who", who)
			}
		}
	}
}
