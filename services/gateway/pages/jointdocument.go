package pages

import (
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Joint documents (docs/rules/joint-documents.md): the list of a group, the draft, a passage with its forms, a published
// version with its endorsements, and the organisations with their delegates.

// The acts on joint documents.
const (
	DoBeginText      = "text-begin"
	DoAddPassage     = "passage-add"
	DoWritePassage   = "passage-write"
	DoInsertPassage  = "passage-insert"
	DoRemovePassage  = "passage-remove"
	DoDispute        = "passage-dispute"
	DoEndDispute     = "passage-agree"
	DoTableText      = "text-table"
	DoPublishText    = "text-publish"
	DoEndorse        = "endorse"
	DoNotEndorse     = "endorse-not"
	DoTakeAnswerBack = "endorse-back"
	DoAddBody        = "body-add"
	DoSendDelegate   = "delegate-send"
	DoRecallDelegate = "delegate-recall"
	DoSetSeats       = "seats-set"
)

func groupAddress(workspace, initiative, page string) string {
	return (&url.URL{Path: "/w/" + workspace + "/i/" + initiative + page}).EscapedPath()
}

// TextAddress returns the address of a joint document's draft, or of one of its versions.
func TextAddress(workspace, id string, version uint32) string {
	path := "/w/" + workspace + "/t/" + id
	if version > 0 {
		path += "/" + n(version)
	}
	return (&url.URL{Path: path}).EscapedPath()
}

func passageAddress(workspace, id string, passage uint32) string {
	return TextAddress(workspace, id, 0) + "/passages/" + n(passage)
}

// textPage is a page about a joint document, or about a group's documents.
type textPage struct {
	people
	in    FormReader
	group *apiv1.InitiativeView
	d     *apiv1.JointDocumentView
	page  FormPage
}

func newTextPage(
	lang string, in FormReader, group *apiv1.InitiativeView, d *apiv1.JointDocumentView, title string,
) *textPage {
	l := locale(lang)
	return &textPage{
		people: newGroupPeople(l, group.GetParticipants()), in: in, group: group, d: d,
		page: FormPage{Kind: l.say("page/text"), Title: title, Problem: in.Problem},
	}
}

func (t *textPage) link(key, href string, pairs ...string) {
	t.page.Links = append(t.page.Links, Piece{Text: t.say(key, pairs...), Href: href})
}

func (t *textPage) show(blocks ...Block) { t.page.Blocks = append(t.page.Blocks, blocks...) }

func (t *textPage) offer(do, who, value string, pairs ...string) {
	t.page.Forms = append(t.page.Forms, t.in.form(t.locale, do, who, "", value, pairs...))
}

// finished sets the levels of the headings, which begin below the title.
func (t *textPage) finished() FormPage {
	level(t.page.Blocks, 2)
	return t.page
}

// TextList builds the list of a group's joint documents.
func TextList(lang string, in FormReader, group *apiv1.InitiativeView, all []*apiv1.JointDocumentView) FormPage {
	t := newTextPage(lang, in, group, nil, group.GetInitiative().GetTitle())
	id := group.GetInitiative().GetId()
	t.page.Kind = t.say("page/texts")
	t.link("page/ask-to-group", groupAddress(in.Workspace, id, ""))
	t.link("page/text-bodies", groupAddress(in.Workspace, id, "/organisations"))
	t.page.Says = []string{t.say("page/texts-what")}

	if len(all) == 0 {
		t.show(emptyNote(t.say("page/texts-none")))
	}

	var lines []Line
	for _, d := range all {
		last := uint32(len(d.Versions))
		line := Line{{Text: d.Title, Href: TextAddress(in.Workspace, d.Id, last)}, {Text: " – "}}
		if last == 0 {
			line = append(line, Piece{Text: t.say("page/text-draft")})
		} else {
			line = append(line, Piece{Text: t.say("page/text-version", "n", n(last)) + ", " + t.endorsed(d.Versions[last-1])})
		}
		lines = append(lines, line)
	}

	if len(lines) > 0 {
		t.show(bullets(lines))
	}
	if in.Facilitates {
		t.offer(DoBeginText, "", "")
	}

	return t.finished()
}

// endorsed returns how many organisations endorse a version.
func (t *textPage) endorsed(v *apiv1.VersionView) string {
	yes := 0
	for _, e := range v.Endorsements {
		if e.Endorsement == eventv1.Endorsement_ENDORSEMENT_YES {
			yes++
		}
	}
	return t.say("page/text-endorsed", "n", n(yes))
}

// TextDraft builds the page of a draft.
func TextDraft(lang string, in FormReader, group *apiv1.InitiativeView, d *apiv1.JointDocumentView) FormPage {
	t := newTextPage(lang, in, group, d, d.Title)
	t.links()
	last := uint32(len(d.Versions))
	t.page.Says = []string{t.say("page/text-draft-what")}

	if last > 0 && d.Changed {
		t.page.Says = append(t.page.Says, t.say("page/text-changed-since", "n", n(last)))
	}

	ready := len(d.Passages) > 0
	for i, p := range d.Passages {
		ready = ready && !p.Disputed && len(p.Texts) == 1
		change := Piece{
			Text: t.say("page/text-change", "n", n(i+1)), Href: passageAddress(in.Workspace, d.Id, p.Passage),
		}
		t.passage(i, p, append(append(append(t.texts(p.Texts), t.status(p)), t.disputes(p)...), Block{Link: &change}))
	}

	if in.Me != "" {
		t.offer(DoAddPassage, "", "")
	}
	if in.Me != "" && len(Undecided(d)) > 0 {
		t.offer(DoTableText, "", "")
	}

	switch {
	case in.Facilitates && ready:
		t.offer(DoPublishText, n(d.Change), "", "n", n(last+1))
	case in.Facilitates && len(d.Passages) > 0:
		t.show(notice(t.say("page/text-not-ready")))
	}

	return t.finished()
}

// Undecided returns the numbers of the passages that the group has neither decided on nor brought to a meeting.
func Undecided(d *apiv1.JointDocumentView) (passages []uint32) {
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
	initiative, _, _ := strings.Cut(t.d.Id, ":")
	t.link("page/texts", groupAddress(t.in.Workspace, initiative, "/texts"))

	if t.d.Version > 0 {
		t.link("page/text-draft", TextAddress(t.in.Workspace, t.d.Id, 0))
	}

	for _, v := range slices.Backward(t.d.Versions) {
		if v.Version != t.d.Version {
			t.link("page/text-version", TextAddress(t.in.Workspace, t.d.Id, v.Version), "n", n(v.Version))
		}
	}
}

// passage adds a passage, with the address that people cite.
func (t *textPage) passage(place int, p *apiv1.PassageView, blocks []Block) {
	title := Line{{Text: t.say("page/text-passage", "n", n(place+1))}}
	t.show(section("p"+n(p.Passage), title, blocks...))
}

// texts returns the texts of a passage, with a note if there are several.
func (t *textPage) texts(all []*apiv1.PassageText) (blocks []Block) {
	if len(all) > 1 {
		blocks = append(blocks, notice(t.say("page/text-several")))
	}
	for _, text := range all {
		blocks = append(blocks, t.text(text))
	}
	return blocks
}

func (t *textPage) text(text *apiv1.PassageText) Block {
	if text.GetText() == "" {
		return note(t.say("page/text-erased"))
	}
	return para(ownWords(text.Text))
}

// status returns what became of a passage, with the decision or the source behind it.
func (t *textPage) status(p *apiv1.PassageView) Block {
	line := Line{{Text: t.label(p.Status), Strong: true}}
	switch {
	case p.StatedIn != "":
		line = append(line, Piece{Text: " – "}, Piece{Text: p.StatedIn, Said: true})
	case p.Decision != "":
		href := "/w/" + t.in.Workspace + "/d/" + p.Decision + "/page"
		line = append(line, Piece{Text: " – "}, Piece{Text: t.say("page/text-decision"), Href: href})
	}

	return para(line)
}

func (t *textPage) disputes(p *apiv1.PassageView) (blocks []Block) {
	for _, i := range p.Items {
		if !i.Disputes || i.Withdrawn || !p.Disputed {
			continue
		}
		line := Line{{Text: t.say("page/text-disputed", "who", t.name(i.By)) + " "}}
		blocks = append(blocks, para(append(line, t.quote(i.By, i.Objection)...)))
	}

	return blocks
}

// TextPassage builds the page of a passage of the draft, with its forms.
func TextPassage(
	lang string, in FormReader, group *apiv1.InitiativeView, d *apiv1.JointDocumentView, passage uint32,
) FormPage {
	t := newTextPage(lang, in, group, d, d.Title)
	t.link("page/text-back", TextAddress(in.Workspace, d.Id, 0)+"#p"+n(passage))

	place := slices.IndexFunc(d.Passages, func(p *apiv1.PassageView) bool { return p.Passage == passage })
	if place < 0 {
		t.page.Says = []string{t.say("page/text-gone")}
		return t.finished()
	}

	p := d.Passages[place]
	t.passage(place, p, append(append(t.texts(p.Texts), t.status(p)), t.disputes(p)...))

	if in.Me == "" {
		return t.finished()
	}

	read := ReadTexts(p)
	if in.Problem != "" && in.Last.Do == DoWritePassage { // keeps what the author typed, and which texts they had read
		read = in.Last.Who
	}

	t.offer(DoWritePassage, read, p.Texts[len(p.Texts)-1].Text)

	own := slices.IndexFunc(p.Items, func(i *apiv1.PassageItem) bool {
		return i.By == in.Me && i.Disputes && !i.Withdrawn && p.Disputed
	})

	if own >= 0 {
		t.offer(DoEndDispute, p.Items[own].Item, "")
	} else {
		t.offer(DoDispute, n(place+1), "")
	}

	t.offer(DoInsertPassage, "", "")
	t.offer(DoRemovePassage, read, "")
	return t.finished()
}

// ReadTexts returns the numbers of the texts that a reader of the page sees, for its forms.
func ReadTexts(p *apiv1.PassageView) string {
	var numbers []string
	for _, text := range p.Texts {
		numbers = append(numbers, n(text.Number))
	}
	return strings.Join(numbers, " ")
}

// ParseTexts returns the numbers of texts in a form.
func ParseTexts(who string) (numbers []uint32) {
	for _, field := range strings.Fields(who) {
		if number, err := strconv.ParseUint(field, 10, 32); err == nil {
			numbers = append(numbers, uint32(number))
		}
	}
	return numbers
}

// PassageTitle returns the title of the agenda item about a disputed passage.
func PassageTitle(lang, document, place string) string {
	return document + ": " + strings.ToLower(locale(lang).say("page/text-passage", "n", place))
}

// changes are the texts for the changes of a passage since an earlier version.
var changes = map[apiv1.PassageChange]string{
	apiv1.PassageChange_PASSAGE_CHANGE_SAME:    "page/text-same",
	apiv1.PassageChange_PASSAGE_CHANGE_CHANGED: "page/text-changed",
	apiv1.PassageChange_PASSAGE_CHANGE_NEW:     "page/text-new",
	apiv1.PassageChange_PASSAGE_CHANGE_REMOVED: "page/text-removed",
}

// TextVersion builds the page of a published version. base is the address of this server, for the citation, and since the
// version that it is compared with, or 0.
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
		if key := changes[p.Change]; key != "" {
			blocks = append(blocks, para(strong(t.say(key))))
		}

		if p.Before != nil {
			blocks = append(blocks, para(plain(t.say("page/text-before"))), t.text(p.Before))
			if len(p.Texts) > 0 {
				blocks = append(blocks, para(plain(t.say("page/text-now"))))
			}
		}

		if len(p.Texts) == 0 {
			t.show(section("p"+n(p.Passage), plain(t.say("page/text-removed-title")), blocks...))
			continue
		}

		t.passage(place, p, append(append(blocks, t.texts(p.Texts)...), t.status(p)))
		place++
	}

	t.endorsements(v, v.Version == last)
	t.show(section("cite", plain(t.say("page/text-cite")), para(Line{
		{Text: d.Title, Said: true}, {Text: ", " + of + ". "}, {Text: base + here, Href: here},
	})))

	return t.finished()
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

	blocks := []Block{para(plain(t.endorsed(v)))}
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
		blocks = append(blocks, para(plain(t.say("page/text-unanswered", "who", t.names(silent)))))
	}

	t.show(section("endorsements", plain(t.say("page/text-endorsements")), blocks...))
	for _, p := range t.group.GetParticipants() {
		own := t.in.Me != "" && (slices.Contains(p.GetDelegation().GetDelegates(), t.in.Me) || p.Participant == t.in.Me &&
			p.Body != "")
		if !own {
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

// Organisations builds the page with the organisations of a group and their delegates. Facilitators change the delegates of
// one of them at a time: of, or "" for the list.
func Organisations(lang string, in FormReader, group *apiv1.InitiativeView, of string) FormPage {
	t := newTextPage(lang, in, group, nil, group.GetInitiative().GetTitle())
	id := group.GetInitiative().GetId()
	here := groupAddress(in.Workspace, id, "/organisations")
	t.page.Kind = t.say("page/text-bodies")
	t.link("page/ask-to-group", groupAddress(in.Workspace, id, ""))
	t.link("page/texts", groupAddress(in.Workspace, id, "/texts"))
	t.page.Says = []string{t.say("page/text-bodies-what")}
	var lines []Line

	for _, p := range group.GetParticipants() {
		if p.Body == "" && p.Delegation == nil || p.Forgotten {
			continue
		}

		name := Piece{Text: t.name(p.Participant), Strong: true}
		if in.Facilitates {
			name = Piece{Text: name.Text, Href: here + "?of=" + url.QueryEscape(p.Participant)}
		}

		delegates := t.names(p.GetDelegation().GetDelegates())
		if delegates == "" {
			delegates = t.say("page/text-no-delegate")
		}

		if seats := p.GetDelegation().GetSeats(); seats > 0 {
			taken := n(len(p.Delegation.Delegates))
			delegates += " (" + t.say("page/text-seats-taken", "n", taken, "seats", n(seats)) + ")"
		}

		lines = append(lines, Line{name, {Text: ": " + delegates}})
		if in.Facilitates && p.Participant == of {
			t.offerDelegates(p)
		}
	}

	if len(lines) == 0 {
		t.show(emptyNote(t.say("page/text-no-bodies")))
	} else {
		t.show(bullets(lines))
	}

	if in.Facilitates { // among few delegates, the numbers would tell the others who uses the services
		t.balance()
	}

	t.plenaries()
	if in.Facilitates && of == "" {
		t.offer(DoAddBody, "", "")
	}

	return t.finished()
}

// plannedExperts is the number of experts for each professional that conferences plan.
const plannedExperts = 3

// balance shows the free seats of the organisations, and how many of their delegates are experts and professionals.
func (t *textPage) balance() {
	constituency := map[string]string{}
	for _, p := range t.group.GetParticipants() {
		constituency[p.Participant] = p.Constituency
	}

	experts, professionals, free := 0, 0, 0
	for _, p := range t.group.GetParticipants() {
		if p.Forgotten {
			continue
		}

		delegates := p.GetDelegation().GetDelegates()
		free += max(0, int(p.GetDelegation().GetSeats())-len(delegates))

		for _, who := range delegates {
			switch constituency[who] {
			case role.User, role.Family, role.PSW:
				experts++
			case "professional", "director":
				professionals++
			}
		}
	}

	if free > 0 {
		t.show(para(plain(t.say("page/text-seats-free", "n", n(free)))))
	}
	if professionals == 0 {
		return
	}

	ratio := t.decimal(math.Round(100*float64(experts)/float64(professionals)) / 100)
	blocks := []Block{para(plain(t.say(
		"page/text-experts-count", "experts", n(experts), "professionals", n(professionals), "ratio", ratio,
	)))}

	if missing, changes := initiative.MissingExperts(experts, professionals, plannedExperts); missing > 0 {
		blocks = append(blocks, para(plain(t.say("page/text-experts-missing", "n", n(missing), "seats", n(changes)))))
	}

	blocks = append(blocks, note(t.say("page/text-experts-what")))
	t.show(section("experts", plain(t.say("page/text-experts")), blocks...))
}

func groupsAddress(workspace, session string) string {
	return "/w/" + workspace + "/s/" + session + "/groups"
}

// plenaries links to the working groups of the meetings that are not over.
func (t *textPage) plenaries() {
	var lines []Line
	for _, s := range t.group.GetSessions() {
		going := s.Phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED || s.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN
		if going && s.GetPartOf() == "" {
			lines = append(lines, Line{{Text: s.Title, Href: groupsAddress(t.in.Workspace, s.Id)}})
		}
	}

	if len(lines) > 0 {
		t.show(section("groups", plain(t.say("page/groups")), bullets(lines)))
	}
}

// offerDelegates offers to change who represents an organisation. People who represent another one are omitted.
func (t *textPage) offerDelegates(organisation *apiv1.ParticipantView) {
	sent, who := map[string]bool{}, t.name(organisation.Participant)
	for _, p := range t.group.GetParticipants() {
		for _, delegate := range p.GetDelegation().GetDelegates() {
			sent[delegate] = true
		}
	}

	free := &ChoiceField{Label: t.say("page/text-person")}
	for _, p := range t.group.GetParticipants() {
		if p.Body == "" && p.Delegation == nil && !sent[p.Participant] && !p.Forgotten && p.MergedInto == "" {
			free.Options = append(free.Options, FormOption{
				Value: organisation.Participant + " " + p.Participant, Text: t.name(p.Participant),
			})
		}
	}

	if len(free.Options) > 0 {
		t.offer(DoSendDelegate, organisation.Participant, "", "who", who)
		t.page.Forms[len(t.page.Forms)-1].Choice = free
	}

	seats := ""
	if limit := organisation.GetDelegation().GetSeats(); limit > 0 {
		seats = n(limit)
	}

	t.offer(DoSetSeats, organisation.Participant, seats, "who", who)
	for _, delegate := range organisation.GetDelegation().GetDelegates() {
		t.offer(DoRecallDelegate, organisation.Participant+" "+delegate, "", "who", who, "person", t.name(delegate))
	}
}
