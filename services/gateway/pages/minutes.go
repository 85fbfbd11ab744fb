package pages

import (
	"fmt"
	"html/template"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The minutes of a session are generated from the record. While the session
// is open they show what has been recorded so far.

// MinutesInput is the data for minutes.
type MinutesInput struct {
	// Workspace is the id of the department.
	Workspace string
	// Department is the name of the department, or "" if unknown.
	Department string
	Session    *apiv1.SessionView
	Initiative *apiv1.InitiativeView
	// Sources are the questionnaires of the group.
	Sources []*apiv1.QuestionnaireView
	// Roles are the roles in the decisions of this session.
	Roles []*apiv1.DecisionRoles
	// Whole reports that the reader requested all contributions and votes, not only the summary.
	Whole bool
	// Short replaces long tables of people by their size and a link to all names. Twelve votes of three hundred
	// people would fill thousands of phone screens.
	Short bool
	// Reader is the reader, for links to the acts they may perform.
	Reader FormReader
	// Checkpoint is the state of the record when the page was made; nil if checkpoints are not available.
	Checkpoint *Checkpoint
}

// Checkpoint lets readers who keep the minutes verify later that the record was not changed.
type Checkpoint struct {
	// Text contains the public key and the signed checkpoint; QR is a QR code of Text as a data URL.
	Text, QR string
}

// maxShortRows is the number of rows above which Short replaces a table of people.
const maxShortRows = 50

// Minutes builds the minutes of a session.
func Minutes(lang string, in MinutesInput) Doc {
	l, s := locale(lang), in.Session.GetSession()
	p := newPeople(l, in.Initiative.GetParticipants())
	p.unnamed = in.Initiative.GetMinutesWithoutNames()
	m := sessionPage{people: p, in: in}
	doc := Doc{Kind: l.say("page/minutes"), Title: ownWords(s.GetTitle()), Actions: append(m.downloads(), m.acts()...)}
	if s.GetTitle() == "" {
		doc.Title = l.Plain("page/session")
	}

	doc.Blocks = append(doc.Blocks, m.head())
	switch s.GetPhase() {
	case apiv1.SessionPhase_SESSION_PHASE_PREPARED:
		doc.Blocks = append(doc.Blocks, l.Notice("page/session-prepared"))
	case apiv1.SessionPhase_SESSION_PHASE_OPEN:
		doc.Blocks = append(doc.Blocks, l.Notice("page/session-open"))
	case apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		doc.Blocks = append(doc.Blocks, l.Notice("page/session-called-off"))
		if why := s.GetCalledOffBecause(); why != "" {
			doc.Blocks = append(doc.Blocks, para(ownWords(why)))
		}
	}

	if moved := s.GetMovedFrom(); len(moved) > 0 && s.GetOpenedAt() == nil {
		doc.Blocks = append(doc.Blocks, l.Note("page/session-moved", "when", l.moment(moved[len(moved)-1])))
	}

	phase := s.GetPhase()
	if phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED || phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		doc.Blocks = slices.Concat(doc.Blocks, m.tasks(), m.details())
	} else {
		title := l.say("page/minutes-rest")
		details := &Fold{
			Title: title, Blocks: m.details(), Open: in.Whole || phase == apiv1.SessionPhase_SESSION_PHASE_OPEN,
			Unprinted: l.say("page/minutes-unprinted", "what", title),
		}
		doc.Blocks = slices.Concat(doc.Blocks, m.summary(), []Block{{Fold: details}})
	}

	if in.Checkpoint != nil && s.GetClosedAt() != nil {
		doc.Blocks = append(doc.Blocks, m.checkpoint())
	}

	setLevels(doc.Blocks, 2)
	return doc
}

// details returns everything that follows the summary: people, agenda, each item, documents and the approval.
func (m sessionPage) details() []Block {
	blocks := []Block{m.Section("people", "page/people", m.attendance()...), m.Section("agenda", "page/agenda", m.agenda()...)}
	for i, item := range m.in.Session.GetItems() {
		title := append(plain(n(i+1)+". "), ownWords(item.Title)...)
		blocks = append(blocks, section("item-"+n(i+1), title, m.item(item)...))
	}

	blocks = slices.Concat(blocks, m.forms(), m.documents())
	if table := m.speakingTime(); table != nil {
		blocks = append(blocks, m.Section("talk", "page/talk", m.shortenTables("talk", Block{Table: table})...))
	}

	return append(blocks, m.Section("approval", "page/approval", m.approval()...))
}

// checkpoint returns the section with the signed state of the record.
func (m sessionPage) checkpoint() Block {
	text := m.Copyable("checkpoint-text", m.in.Checkpoint.Text)
	return m.Section("checkpoint", "page/checkpoint",
		m.Paragraph("page/checkpoint-why"),
		para(Line{m.Link("page/record-link", "/w/"+m.in.Workspace+"/record")}),
		Block{Picture: &Picture{Drawn: template.URL(m.in.Checkpoint.QR), Alt: m.say("page/checkpoint-picture")}},
		Block{Fold: &Fold{Title: m.say("page/checkpoint-text"), Blocks: []Block{text}}},
	)
}

