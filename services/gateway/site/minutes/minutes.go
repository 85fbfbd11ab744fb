package minutes

import (
	"fmt"
	"html/template"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The minutes of a session are generated from the record. While the session
// is open they show what has been recorded so far.

// Input is the data for minutes.
type Input struct {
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
	Reader forms.Reader
	// Checkpoint is the state of the record when the page was made; nil if checkpoints are not available.
	Checkpoint *doc.Checkpoint
}

// maxShortRows is the number of rows above which Short replaces a table of people.
const maxShortRows = 50

// buildMinutes builds the minutes of a session.
func buildMinutes(l doc.Locale, in Input) doc.Document {
	s := in.Session.GetSession()
	p := doc.NewPeople(l, in.Initiative.GetParticipants())
	p.Unnamed = in.Initiative.GetMinutesWithoutNames()
	m := builder{People: p, input: in}
	document := doc.Document{
		Kind: l.Say("page/minutes"), Title: doc.OwnWords(s.GetTitle()), Actions: append(m.downloads(), m.acts()...),
	}
	if s.GetTitle() == "" {
		document.Title = l.Plain("page/session")
	}

	document.Blocks = append(document.Blocks, m.head())
	switch s.GetPhase() {
	case apiv1.SessionPhase_SESSION_PHASE_PREPARED:
		document.Blocks = append(document.Blocks, l.Notice("page/session-prepared"))
	case apiv1.SessionPhase_SESSION_PHASE_OPEN:
		document.Blocks = append(document.Blocks, l.Notice("page/session-open"))
	case apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		document.Blocks = append(document.Blocks, l.Notice("page/session-called-off"))
		if why := s.GetCalledOffBecause(); why != "" {
			document.Blocks = append(document.Blocks, doc.Paragraph(doc.OwnWords(why)))
		}
	}

	if moved := s.GetMovedFrom(); len(moved) > 0 && s.GetOpenedAt() == nil {
		document.Blocks = append(document.Blocks, l.Note("page/session-moved", "when", l.Moment(moved[len(moved)-1])))
	}

	phase := s.GetPhase()
	if phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED || phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		document.Blocks = slices.Concat(document.Blocks, m.tasks(), m.details())
	} else {
		title := l.Say("page/minutes-rest")
		details := &doc.Fold{
			Title: title, Blocks: m.details(), Open: in.Whole || phase == apiv1.SessionPhase_SESSION_PHASE_OPEN,
			Unprinted: l.Say("page/minutes-unprinted", "what", title),
		}
		document.Blocks = slices.Concat(document.Blocks, m.summary(), []doc.Block{{Fold: details}})
	}

	if in.Checkpoint != nil && s.GetClosedAt() != nil {
		document.Blocks = append(document.Blocks, m.checkpoint())
	}

	doc.SetLevels(document.Blocks, 2)
	return document
}

// details returns everything that follows the summary: people, agenda, each item, documents and the approval.
func (m builder) details() []doc.Block {
	blocks := []doc.Block{
		m.Section("people", "page/people", m.attendance()...), m.Section("agenda", "page/agenda", m.agenda()...),
	}
	for i, item := range m.input.Session.GetItems() {
		title := append(doc.Plain(doc.Itoa(i+1)+". "), doc.OwnWords(item.Title)...)
		blocks = append(blocks, doc.NewSection("item-"+doc.Itoa(i+1), title, m.item(item)...))
	}

	blocks = slices.Concat(blocks, m.forms(), m.documents())
	if table := m.speakingTime(); table != nil {
		blocks = append(blocks, m.Section("talk", "page/talk", m.shortenTables("talk", doc.Block{Table: table})...))
	}

	return append(blocks, m.Section("approval", "page/approval", m.approval()...))
}

// checkpoint returns the section with the signed state of the record.
func (m builder) checkpoint() doc.Block {
	text := m.Copyable("checkpoint-text", m.input.Checkpoint.Text)
	return m.Section("checkpoint", "page/checkpoint",
		m.Paragraph("page/checkpoint-why"),
		doc.Paragraph(doc.Line{m.Link("page/record-link", "/w/"+m.input.Workspace+"/record")}),
		doc.Block{Picture: &doc.Picture{Drawn: template.URL(m.input.Checkpoint.QR), Alt: m.Say("page/checkpoint-picture")}},
		doc.Block{Fold: &doc.Fold{Title: m.Say("page/checkpoint-text"), Blocks: []doc.Block{text}}},
	)
}

// downloads returns the links to the minutes as files.
func (m builder) downloads() doc.Line {
	session := m.input.Session.GetSession()
	file := "/v1/workspaces/" + m.input.Workspace + "/sessions/" + session.GetId() + "/minutes."
	query := "?lang=" + string(m.Locale)

	links := doc.Line{
		m.Link("page/as-docx", file+"docx"+query), m.Link("page/as-odt", file+"odt"+query),
		m.Link("page/as-markdown", file+"md"+query),
	}
	if session.GetPhase() != apiv1.SessionPhase_SESSION_PHASE_PREPARED {
		links = append(links, m.Link("page/as-json", file+"json"))
	}

	return links
}

