package pages

import (
	"html/template"
	"slices"
	"strconv"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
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
	doc := Doc{Kind: l.say("page/minutes"), Title: ownWords(s.GetTitle())}

	if s.GetTitle() == "" {
		doc.Title = plain(l.say("page/session"))
	}

	doc.Blocks = append(doc.Blocks, m.head())
	switch s.GetPhase() {
	case apiv1.SessionPhase_SESSION_PHASE_PREPARED:
		doc.Blocks = append(doc.Blocks, notice(l.say("page/session-prepared")))
	case apiv1.SessionPhase_SESSION_PHASE_OPEN:
		doc.Blocks = append(doc.Blocks, notice(l.say("page/session-open")))
	case apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		doc.Blocks = append(doc.Blocks, notice(l.say("page/session-called-off")))
		if why := s.GetCalledOffBecause(); why != "" {
			doc.Blocks = append(doc.Blocks, para(ownWords(why)))
		}
	}

	if moved := s.GetMovedFrom(); len(moved) > 0 && s.GetOpenedAt() == nil {
		doc.Blocks = append(doc.Blocks, note(l.say("page/session-moved", "when", l.moment(moved[len(moved)-1]))))
	}

	rest := []Block{
		section("people", plain(l.say("page/people")), m.present()...),
		section("agenda", plain(l.say("page/agenda")), m.agenda()...),
	}

	for i, item := range in.Session.GetItems() {
		title := append(plain(strconv.Itoa(i+1)+". "), ownWords(item.Title)...)
		rest = append(rest, section("item-"+strconv.Itoa(i+1), title, m.item(item)...))
	}

	rest = append(append(rest, m.forms()...), m.documents()...)
	if t := m.talk(); t != nil {
		rest = append(rest, section("talk", plain(l.say("page/talk")), m.tables("talk", Block{Table: t})...))
	}

	rest = append(rest, section("approval", plain(l.say("page/approval")), m.approval()...))
	if p := s.GetPhase(); p == apiv1.SessionPhase_SESSION_PHASE_PREPARED || p == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		doc.Blocks = append(append(doc.Blocks, m.tasks()...), rest...)
	} else {
		title := l.say("page/minutes-rest")
		doc.Blocks = append(append(doc.Blocks, m.summary()...), Block{Fold: &Fold{Title: title, Blocks: rest,
			Open:      in.Whole || p == apiv1.SessionPhase_SESSION_PHASE_OPEN,
			Unprinted: l.say("page/minutes-unprinted", "what", title)}})
	}

	if c := in.Checkpoint; c != nil && s.GetClosedAt() != nil {
		doc.Blocks = append(doc.Blocks, section("checkpoint", plain(l.say("page/checkpoint")), para(plain(l.say("page/checkpoint-why"))),
			para(Line{{Text: l.say("page/record-link"), Href: "/w/" + in.Workspace + "/record"}}),
			Block{Picture: &Picture{Drawn: template.URL(c.QR), Alt: l.say("page/checkpoint-picture")}},
			Block{Fold: &Fold{Title: l.say("page/checkpoint-text"), Blocks: []Block{{Code: &Code{ID: "checkpoint-text", Text: c.Text, Copy: l.say("page/copy"), Copied: l.say("page/copied")}}}}}))
	}

	file := "/v1/workspaces/" + in.Workspace + "/sessions/" + s.GetId() + "/minutes."
	doc.Actions = Line{
		{Text: l.say("page/as-docx"), Href: file + "docx?lang=" + lang}, {Text: l.say("page/as-odt"), Href: file + "odt?lang=" + lang}, {Text: l.say("page/as-markdown"), Href: file + "md?lang=" + lang},
	}

	if s.GetPhase() != apiv1.SessionPhase_SESSION_PHASE_PREPARED {
		doc.Actions = append(doc.Actions, Piece{Text: l.say("page/as-json"), Href: file + "json"})
	}

	doc.Actions = append(doc.Actions, m.acts()...)
	level(doc.Blocks, 2)
	return doc
}