// downloads returns the links to the minutes as files.
func (m sessionPage) downloads() Line {
	session := m.in.Session.GetSession()
	file := "/v1/workspaces/" + m.in.Workspace + "/sessions/" + session.GetId() + "/minutes."
	query := "?lang=" + string(m.locale)

	links := Line{
		m.Link("page/as-docx", file+"docx"+query), m.Link("page/as-odt", file+"odt"+query),
		m.Link("page/as-markdown", file+"md"+query),
	}
	if session.GetPhase() != apiv1.SessionPhase_SESSION_PHASE_PREPARED {
		links = append(links, m.Link("page/as-json", file+"json"))
	}

	return links
}

// acts returns links to what the reader may do with the session.
func (m sessionPage) acts() (links Line) {
	r, s := m.in.Reader, m.in.Session.GetSession()
	page := "/w/" + m.in.Workspace + "/s/" + s.GetId()

	mine := func(c *apiv1.ContributionView) bool {
		return r.AdministersData || r.Me != "" && (c.By == r.Me || c.EnteredBy == r.Me)
	}
	hasOwnWords := func(item *apiv1.ItemView) bool { return slices.ContainsFunc(item.Contributions, mine) }
	if slices.ContainsFunc(m.in.Session.GetItems(), hasOwnWords) {
		links = append(links, m.Link("page/to-words", page+"/words"))
	}
	over := s.GetClosedAt() != nil || s.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	if !over && (r.Me != "" || r.Facilitates) {
		links = append(links, m.Link("page/to-lead", page+"/lead"))
	}
	if r.Me != "" || r.Facilitates {
		links = append(links, m.Link("page/to-documents", page+"/documents"))
	}
	if r.Leads {
		links = append(links, m.Link("page/to-change-session", page+"/change"))
	}

	return links
}

// sessionPage is a session on a page.
type sessionPage struct {
	people
	in MinutesInput
}

func (m sessionPage) head() Block {
	s := m.in.Session.GetSession()
	when := m.moment(s.GetStartsAt())
	if s.GetOpenedAt() != nil {
		when = m.moment(s.OpenedAt)
	}

	if s.GetClosedAt() != nil {
		when = m.say("page/from-to", "from", when, "to", formatClock(s.ClosedAt))
		if m.date(s.OpenedAt) != m.date(s.ClosedAt) {
			when = m.say("page/from-to", "from", m.moment(s.OpenedAt), "to", m.moment(s.ClosedAt))
		}
	}

	var all []Fact
	if m.in.Department != "" {
		all = append(all, m.FactLines("page/of-department", []Line{ownWords(m.in.Department)}))
	}

	if s.GetClosedAt() != nil {
		came, approved := n(m.attendeeCount()), n(len(m.in.Session.GetApprovedBy()))
		all = append(all,
			m.Fact("page/came", came),
			m.Fact("page/approval", m.say("page/approved-n", "n", approved, "all", came)))
	}

	return facts(append(all,
		m.FactLines("page/initiative", optionalLine(ownWords(m.in.Initiative.GetInitiative().GetTitle()))),
		m.Fact("page/session-kind", m.label(s.GetKind())),
		m.Fact("page/when", when),
		m.FactLines("page/where", optionalLine(ownWords(s.GetPlace()))),
	)...)
}

// attendeeCount counts the people who attended, because absent people cannot approve minutes.
func (m sessionPage) attendeeCount() (n int) {
	for _, s := range m.in.Session.GetSeats() {
		if !s.Absent {
			n++
		}
	}
	return n
}

// attendance returns who attended, and the number of people for each side.
func (m sessionPage) attendance() []Block {
	seats := m.in.Session.GetSeats()
	if len(seats) == 0 {
		return []Block{m.Empty("page/nobody-yet")}
	}

	var lines []Line
	for _, s := range seats {
		lines = append(lines, m.seat(s))
	}

	f := []Fact{{Of: sideCount(m.say("page/who"), m.attendeeCount()), Says: lines}}
	var sides []Line
	for _, s := range mergeSmall(m.in.Session.GetSides()) {
		sides = append(sides, plain(sideCount(m.constituencies(s.codes), int(s.people))))
	}

	if len(sides) > 0 {
		f = append(f, m.FactLines("page/constituency", sides))
	}

	return append([]Block{facts(f...)}, m.leadChanges()...)
}

// leadChanges lists the changes of the session's lead, because they can be disputed later.
func (m sessionPage) leadChanges() []Block {
	var lines []Line
	for _, c := range m.in.Session.GetLead().GetChanges() {
		who, at := m.name(c.Participant), formatClock(c.At)
		switch {
		case c.Participant == "":
			lines = append(lines, m.Plain("page/led-usual", "at", at))
		case c.Agreed > 0:
			lines = append(lines, m.Plain("page/led-agreed", "at", at, "who", who, "agreed", n(c.Agreed), "present", n(c.Present)))
		default:
			lines = append(lines, m.Plain("page/led-handed", "at", at, "who", who))
		}
	}

	if len(lines) == 0 {
		return nil
	}

	return []Block{bullets(lines)}
}

