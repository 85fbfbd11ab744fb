package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// changeTexts are the texts for the changes of a passage since an earlier version.
var changeTexts = map[apiv1.PassageChange]string{
	apiv1.PassageChange_PASSAGE_CHANGE_SAME:    "page/text-same",
	apiv1.PassageChange_PASSAGE_CHANGE_CHANGED: "page/text-changed",
	apiv1.PassageChange_PASSAGE_CHANGE_NEW:     "page/text-new",
	apiv1.PassageChange_PASSAGE_CHANGE_REMOVED: "page/text-removed",
}

// TextVersion builds the page of a published version. base is the address of this server, for the citation, and since
// the version that it is compared with, or 0.
func TextVersion(
	lang string, in FormReader, group *apiv1.InitiativeView, d *apiv1.JointDocumentView, base string, since uint32,
) FormPage {
	t := newTextPage(lang, in, group, d, d.Title)
	v, last := d.Versions[d.Version-1], uint32(len(d.Versions))
	of := t.say("page/text-version-of", "n", n(d.Version), "day", t.date(v.At))
	t.page.Kind += " – " + of
	t.links()
	here := TextAddress(in.Workspace, d.Id, d.Version)

	if since == 0 && d.Version > 1 {
		t.link("page/text-compare", here+"?since="+n(d.Version-1), "n", n(d.Version-1))
	}
	if d.Source != "" {
		t.page.Says = append(t.page.Says, t.say("page/text-source", "source", d.Source))
	}
	if last > d.Version {
		t.page.Says = append(t.page.Says, t.say("page/text-newer", "n", n(last)))
	}
	if since > 0 {
		t.page.Says = append(t.page.Says, t.say("page/text-compared", "n", n(since)))
	}

	place := 0
	for _, p := range d.Passages {
		var blocks []Block
		if key := changeTexts[p.Change]; key != "" {
			blocks = append(blocks, para(strong(t.say(key))))
		}

		if p.Before != nil {
			blocks = append(blocks, t.Paragraph("page/text-before"), t.wording(p.Before))
			if len(p.Texts) > 0 {
				blocks = append(blocks, t.Paragraph("page/text-now"))
			}
		}

		if len(p.Texts) == 0 {
			t.show(t.Section("p"+n(p.Passage), "page/text-removed-title", blocks...))
			continue
		}

		t.passage(place, p, append(append(blocks, t.texts(p.Texts)...), t.status(p)))
		place++
	}

	t.endorsements(v, v.Version == last)
	t.show(t.Section("cite", "page/text-cite", para(Line{
		{Text: d.Title, Said: true}, {Text: ", " + of + ". "}, {Text: base + here, Href: here},
	})))

	return t.build()
}

// endorsements shows the answers of the organisations, and offers a delegate to answer for their own.
func (t *textPage) endorsements(v *apiv1.VersionView, latest bool) {
	answers, lines := map[string]eventv1.Endorsement{}, []Line{}
	for _, e := range v.Endorsements {
		answers[e.Organisation] = e.Endorsement
		says := t.label(e.Endorsement) + ", " + t.date(e.At)
		if e.By != "" && e.By != e.Organisation {
			says = t.say("page/text-endorsed-by", "says", says, "who", t.name(e.By))
		}
		lines = append(lines, Line{{Text: t.name(e.Organisation), Strong: true}, {Text: ": " + says}})
	}

	blocks := []Block{para(plain(t.endorsementCount(v)))}
	if len(lines) > 0 {
		blocks = append(blocks, bullets(lines))
	}

	var silent []string
	for _, p := range t.group.GetParticipants() {
		if _, answered := answers[p.Participant]; p.Body != "" && !p.Forgotten && !answered {
			silent = append(silent, p.Participant)
		}
	}

	if latest && len(silent) > 0 {
		blocks = append(blocks, t.Paragraph("page/text-unanswered", "who", t.names(silent)))
	}

	t.show(t.Section("endorsements", "page/text-endorsements", blocks...))
	t.offerEndorsements(answers, latest)
}

// offerEndorsements offers a delegate to answer for their organisation. Only the latest version accepts new answers.
func (t *textPage) offerEndorsements(answers map[string]eventv1.Endorsement, latest bool) {
	for _, p := range t.group.GetParticipants() {
		isDelegate := slices.Contains(p.GetDelegation().GetDelegates(), t.in.Me)
		isOrganisation := p.Participant == t.in.Me && p.Body != ""
		if t.in.Me == "" || !isDelegate && !isOrganisation {
			continue
		}

		who := t.name(p.Participant)
		switch answers[p.Participant] {
		case eventv1.Endorsement_ENDORSEMENT_YES, eventv1.Endorsement_ENDORSEMENT_NO:
			t.offer(DoTakeAnswerBack, p.Participant, "", "who", who)
		default:
			if latest {
				t.offer(DoEndorse, p.Participant, "", "who", who)
				t.offer(DoNotEndorse, p.Participant, "", "who", who)
			}
		}
	}
}
