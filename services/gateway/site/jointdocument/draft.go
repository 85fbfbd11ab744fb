package jointdocument

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The acts on joint documents.
var (
	actBeginText = forms.DeclareAct("text-begin", forms.ActTexts{
		Title: "page/text-begin", TextLabel: "page/text-title", Button: "page/text-begin-yes", IfEmpty: "page/lacks-text",
	})
	actAddPassage = forms.DeclareAct("passage-add", forms.ActTexts{
		Title: "page/text-add", TextLabel: "page/text-text", Button: "page/text-add-yes", IfEmpty: "page/lacks-text",
	})
	actWritePassage = forms.DeclareAct("passage-write", forms.ActTexts{
		Title: "page/text-write", TextLabel: "page/text-text", Button: "page/text-write-yes", IfEmpty: "page/lacks-text",
	})
	actInsertPassage = forms.DeclareAct("passage-insert", forms.ActTexts{
		Title: "page/text-insert", TextLabel: "page/text-text", Button: "page/text-add-yes", IfEmpty: "page/lacks-text",
	})
	actRemovePassage = forms.DeclareAct("passage-remove", forms.ActTexts{
		Title: "page/text-remove", Explanation: "page/text-remove-what", Button: "page/text-remove-yes",
	})
	actDispute = forms.DeclareAct("passage-dispute", forms.ActTexts{
		Title: "page/text-dispute", Explanation: "page/text-dispute-what", TextLabel: "page/text-dispute-text",
		Button: "page/text-dispute-yes", IfEmpty: "page/lacks-reason",
	})
	actEndDispute = forms.DeclareAct("passage-agree", forms.ActTexts{
		Title: "page/text-agree", Button: "page/text-agree-yes",
	})
	actTableText = forms.DeclareAct("text-table", forms.ActTexts{
		Title: "page/text-table", Explanation: "page/text-table-what", Button: "page/text-dispute-yes",
	})
	actPublishText = forms.DeclareAct("text-publish", forms.ActTexts{
		Title: "page/text-publish", Explanation: "page/text-publish-what", Button: "page/text-publish-yes",
	})
	actEndorse = forms.DeclareAct("endorse", forms.ActTexts{
		Title: "page/text-endorse", Explanation: "page/text-endorse-what", Button: "page/text-endorse-yes",
	})
	actNotEndorse = forms.DeclareAct("endorse-not", forms.ActTexts{
		Title: "page/text-endorse-not", Button: "page/text-endorse-not-yes",
	})
	actTakeAnswerBack = forms.DeclareAct("endorse-back", forms.ActTexts{
		Title: "page/text-endorse-back", Button: "page/text-endorse-back-yes",
	})
)

// textAddress returns the address of a joint document's draft, or of one of its versions.
func textAddress(workspace, id string, version uint32) string {
	path := "/w/" + workspace + "/t/" + id
	if version > 0 {
		path += "/" + doc.Itoa(version)
	}
	return (&url.URL{Path: path}).EscapedPath()
}

func passageAddress(workspace, id string, passage uint32) string {
	return textAddress(workspace, id, 0) + "/passages/" + doc.Itoa(passage)
}

// textPage is a page about a joint document, or about a group's documents.
type textPage struct {
	doc.People
	reader   forms.Reader
	group    *apiv1.InitiativeView
	document *apiv1.JointDocumentView
	page     forms.Page
}

func newTextPage(
	l doc.Locale, in forms.Reader, group *apiv1.InitiativeView, d *apiv1.JointDocumentView, title string,
) *textPage {
	return &textPage{
		People: doc.NewGroupPeople(l, group.GetParticipants()), reader: in, group: group, document: d,
		page: forms.Page{Kind: l.Say("page/text"), Title: title, Problem: in.Problem},
	}
}

func (t *textPage) link(key, href string, pairs ...string) {
	t.page.Links = append(t.page.Links, doc.Piece{Text: t.Say(key, pairs...), Href: href})
}

func (t *textPage) show(blocks ...doc.Block) { t.page.Blocks = append(t.page.Blocks, blocks...) }

func (t *textPage) offer(do, who, value string, pairs ...string) {
	t.page.Forms = append(t.page.Forms, t.reader.Form(t.Locale, do, who, "", value, pairs...))
}

// build sets the levels of the headings, which begin below the title.
func (t *textPage) build() forms.Page {
	doc.SetLevels(t.page.Blocks, 2)
	return t.page
}