func (m sessionPage) seat(s *apiv1.ParticipantView) Line {
	l := plain(m.name(s.Participant))
	for _, o := range s.Offices {
		l = l.Add(". " + m.label(o))
	}

	switch {
	case s.Absent:
		l = l.Add(". " + m.say("page/is-away"))
	case !s.Present && m.in.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_OPEN:
		l = l.Add(". " + m.say("page/has-left"))
	}

	return l
}

func (m sessionPage) agenda() []Block {
	var items []Line
	for _, i := range m.in.Session.GetItems() {
		l := ownWords(i.Title)
		if i.ProposedBy != "" {
			l = l.Add(" – " + m.say("page/proposed-by", "who", m.name(i.ProposedBy)))
		}
		if i.Minutes > 0 {
			l = l.Add(" – " + m.say("page/estimated", "time", m.say("page/minutes-n", "n", n(i.Minutes))))
		}
		items = append(items, l)
	}

	if len(items) == 0 {
		return []Block{m.Empty("page/no-agenda")}
	}

	return []Block{numbered(items)}
}

// shortenTables replaces long tables by their number of rows and a link to the same section with all names.
func (m sessionPage) shortenTables(part string, blocks ...Block) []Block {
	for i, b := range blocks {
		if !m.in.Short || b.Table == nil || len(b.Table.Rows) <= maxShortRows {
			continue
		}
		blocks[i] = para(append(plain(b.Table.Caption+": "), Piece{
			Text: m.say("page/all-names", "n", n(len(b.Table.Rows))),
			Href: "?all&lang=" + string(m.locale) + "#" + part,
		}))
	}

	return blocks
}

// speakingTime returns the speaking time by person and by side; nil if none was measured.
func (m sessionPage) speakingTime() *Table {
	t := m.Table("page/talk-caption", "page/who", "page/time", "page/contributions")
	measured := false
	for _, x := range m.in.Session.GetTalk() {
		measured = measured || x.Seconds > 0
		who := m.subject(&apiv1.Judgement{Who: x.Who})
		if m.byID[x.Who] != nil {
			who = m.name(x.Who)
		}
		t.Rows = append(t.Rows, []Line{plain(who), plain(m.duration(x.Seconds)), plain(n(x.Contributions))})
	}

	if !measured {
		return nil
	}

	return t
}

// approval returns who approved the minutes, and which decisions are contested.
func (m sessionPage) approval() (all []Block) {
	by := m.in.Session.GetApprovedBy()
	if len(by) == 0 {
		all = append(all, m.Empty("page/not-approved"))
	} else {
		all = append(all, m.Paragraph("page/approved-by", "n", n(len(by)), "all", n(m.attendeeCount()), "who", m.names(by)))
	}

	var contested []Line
	for _, i := range m.in.Session.GetItems() {
		for _, d := range i.Decisions {
			if d.Contested {
				contested = append(contested, ownWords(decisionHeading(d)))
			}
		}
	}

	if len(contested) > 0 {
		all = append(all, m.Notice("page/contested-list"), bullets(contested))
	}

	return append(all, m.Note("page/up-to", "sequence", n(m.in.Session.GetSequence())))
}

// sideCount returns the number of people present for a side.
func sideCount(name string, heads int) string { return name + ": " + n(heads) }

// megabytes formats a size in MB, at least 0.1.
func (l locale) megabytes(bytes uint32) string {
	return l.say("page/document-size", "mb", l.decimals(fmt.Sprintf("%.1f", max(0.1, float64(bytes)/(1<<20)))))
}

// documents returns the section with the documents of the session; nil if there are none.
func (m sessionPage) documents() []Block {
	var blocks []Block
	for _, d := range m.in.Session.GetDocuments() {
		who := m.name(d.By)
		switch d.Gone {
		case apiv1.WordsGone_WORDS_GONE_WITHDRAWN, apiv1.WordsGone_WORDS_GONE_FORGOTTEN: // a withdrawal needs no explanation
			continue
		case apiv1.WordsGone_WORDS_GONE_HIDDEN:
			blocks = append(blocks, m.Note("page/document-hidden", "who", who))
			continue
		}

		href := documentAddress(m.in.Workspace, m.in.Session.GetSession().GetId(), d.Number)
		line := Line{{Text: d.Title, Said: true}, {Text: " – " + m.label(d.Kind) + ", " + m.megabytes(d.Bytes)}}
		if d.By != "" {
			line = line.Add(" – " + m.say("page/document-by", "who", who))
		}

		blocks = append(blocks, para(line))
		if d.Kind != eventv1.DocumentKind_DOCUMENT_KIND_PDF {
			blocks = append(blocks, Block{Picture: &Picture{Src: href, Alt: d.Title}})
		}

		blocks = append(blocks, Block{Link: &Piece{Text: m.say("page/document-get"), Href: href}})
	}

	if blocks == nil {
		return nil
	}

	return []Block{m.Section("documents", "page/documents", blocks...)}
}