// acts returns links to what the reader may do with the session.
func (m sessionPage) acts() (links Line) {
	r, s := m.in.Reader, m.in.Session.GetSession()
	page := "/w/" + m.in.Workspace + "/s/" + s.GetId()

	mine := func(c *apiv1.ContributionView) bool {
		return r.AdministersData || r.Me != "" && (c.By == r.Me || c.EnteredBy == r.Me)
	}

	if slices.ContainsFunc(m.in.Session.GetItems(), func(i *apiv1.ItemView) bool { return slices.ContainsFunc(i.Contributions, mine) }) {
		links = append(links, Piece{Text: m.say("page/to-words"), Href: page + "/words"})
	}
	if over := s.GetClosedAt() != nil || s.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF; !over &&
		(r.Me != "" || r.Facilitates) {
		links = append(links, Piece{Text: m.say("page/to-lead"), Href: page + "/lead"})
	}
	if r.Me != "" || r.Facilitates {
		links = append(links, Piece{Text: m.say("page/to-documents"), Href: page + "/documents"})
	}
	if r.Leads {
		links = append(links, Piece{Text: m.say("page/to-change-session"), Href: page + "/change"})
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
		all = append(all, Fact{m.say("page/of-department"), []Line{ownWords(m.in.Department)}})
	}

	if s.GetClosedAt() != nil {
		came, approved := strconv.Itoa(m.came()), strconv.Itoa(len(m.in.Session.GetApprovedBy()))
		all = append(all,
			fact(m.say("page/came"), came),
			fact(m.say("page/approval"), m.say("page/approved-n", "n", approved, "all", came)))
	}

	return facts(append(all,
		Fact{m.say("page/initiative"), orNone(ownWords(m.in.Initiative.GetInitiative().GetTitle()))},
		fact(m.say("page/session-kind"), m.label(s.GetKind())),
		fact(m.say("page/when"), when),
		Fact{m.say("page/where"), orNone(ownWords(s.GetPlace()))},
	)...)
}

// came counts the people who attended, because absent people cannot approve minutes.
func (m sessionPage) came() (n int) {
	for _, s := range m.in.Session.GetSeats() {
		if !s.Absent {
			n++
		}
	}
	return n
}

// present returns who attended, and the number of people for each side.
func (m sessionPage) present() []Block {
	seats := m.in.Session.GetSeats()
	if len(seats) == 0 {
		return []Block{emptyNote(m.say("page/nobody-yet"))}
	}

	var lines []Line
	for _, s := range seats {
		lines = append(lines, m.seat(s))
	}

	f := []Fact{{sideCount(m.say("page/who"), m.came()), lines}}
	var sides []Line
	for _, s := range mergeSmall(m.in.Session.GetSides()) {
		sides = append(sides, plain(sideCount(m.side(s), int(s.people))))
	}

	if len(sides) > 0 {
		f = append(f, Fact{m.say("page/constituency"), sides})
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
			lines = append(lines, plain(m.say("page/led-usual", "at", at)))
		case c.Agreed > 0:
			lines = append(lines, plain(m.say("page/led-agreed", "at", at, "who", who, "agreed", n(c.Agreed), "present", n(c.Present))))
		default:
			lines = append(lines, plain(m.say("page/led-handed", "at", at, "who", who)))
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
		l = append(l, Piece{Text: ". " + m.label(o)})
	}

	switch {
	case s.Absent:
		l = append(l, Piece{Text: ". " + m.say("page/is-away")})
	case !s.Present && m.in.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_OPEN:
		l = append(l, Piece{Text: ". " + m.say("page/has-left")})
	}

	return l
}

func (m sessionPage) agenda() []Block {
	var items []Line
	for _, i := range m.in.Session.GetItems() {
		l := ownWords(i.Title)
		if i.ProposedBy != "" {
			l = append(l, Piece{Text: " – " + m.say("page/proposed-by", "who", m.name(i.ProposedBy))})
		}
		if i.Minutes > 0 {
			l = append(l, Piece{Text: " – " + m.say("page/estimated", "time", m.say("page/minutes-n", "n", n(i.Minutes)))})
		}
		items = append(items, l)
	}

	if len(items) == 0 {
		return []Block{emptyNote(m.say("page/no-agenda"))}
	}

	return []Block{numbered(items)}
}

// item returns the contributions and decisions on an agenda item.
func (m sessionPage) item(i *apiv1.ItemView) (all []Block) {
	all = m.sources(i)
	for _, a := range i.Attachments {
		all = append(all, para(append(plain(m.say("page/attachment")+" "), Piece{Text: a.Title, Said: true}, Piece{Text: " – "}, Piece{Text: a.Url, Said: true})))
	}

	var lines []Line
	for _, c := range i.Contributions {
		lines = append(lines, m.contribution(c, i.Contributions))
	}

	if len(lines) > 0 {
		all = append(all, numbered(lines))
	} else {
		all = append(all, emptyNote(m.say("page/nothing-said")))
	}

	for _, d := range i.Decisions {
		all = append(all, m.decision(d))
	}

	return all
}

// wordsGone maps the reason why words are missing to its text.
var wordsGone = map[apiv1.WordsGone]string{
	apiv1.WordsGone_WORDS_GONE_WITHDRAWN: "page/words-withdrawn", apiv1.WordsGone_WORDS_GONE_HIDDEN: "page/words-hidden", apiv1.WordsGone_WORDS_GONE_WITHHELD: "page/words-withheld",
	apiv1.WordsGone_WORDS_GONE_OF_GROUP: "page/words-of-group", apiv1.WordsGone_WORDS_GONE_FORGOTTEN: "page/words-forgotten",
}

