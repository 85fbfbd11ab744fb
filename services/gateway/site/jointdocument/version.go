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
	l doc.Locale, in forms.Reader, group *apiv1.InitiativeView, d *apiv1.JointDocumentView, base string, since uint32,
) forms.Page {
	t := newTextPage(l, in, group, d, d.Title)
	v, last := d.Versions[d.Version-1], uint32(len(d.Versions))
	of := t.Say("page/text-version-of", "n", doc.Itoa(d.Version), "day", t.Date(v.At))
	t.page.Kind += " – " + of
	t.links()
	here := textAddress(in.Workspace, d.Id, d.Version)

	if since == 0 && d.Version > 1 {
		t.link("page/text-compare", here+"?since="+doc.Itoa(d.Version-1), "n", doc.Itoa(d.Version-1))
	}
	if d.Source != "" {
		t.page.Notes = append(t.page.Notes, t.Say("page/text-source", "source", d.Source))
	}
	if last > d.Version {
		t.page.Notes = append(t.page.Notes, t.Say("page/text-newer", "n", doc.Itoa(last)))
	}
	if since > 0 {
		t.page.Notes = append(t.page.Notes, t.Say("page/text-compared", "n", doc.Itoa(since)))
	}

	place := 0
	for _, p := range d.Passages {
		var blocks []doc.Block
		if key := changeTexts[p.Change]; key != "" {
			blocks = append(blocks, doc.Paragraph(doc.Strong(t.Say(key))))
		}

		if p.Before != nil {
			blocks = append(blocks, t.Paragraph("page/text-before"), t.wording(p.Before))
			if len(p.Texts) > 0 {
				blocks = append(blocks, t.Paragraph("page/text-now"))
			}
		}

		if len(p.Texts) == 0 {
			t.show(t.Section("p"+doc.Itoa(p.Passage), "page/text-removed-title", blocks...))
			continue
		}

		t.passage(place, p, append(append(blocks, t.texts(p.Texts)...), t.status(p)))
		place++
	}

	t.endorsements(v, v.Version == last)
	t.show(t.Section("cite", "page/text-cite", doc.Paragraph(doc.Line{
		{Text: d.Title, Verbatim: true}, {Text: ", " + of + ". "}, {Text: base + here, Href: here},
	})))

	return t.build()
}

// endorsements shows the answers of the organisations, and offers a delegate to answer for their own.
func (t *textPage) endorsements(v *apiv1.VersionView, latest bool) {
	answers, lines := map[string]eventv1.Endorsement{}, []doc.Line{}
	for _, e := range v.Endorsements {
		answers[e.Organisation] = e.Endorsement
		says := t.Label(e.Endorsement) + ", " + t.Date(e.At)
		if e.By != "" && e.By != e.Organisation {
			says = t.Say("page/text-endorsed-by", "says", says, "who", t.Name(e.By))
		}
		lines = append(lines, doc.Line{{Text: t.Name(e.Organisation), Strong: true}, {Text: ": " + says}})
	}

	blocks := []doc.Block{doc.Paragraph(doc.Plain(t.endorsementCount(v)))}
	if len(lines) > 0 {
		blocks = append(blocks, doc.Bullets(lines))
	}

	var silent []string
	for _, p := range t.group.GetParticipants() {
		if _, answered := answers[p.Participant]; p.Body != "" && !p.Forgotten && !answered {
			silent = append(silent, p.Participant)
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
	for _, p := range t.group.GetParticipants() {
		isDelegate := slices.Contains(p.GetDelegation().GetDelegates(), t.reader.Me)
		isOrganisation := p.Participant == t.reader.Me && p.Body != ""
		if t.reader.Me == "" || !isDelegate && !isOrganisation {
			continue
		}

		who := t.Name(p.Participant)
		switch answers[p.Participant] {
		case eventv1.Endorsement_ENDORSEMENT_YES, eventv1.Endorsement_ENDORSEMENT_NO:
			t.offer(actTakeAnswerBack, p.Participant, "", "who", who)
		default:
			if latest {
				t.offer(actEndorse, p.Participant, "", "who", who)
				t.offer(actNotEndorse, p.Participant, "", "who", who)
			}
		}
	}
}