// listPage builds the list of a group's joint documents.
func listPage(l doc.Locale, in forms.Reader, group *apiv1.InitiativeView, all []*apiv1.JointDocumentView) forms.Page {
	t := newTextPage(l, in, group, nil, group.GetInitiative().GetTitle())
	id := group.GetInitiative().GetId()
	t.page.Kind = t.Say("page/texts")
	t.link("page/ask-to-group", doc.InitiativeAddress(in.Workspace, id, ""))
	t.link("page/text-bodies", doc.InitiativeAddress(in.Workspace, id, "/organisations"))
	t.page.Notes = []string{t.Say("page/texts-what")}

	if len(all) == 0 {
		t.show(t.Empty("page/texts-none"))
	}

	var lines []doc.Line
	for _, d := range all {
		last := uint32(len(d.Versions))
		line := doc.Line{{Text: d.Title, Href: textAddress(in.Workspace, d.Id, last)}, {Text: " – "}}
		if last == 0 {
			line = line.Add(t.Say("page/text-draft"))
		} else {
			line = line.Add(t.Say("page/text-version", "n", doc.Itoa(last)) + ", " + t.endorsementCount(d.Versions[last-1]))
		}
		lines = append(lines, line)
	}

	if len(lines) > 0 {
		t.show(doc.Bullets(lines))
	}
	if in.Facilitates {
		t.offer(actBeginText, "", "")
	}

	return t.build()
}

// endorsementCount returns how many organisations endorse a version.
func (t *textPage) endorsementCount(v *apiv1.VersionView) string {
	yes := 0
	for _, e := range v.Endorsements {
		if e.Endorsement == eventv1.Endorsement_ENDORSEMENT_YES {
			yes++
		}
	}
	return t.Say("page/text-endorsed", "n", doc.Itoa(yes))
}

// draftPage builds the page of a draft.
func draftPage(l doc.Locale, in forms.Reader, group *apiv1.InitiativeView, d *apiv1.JointDocumentView) forms.Page {
	t := newTextPage(l, in, group, d, d.Title)
	t.links()
	last := uint32(len(d.Versions))
	t.page.Notes = []string{t.Say("page/text-draft-what")}

	if last > 0 && d.Changed {
		t.page.Notes = append(t.page.Notes, t.Say("page/text-changed-since", "n", doc.Itoa(last)))
	}

	ready := len(d.Passages) > 0
	for i, p := range d.Passages {
		ready = ready && !p.Disputed && len(p.Texts) == 1
		change := doc.Piece{
			Text: t.Say("page/text-change", "n", doc.Itoa(i+1)), Href: passageAddress(in.Workspace, d.Id, p.Passage),
		}
		t.passage(i, p, append(t.draftPassage(p), doc.Block{Link: &change}))
	}

	if in.Me != "" {
		t.offer(actAddPassage, "", "")
	}
	if in.Me != "" && len(undecidedPassages(d)) > 0 {
		t.offer(actTableText, "", "")
	}

	switch {
	case in.Facilitates && ready:
		t.offer(actPublishText, doc.Itoa(d.Change), "", "n", doc.Itoa(last+1))
	case in.Facilitates && len(d.Passages) > 0:
		t.show(t.Notice("page/text-not-ready"))
	}

	return t.build()
}

// undecidedPassages returns the numbers of the passages that the group has neither decided on nor brought to a meeting.
func undecidedPassages(d *apiv1.JointDocumentView) (passages []uint32) {
	waits := func(i *apiv1.PassageItem) bool { return !i.Withdrawn }
	for _, p := range d.Passages {
		open := p.Status == eventv1.PassageStatus_PASSAGE_STATUS_OPEN && p.Decision == "" && len(p.Texts) == 1
		if open && !slices.ContainsFunc(p.Items, waits) {
			passages = append(passages, p.Passage)
		}
	}

	return passages
}

// links adds the links to the other pages of the document.
func (t *textPage) links() {
	initiative, _, _ := strings.Cut(t.document.Id, ":")
	t.link("page/texts", doc.InitiativeAddress(t.reader.Workspace, initiative, "/texts"))

	if t.document.Version > 0 {
		t.link("page/text-draft", textAddress(t.reader.Workspace, t.document.Id, 0))
	}

	for _, v := range slices.Backward(t.document.Versions) {
		if v.Version != t.document.Version {
			t.link("page/text-version", textAddress(t.reader.Workspace, t.document.Id, v.Version), "n", doc.Itoa(v.Version))
		}
	}
}