func (m sessionPage) contribution(c *apiv1.ContributionView, all []*apiv1.ContributionView) Line {
	l := strong(m.name(c.By))
	about := m.label(c.Kind)
	if c.Seconds > 0 {
		about = m.say("page/kind-and-time", "kind", about, "time", m.duration(c.Seconds))
	}

	l = append(l, Piece{Text: " (" + about + "): "})
	if gone := wordsGone[c.WordsGone]; gone != "" {
		l = append(l, Piece{Text: m.say(gone)})
	} else if words := m.quote(c.By, c.Text); words != nil {
		l = append(l, words...)
	} else {
		l = append(l, Piece{Text: m.say("page/no-words")})
	}

	for _, to := range all {
		if c.Answers > 0 && to.Number == c.Answers {
			text := m.say("page/answers", "n", n(to.Number), "who", m.name(to.By))
			if reply := m.label(c.Reply); reply != "" {
				text += " " + reply + "."
			}
			l = append(l, Piece{Text: " " + text})
		}
	}

	if c.Amends > 0 {
		l = append(l, Piece{Text: " " + m.say("page/amends", "n", n(c.Amends))})
	}
	if c.TakesUp > 0 {
		l = append(l, Piece{Text: " " + m.say("page/takes-up", "n", n(c.TakesUp))})
	}
	if c.EnteredBy != "" && c.EnteredBy != c.By {
		l = append(l, Piece{Text: " " + m.say("page/entered-by", "who", m.name(c.EnteredBy))})
	}
	if c.Corrections > 0 {
		l = append(l, Piece{Text: " " + m.say("page/words-corrected", "when", m.moment(c.CorrectedAt))})
	}

	return l
}

// decision returns everything about a decision, as on its own page, and the role of each person.
func (m sessionPage) decision(d *apiv1.DecisionView) Block {
	c := decisionPage{people: m.people, d: d}
	for _, r := range m.in.Roles {
		if r.Initiative+":"+r.Session+":"+r.Id == d.Id {
			c.roles = r.Roles
		}
	}

	id := "decision-" + strings.TrimPrefix(d.Id, sessionID(d.Id)+":")
	title := append(plain(m.say("page/decision")+": "), ownWords(decisionHeading(d))...)
	blocks := append([]Block{facts(fact(m.say("page/state"), c.state()))}, append(c.warnings(), m.openedUnclear(d)...)...)
	if d.Proposal != "" {
		blocks = append(blocks, section(id+"-proposal", plain(m.say("page/proposal")), append([]Block{para(ownWords(d.Proposal))}, c.askedAgain()...)...))
	}

	for _, a := range d.Amendments {
		text := m.say("page/amended", "when", m.moment(a.At))
		if a.TakesUp > 0 {
			text += " " + m.say("page/takes-up", "n", n(a.TakesUp))
		}
		if a.Objector != "" {
			text += " " + m.say("page/act-objector", "who", m.name(a.Objector))
		}
		blocks = append(blocks, note(text))
	}

	blocks = append(blocks,
		section(id+"-outcome", plain(m.say("page/outcome")), c.outcome()...),
		section(id+"-charter", plain(m.say("page/charter")), c.charter()),
		section(id+"-electorate", plain(m.say("page/electorate")), m.tables(id+"-electorate", c.electorate()...)...),
		section(id+"-roles", plain(m.say("page/roles")), m.tables(id+"-roles", append(c.groupRoles(""), c.personRoles()...)...)...),
		section(id+"-follow-up", plain(m.say("page/follow-up")), c.acts()...),
	)

	return section(id, title, blocks...)
}

// tables replaces long tables by their number of rows and a link to the same section with all names.
func (m sessionPage) tables(part string, blocks ...Block) []Block {
	for i, b := range blocks {
		if !m.in.Short || b.Table == nil || len(b.Table.Rows) <= maxShortRows {
			continue
		}
		blocks[i] = para(append(plain(b.Table.Caption+": "), Piece{
			Text: m.say("page/all-names", "n", strconv.Itoa(len(b.Table.Rows))),
			Href: "?all&lang=" + string(m.locale) + "#" + part,
		}))
	}

	return blocks
}

// talk returns the speaking time by person and by side; nil if none was measured.
func (m sessionPage) talk() *Table {
	t := &Table{Caption: m.say("page/talk-caption"), Columns: []string{m.say("page/who"), m.say("page/time"), m.say("page/contributions")}}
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
		all = append(all, emptyNote(m.say("page/not-approved")))
	} else {
		all = append(all, para(plain(m.say("page/approved-by", "n", strconv.Itoa(len(by)), "all", strconv.Itoa(m.came()), "who", m.names(by)))))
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
		all = append(all, notice(m.say("page/contested-list")), bullets(contested))
	}

	return append(all, note(m.say("page/up-to", "sequence", n(m.in.Session.GetSequence()))))
}