// acts returns links to what the reader may do with the session.
func (m builder) acts() (links doc.Line) {
	r, s := m.input.Reader, m.input.Session.GetSession()
	page := "/w/" + m.input.Workspace + "/s/" + s.GetId()

	mine := func(c *apiv1.ContributionView) bool {
		return r.AdministersData || r.Me != "" && (c.By == r.Me || c.EnteredBy == r.Me)
	}
	hasOwnWords := func(item *apiv1.ItemView) bool { return slices.ContainsFunc(item.Contributions, mine) }
	if slices.ContainsFunc(m.input.Session.GetItems(), hasOwnWords) {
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

// builder is a session on a page.
type builder struct {
	doc.People
	input Input
}

func (m builder) head() doc.Block {
	s := m.input.Session.GetSession()
	when := m.Moment(s.GetStartsAt())
	if s.GetOpenedAt() != nil {
		when = m.Moment(s.OpenedAt)
	}

	if s.GetClosedAt() != nil {
		when = m.Say("page/from-to", "from", when, "to", doc.FormatClock(s.ClosedAt))
		if m.Date(s.OpenedAt) != m.Date(s.ClosedAt) {
			when = m.Say("page/from-to", "from", m.Moment(s.OpenedAt), "to", m.Moment(s.ClosedAt))
		}
	}

	var all []doc.Fact
	if m.input.Department != "" {
		all = append(all, m.FactLines("page/of-department", []doc.Line{doc.OwnWords(m.input.Department)}))
	}

	if s.GetClosedAt() != nil {
		came, approved := doc.Itoa(m.attendeeCount()), doc.Itoa(len(m.input.Session.GetApprovedBy()))
		all = append(all,
			m.Fact("page/came", came),
			m.Fact("page/approval", m.Say("page/approved-n", "n", approved, "all", came)))
	}

	return doc.Facts(append(all,
		m.FactLines("page/initiative", doc.OptionalLine(doc.OwnWords(m.input.Initiative.GetInitiative().GetTitle()))),
		m.Fact("page/session-kind", m.Label(s.GetKind())),
		m.Fact("page/when", when),
		m.FactLines("page/where", doc.OptionalLine(doc.OwnWords(s.GetPlace()))),
	)...)
}

// attendeeCount counts the people who attended, because absent people cannot approve minutes.
func (m builder) attendeeCount() (n int) {
	for _, s := range m.input.Session.GetSeats() {
		if !s.Absent {
			n++
		}
	}
	return n
}

// attendance returns who attended, and the number of people for each side.
func (m builder) attendance() []doc.Block {
	seats := m.input.Session.GetSeats()
	if len(seats) == 0 {
		return []doc.Block{m.Empty("page/nobody-yet")}
	}

	var lines []doc.Line
	for _, s := range seats {
		lines = append(lines, m.seat(s))
	}

	f := []doc.Fact{{Name: sideCount(m.Say("page/who"), m.attendeeCount()), Values: lines}}
	var sides []doc.Line
	for _, s := range decisions.MergeSmall(m.input.Session.GetSides()) {
		sides = append(sides, doc.Plain(sideCount(m.Constituencies(s.Codes), int(s.People))))
	}

	if len(sides) > 0 {
		f = append(f, m.FactLines("page/constituency", sides))
	}

	return append([]doc.Block{doc.Facts(f...)}, m.leadChanges()...)
}

// leadChanges lists the changes of the session's lead, because they can be disputed later.
func (m builder) leadChanges() []doc.Block {
	var lines []doc.Line
	for _, c := range m.input.Session.GetLead().GetChanges() {
		who, at := m.Name(c.Participant), doc.FormatClock(c.At)
		switch {
		case c.Participant == "":
			lines = append(lines, m.Plain("page/led-usual", "at", at))
		case c.Agreed > 0:
			lines = append(
				lines,
				m.Plain("page/led-agreed", "at", at, "who", who, "agreed", doc.Itoa(c.Agreed), "present", doc.Itoa(c.Present)),
			)
		default:
			lines = append(lines, m.Plain("page/led-handed", "at", at, "who", who))
		}
	}

	if len(lines) == 0 {
		return nil
	}

	return []doc.Block{doc.Bullets(lines)}
}

func (m builder) seat(s *apiv1.ParticipantView) doc.Line {
	l := doc.Plain(m.Name(s.Participant))
	for _, o := range s.Offices {
		l = l.Add(". " + m.Label(o))
	}

	switch {
	case s.Absent:
		l = l.Add(". " + m.Say("page/is-away"))
	case !s.Present && m.input.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_OPEN:
		l = l.Add(". " + m.Say("page/has-left"))
	}

	return l
}

func (m builder) agenda() []doc.Block {
	var items []doc.Line
	for _, i := range m.input.Session.GetItems() {
		l := doc.OwnWords(i.Title)
		if i.ProposedBy != "" {
			l = l.Add(" – " + m.Say("page/proposed-by", "who", m.Name(i.ProposedBy)))
		}
		if i.Minutes > 0 {
			l = l.Add(" – " + m.Say("page/estimated", "time", m.Say("page/minutes-n", "n", doc.Itoa(i.Minutes))))
		}
		items = append(items, l)
	}

	if len(items) == 0 {
		return []doc.Block{m.Empty("page/no-agenda")}
	}

	return []doc.Block{doc.Numbered(items)}
}

// shortenTables replaces long tables by their number of rows and a link to the same section with all names.
func (m builder) shortenTables(part string, blocks ...doc.Block) []doc.Block {
	for i, b := range blocks {
		if !m.input.Short || b.Table == nil || len(b.Table.Rows) <= maxShortRows {
			continue
		}
		blocks[i] = doc.Paragraph(append(doc.Plain(b.Table.Caption+": "), doc.Piece{
			Text: m.Say("page/all-names", "n", doc.Itoa(len(b.Table.Rows))),
			Href: "?all&lang=" + string(m.Locale) + "#" + part,
		}))
	}

	return blocks
}

// speakingTime returns the speaking time by person and by side; nil if none was measured.
func (m builder) speakingTime() *doc.Table {
	t := m.Table("page/talk-caption", "page/who", "page/time", "page/contributions")
	measured := false
	for _, x := range m.input.Session.GetTalk() {
		measured = measured || x.Seconds > 0
		who := m.Subject(&apiv1.Judgement{Who: x.Who})
		if m.ByID[x.Who] != nil {
			who = m.Name(x.Who)
		}
		t.Rows = append(t.Rows, []doc.Line{
			doc.Plain(who), doc.Plain(m.Duration(x.Seconds)), doc.Plain(doc.Itoa(x.Contributions)),
		})
	}

	if !measured {
		return nil
	}

	return t
}

// approval returns who approved the minutes, and which decisions are contested.
func (m builder) approval() (all []doc.Block) {
	by := m.input.Session.GetApprovedBy()
	if len(by) == 0 {
		all = append(all, m.Empty("page/not-approved"))
	} else {
		all = append(
			all, m.Paragraph("page/approved-by", "n", doc.Itoa(len(by)), "all", doc.Itoa(m.attendeeCount()), "who", m.Names(by)),
		)
	}

	var contested []doc.Line
	for _, i := range m.input.Session.GetItems() {
		for _, d := range i.Decisions {
			if d.Contested {
				contested = append(contested, doc.OwnWords(decisions.Heading(d)))
			}
		}
	}

	if len(contested) > 0 {
		all = append(all, m.Notice("page/contested-list"), doc.Bullets(contested))
	}

	return append(all, m.Note("page/up-to", "sequence", doc.Itoa(m.input.Session.GetSequence())))
}

// megabytes formats a size in MB, at least 0.1.
func megabytes(l doc.Locale, bytes uint32) string {
	return l.Say("page/document-size", "mb", l.Decimals(fmt.Sprintf("%.1f", max(0.1, float64(bytes)/(1<<20)))))
}

// documents returns the section with the documents of the session; nil if there are none.
func (m builder) documents() []doc.Block {
	var blocks []doc.Block
	for _, d := range m.input.Session.GetDocuments() {
		who := m.Name(d.By)
		switch d.Gone {
		case apiv1.WordsGone_WORDS_GONE_WITHDRAWN, apiv1.WordsGone_WORDS_GONE_FORGOTTEN: // a withdrawal needs no explanation
			continue
		case apiv1.WordsGone_WORDS_GONE_HIDDEN:
			blocks = append(blocks, m.Note("page/document-hidden", "who", who))
			continue
		}

		href := doc.DocumentAddress(m.input.Workspace, m.input.Session.GetSession().GetId(), d.Number)
		line := doc.Line{{Text: d.Title, Verbatim: true}, {
			Text: " – " + m.Label(d.Kind) + ", " + megabytes(m.Locale, d.Bytes),
		}}
		if d.By != "" {
			line = line.Add(" – " + m.Say("page/document-by", "who", who))
		}

		blocks = append(blocks, doc.Paragraph(line))
		if d.Kind != eventv1.DocumentKind_DOCUMENT_KIND_PDF {
			blocks = append(blocks, doc.Block{Picture: &doc.Picture{Src: href, Alt: d.Title}})
		}

		blocks = append(blocks, doc.Block{Link: &doc.Piece{Text: m.Say("page/document-get"), Href: href}})
	}

	if blocks == nil {
		return nil
	}

	return []doc.Block{m.Section("documents", "page/documents", blocks...)}
}

// sideCount returns the number of people present for a side.
func sideCount(name string, heads int) string { return name + ": " + doc.Itoa(heads) }