// passage adds a passage, with the address that people cite.
func (t *textPage) passage(place int, p *apiv1.PassageView, blocks []doc.Block) {
	title := doc.Line{{Text: t.Say("page/text-passage", "n", doc.Itoa(place+1))}}
	t.show(doc.NewSection("p"+doc.Itoa(p.Passage), title, blocks...))
}

// texts returns the texts of a passage, with a note if there are several.
func (t *textPage) texts(all []*apiv1.PassageText) (blocks []doc.Block) {
	if len(all) > 1 {
		blocks = append(blocks, t.Notice("page/text-several"))
	}
	for _, text := range all {
		blocks = append(blocks, t.wording(text))
	}
	return blocks
}

func (t *textPage) wording(text *apiv1.PassageText) doc.Block {
	if text.GetText() == "" {
		return t.Note("page/text-erased")
	}
	return doc.Paragraph(doc.OwnWords(text.Text))
}

// status returns what became of a passage, with the decision or the source behind it.
func (t *textPage) status(p *apiv1.PassageView) doc.Block {
	line := doc.Line{{Text: t.Label(p.Status), Strong: true}}
	switch {
	case p.StatedIn != "":
		line = append(line, doc.Piece{Text: " – "}, doc.Piece{Text: p.StatedIn, Verbatim: true})
	case p.Decision != "":
		href := "/w/" + t.reader.Workspace + "/d/" + p.Decision + "/page"
		line = append(line, doc.Piece{Text: " – "}, t.Link("page/text-decision", href))
	}

	return doc.Paragraph(line)
}

// draftPassage returns the texts of a passage in the draft, its status and the open disputes.
func (t *textPage) draftPassage(p *apiv1.PassageView) []doc.Block {
	blocks := append(t.texts(p.Texts), t.status(p))
	for _, i := range p.Items {
		if !i.Disputes || i.Withdrawn || !p.Disputed {
			continue
		}
		line := doc.Line{{Text: t.Say("page/text-disputed", "who", t.Name(i.By)) + " "}}
		blocks = append(blocks, doc.Paragraph(append(line, t.Quote(i.By, i.Objection)...)))
	}

	return blocks
}

// passagePage builds the page of a passage of the draft, with its forms.
func passagePage(
	l doc.Locale, in forms.Reader, group *apiv1.InitiativeView, d *apiv1.JointDocumentView, passage uint32,
) forms.Page {
	t := newTextPage(l, in, group, d, d.Title)
	t.link("page/text-back", textAddress(in.Workspace, d.Id, 0)+"#p"+doc.Itoa(passage))

	place := slices.IndexFunc(d.Passages, func(p *apiv1.PassageView) bool { return p.Passage == passage })
	if place < 0 {
		t.page.Notes = []string{t.Say("page/text-gone")}
		return t.build()
	}

	p := d.Passages[place]
	t.passage(place, p, t.draftPassage(p))

	if in.Me == "" {
		return t.build()
	}

	read := formatTextNumbers(p)
	if in.Problem != "" && in.Last.Act == actWritePassage { // keeps what the author typed, and which texts they had read
		read = in.Last.Subject
	}

	t.offer(actWritePassage, read, p.Texts[len(p.Texts)-1].Text)

	own := slices.IndexFunc(p.Items, func(i *apiv1.PassageItem) bool {
		return i.By == in.Me && i.Disputes && !i.Withdrawn && p.Disputed
	})

	if own >= 0 {
		t.offer(actEndDispute, p.Items[own].Item, "")
	} else {
		t.offer(actDispute, doc.Itoa(place+1), "")
	}

	t.offer(actInsertPassage, "", "")
	t.offer(actRemovePassage, read, "")
	return t.build()
}

// formatTextNumbers returns the numbers of the texts that a reader of the page sees, for its forms.
func formatTextNumbers(p *apiv1.PassageView) string {
	var numbers []string
	for _, text := range p.Texts {
		numbers = append(numbers, doc.Itoa(text.Number))
	}
	return strings.Join(numbers, " ")
}

// parseTextNumbers returns the numbers of texts in a form.
func parseTextNumbers(who string) (numbers []uint32) {
	for _, field := range strings.Fields(who) {
		if number, err := strconv.ParseUint(field, 10, 32); err == nil {
			numbers = append(numbers, uint32(number))
		}
	}
	return numbers
}
