package minutes

import (
	"fmt"
	"html/template"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Input is the data from which the minutes of a session are built.
type Input struct {
	Workspace  string // the id of the department
	Department string // the name of the department, or "" if unknown
	Session    *apiv1.SessionView
	Initiative *apiv1.InitiativeView
	// Sources are the questionnaires that collected opinions on the agenda items.
	Sources []*apiv1.QuestionnaireView
	// Roles lists, for each decision of the session, the role that each person and group had, such as "decisive".
	Roles []*apiv1.DecisionRoles
	// ExpandDetails expands the section with all contributions and votes, which is otherwise collapsed.
	ExpandDetails bool
	// ShortenTables replaces each long table of people by its row count and a link to the complete table, so that the
	// minutes of a large meeting stay readable on a phone.
	ShortenTables bool
	// Reader has the permissions of the person who reads the minutes. The page links only to forms that they may use.
	Reader forms.Viewer
	// Checkpoint is the signed state of the event log when the page was built, or nil if the page shows none.
	Checkpoint *doc.Checkpoint
}

// buildMinutes builds the minutes of a session. While the session is open, they show what has been recorded so far.
func buildMinutes(loc doc.Locale, input Input) doc.Document {
	session := input.Session.GetSession()
	people := doc.NewPeople(loc, input.Initiative.GetParticipants())
	people.Unnamed = input.Initiative.GetMinutesWithoutNames()
	minutesBuilder := builder{People: people, input: input}
	document := doc.Document{
		Kind: loc.Say("page/minutes"), Title: doc.OwnWords(session.GetTitle()),
		Actions:     minutesBuilder.reviewLinks(),
		MoreActions: append(minutesBuilder.downloads(), minutesBuilder.formLinks()...),
	}
	if session.GetTitle() == "" {
		document.Title = loc.Plain("page/session")
	}

	document.Add(minutesBuilder.keyFacts())
	document.Add(minutesBuilder.statusNotices()...)

	phase := session.GetPhase()
	if phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED || phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		// The session has not taken place, so there is nothing to summarise.
		document.Blocks = slices.Concat(document.Blocks, minutesBuilder.tasks(), minutesBuilder.details())
	} else {
		detailsTitle := loc.Say("page/minutes-rest") // "Everything that was said and voted"
		collapsibleDetails := &doc.Collapsible{
			Title: detailsTitle, Blocks: minutesBuilder.details(),
			Open:      input.ExpandDetails || phase == apiv1.SessionPhase_SESSION_PHASE_OPEN,
			Unprinted: loc.Say("page/minutes-unprinted", "what", detailsTitle), // printed in place of collapsed details
		}
		document.Blocks = slices.Concat(document.Blocks, minutesBuilder.summary(), []doc.Block{{Fold: collapsibleDetails}})
	}

	if input.Checkpoint != nil && session.GetClosedAt() != nil {
		document.Add(minutesBuilder.checkpoint())
	}

	doc.SetLevels(document.Blocks, 2) // section headings start at <h2>
	return document
}

// statusNotices returns the notices that say that a session has not begun, is in progress, was called off or was moved.
func (b builder) statusNotices() (blocks []doc.Block) {
	session := b.input.Session.GetSession()
	switch session.GetPhase() {
	case apiv1.SessionPhase_SESSION_PHASE_PREPARED:
		blocks = append(blocks, b.Notice("page/session-prepared"))
	case apiv1.SessionPhase_SESSION_PHASE_OPEN:
		blocks = append(blocks, b.Notice("page/session-open"))
	case apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		blocks = append(blocks, b.Notice("page/session-called-off"))
		if reason := session.GetCalledOffBecause(); reason != "" {
			blocks = append(blocks, doc.Paragraph(doc.OwnWords(reason)))
		}
	}

	if earlierStarts := session.GetMovedFrom(); len(earlierStarts) > 0 && session.GetOpenedAt() == nil {
		previousStart := earlierStarts[len(earlierStarts)-1]
		blocks = append(blocks, b.Note("page/session-moved", "when", b.Moment(previousStart)))
	}
	return blocks
}

// details returns everything that follows the summary: people, agenda, each item, documents and the approval.
func (b builder) details() []doc.Block {
	blocks := []doc.Block{
		b.Section("people", "page/people", b.attendance()...), b.Section("agenda", "page/agenda", b.agenda()...),
	}
	for i, item := range b.input.Session.GetItems() {
		number := doc.Itoa(i + 1)
		title := append(doc.Plain(number+". "), doc.OwnWords(item.Title)...)
		blocks = append(blocks, doc.NewSection("item-"+number, title, b.itemBlocks(item)...))
	}

	blocks = slices.Concat(blocks, b.activities(), b.documents())
	if table := b.speakingTime(); table != nil {
		blocks = append(blocks, b.Section("talk", "page/talk", b.shortenTables("talk", doc.Block{Table: table})...))
	}

	return append(blocks, b.Section("approval", "page/approval", b.approval()...))
}

// checkpoint returns the section with the signed state of the event log, as a QR code and as text.
func (b builder) checkpoint() doc.Block {
	// Drawn takes an image that is embedded in the page as a data URL.
	qrCode := &doc.Picture{Drawn: template.URL(b.input.Checkpoint.QR), Alt: b.Say("page/checkpoint-picture")}
	text := b.Copyable("checkpoint-text", b.input.Checkpoint.Text)
	collapsedText := &doc.Collapsible{Title: b.Say("page/checkpoint-text"), Blocks: []doc.Block{text}}
	return b.Section("checkpoint", "page/checkpoint",
		b.Paragraph("page/checkpoint-why"),
		doc.Paragraph(doc.Line{b.Link("page/record-link", "/w/"+b.input.Workspace+"/record")}),
		doc.Block{Picture: qrCode}, doc.Block{Fold: collapsedText},
	)
}

// downloads returns the links to the minutes as files.
func (b builder) downloads() doc.Line {
	session := b.input.Session.GetSession()
	baseURL := "/v1/workspaces/" + b.input.Workspace + "/sessions/" + session.GetId() + "/minutes"
	query := "?lang=" + string(b.Locale)

	links := doc.Line{
		b.Link("page/as-docx", baseURL+".docx"+query), b.Link("page/as-odt", baseURL+".odt"+query),
		b.Link("page/as-markdown", baseURL+".md"+query),
	}
	if session.GetPhase() != apiv1.SessionPhase_SESSION_PHASE_PREPARED {
		links = append(links, b.Link("page/as-json", baseURL+".json"))
	}
	return links
}

// reviewLinks returns the links with which the reader corrects their own contributions and approves the minutes.
func (b builder) reviewLinks() (links doc.Line) {
	viewer := b.input.Reader
	sessionURL := sessionPath(b.input.Workspace, b.input.Session.GetSession())

	// Users may edit what they said, or typed for someone else. Data administrators may erase any contribution.
	mayEdit := func(contribution *apiv1.ContributionView) bool {
		isAuthorOrTypist := contribution.By == viewer.Me || contribution.EnteredBy == viewer.Me
		return viewer.AdministersData || (viewer.Me != "" && isAuthorOrTypist)
	}
	hasEditableContribution := func(item *apiv1.ItemView) bool { return slices.ContainsFunc(item.Contributions, mayEdit) }
	if slices.ContainsFunc(b.input.Session.GetItems(), hasEditableContribution) {
		links = append(links, b.Link("page/to-words", sessionURL+"/words"))
	}
	if mayApprove(viewer, b.input.Session) || mayAdoptPreviousMinutes(viewer, b.input.Session) {
		links = append(links, b.Link("page/approval", sessionURL+"/approval"))
	}

	return links
}

// formLinks returns the links to the forms for marking important items, changing the leader, managing documents and
// changing the session. It omits the forms that the reader may not use.
func (b builder) formLinks() (links doc.Line) {
	viewer, session := b.input.Reader, b.input.Session.GetSession()
	sessionURL := sessionPath(b.input.Workspace, session)

	isOver := session.GetClosedAt() != nil || session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	isParticipant := viewer.Me != ""
	if !isOver && isParticipant {
		links = append(links, b.Link("page/important", sessionURL+"/important"))
	}
	if !isOver && (isParticipant || viewer.Facilitates) {
		links = append(links, b.Link("page/to-lead", sessionURL+"/lead"))
	}
	if isParticipant || viewer.Facilitates {
		links = append(links, b.Link("page/to-documents", sessionURL+"/documents"))
	}
	if viewer.Leads && session.GetClosedAt() != nil {
		links = append(links, b.Link("page/do-reopen", sessionURL+"/change"))
	} else if viewer.Leads {
		links = append(links, b.Link("page/to-change-session", sessionURL+"/change"))
	}

	return links
}

// builder builds the sections of the minutes of one session.
type builder struct {
	doc.People
	input Input
}

// keyFacts returns the facts at the top of the minutes, such as the department, the group, the time and the place.
func (b builder) keyFacts() doc.Block {
	session := b.input.Session.GetSession()
	facts := []doc.Fact{b.UserTextFact("page/of-department", b.input.Department)}
	if session.GetClosedAt() != nil {
		facts = append(facts,
			b.Fact("page/came", doc.Itoa(b.attendeeCount())),
			b.Fact("page/approval", State(b.Locale, session.Approval)))
	}

	return doc.Facts(append(facts,
		b.UserTextFact("page/initiative", b.input.Initiative.GetInitiative().GetTitle()),
		b.Fact("page/session-kind", b.Label(session.GetKind())),
		b.Fact("page/when", b.formatPeriod(session)),
		b.UserTextFact("page/where", session.GetPlace()),
	)...)
}

// formatPeriod returns the start and end of a session as text. It returns only the start if the session has not ended
// or its end is unknown.
func (b builder) formatPeriod(session *apiv1.SessionSummary) string {
	start, end := b.Start(session), session.GetClosedAt()
	switch {
	case end == nil || end.AsTime().Equal(session.OpenedAt.AsTime()): // an unknown end is recorded as equal to the start
		return start
	case session.WholeDay: // only the dates are known
		return start + " – " + b.Date(end)
	case b.Date(end) == b.Date(session.OpenedAt):
		return b.Say("page/from-to", "from", start, "to", doc.FormatClock(end))
	default:
		return b.Say("page/from-to", "from", start, "to", b.Moment(end))
	}
}

// attendeeCount returns the number of people who attended, without those who are listed as absent.
func (b builder) attendeeCount() (n int) {
	for _, seat := range b.input.Session.GetSeats() {
		if !seat.Absent {
			n++
		}
	}
	return n
}

// attendance returns the blocks that list the attendees, their numbers by constituency (stakeholder group), and the
// changes of leader.
func (b builder) attendance() []doc.Block {
	attendees := b.input.Session.GetSeats()
	if len(attendees) == 0 {
		return []doc.Block{b.Empty("page/nobody-yet")}
	}

	var attendeeLines []doc.Line
	for _, attendee := range attendees {
		attendeeLines = append(attendeeLines, b.attendeeLine(attendee))
	}

	// Small constituencies are merged, so that their members cannot be identified.
	var constituencyLines []doc.Line
	for _, headCount := range decisions.MergeSmall(b.input.Session.GetSides()) {
		text := b.Constituencies(headCount.Codes) + ": " + doc.Itoa(headCount.People)
		constituencyLines = append(constituencyLines, doc.Plain(text))
	}

	attendeeList := doc.Fact{Name: b.Say("page/who") + ": " + doc.Itoa(b.attendeeCount()), Values: attendeeLines}
	facts := doc.Facts(attendeeList, b.FactLines("page/constituency", constituencyLines))
	return append([]doc.Block{facts}, b.leadChanges()...)
}

// leadChanges lists who took over the leadership of the session and when. The minutes record that because it can be
// disputed later.
func (b builder) leadChanges() []doc.Block {
	var lines []doc.Line
	for _, change := range b.input.Session.GetLead().GetChanges() {
		leaderName, timeText := b.Name(change.Participant), doc.FormatClock(change.At)
		switch {
		case change.Participant == "": // the usual facilitator took the lead back
			lines = append(lines, b.Plain("page/led-usual", "at", timeText))
		case change.Agreed > 0: // the attendees chose the new leader
			lines = append(lines,
				b.Plain("page/led-agreed", "at", timeText, "who", leaderName,
					"agreed", change.Agreed, "present", change.Present))
		default: // the lead was handed over
			lines = append(lines, b.Plain("page/led-handed", "at", timeText, "who", leaderName))
		}
	}

	if len(lines) == 0 {
		return nil
	}
	return []doc.Block{doc.Bullets(lines)}
}

// attendeeLine returns a person's line in the attendance list: their name, their offices, and whether they are absent
// or have left.
func (b builder) attendeeLine(participant *apiv1.ParticipantView) doc.Line {
	line := doc.Plain(b.Name(participant.Participant))
	for _, office := range participant.Offices {
		line = line.Add(". " + b.Label(office))
	}

	switch {
	case participant.Absent:
		line = line.Add(". " + b.Say("page/is-away"))
	case !participant.Present && b.input.Session.GetSession().GetPhase() == apiv1.SessionPhase_SESSION_PHASE_OPEN:
		line = line.Add(". " + b.Say("page/has-left"))
	}

	return line
}

// agenda returns the numbered list of agenda items, preceded by the approval of the previous minutes if that is due.
func (b builder) agenda() []doc.Block {
	var items []doc.Line
	for _, item := range b.input.Session.GetItems() {
		line := doc.OwnWords(item.Title) // marks the text as user-written
		if item.ProposedBy != "" {
			line = line.Add(" – " + b.Say("page/proposed-by", "who", b.Name(item.ProposedBy)))
		}
		if item.Minutes > 0 {
			duration := b.Say("page/minutes-n", "n", item.Minutes)
			line = line.Add(" – " + b.Say("page/estimated", "time", duration))
		}
		items = append(items, line)
	}

	if approvalLine := previousMinutesLine(b.Locale, b.input.Session); approvalLine != nil {
		return []doc.Block{doc.Paragraph(approvalLine), doc.Numbered(items)} // unnumbered, as on the meeting's screen
	}
	if len(items) == 0 {
		return []doc.Block{b.Empty("page/no-agenda")}
	}

	return []doc.Block{doc.Numbered(items)}
}

// speakingTime returns the table of speaking times by person and by constituency, or nil if no time was measured.
func (b builder) speakingTime() *doc.Table {
	table := b.Table("page/talk-caption", "page/who", "page/time", "page/contributions")
	hasSpeakingTime := false
	for _, entry := range b.input.Session.GetTalk() {
		hasSpeakingTime = hasSpeakingTime || entry.Seconds > 0
		// Who is the id of a stakeholder group or of a person. Subject names a group, but takes the id in a Judgement.
		speakerName := b.Subject(&apiv1.Judgement{Who: entry.Who})
		if isParticipant := b.ByID[entry.Who] != nil; isParticipant {
			speakerName = b.Name(entry.Who)
		}
		table.AddRow(doc.Plain(speakerName), doc.Plain(b.Duration(entry.Seconds)), doc.Number(entry.Contributions))
	}

	if !hasSpeakingTime {
		return nil
	}

	return table
}

// approval returns the blocks that say how and by whom the minutes were approved, and which decisions are contested.
func (b builder) approval() (blocks []doc.Block) {
	blocks = b.approvalExplanation()
	if approvers := b.input.Session.GetApprovedBy(); len(approvers) > 0 {
		names := b.Names(approvers)
		blocks = append(blocks, b.Paragraph("page/approved-by", "n", len(approvers), "all", b.attendeeCount(), "who", names))
	}

	var contestedDecisions []doc.Line
	for _, item := range b.input.Session.GetItems() {
		for _, decision := range item.Decisions {
			if decision.Contested {
				contestedDecisions = append(contestedDecisions, doc.OwnWords(feedv1.Wording(decision)))
			}
		}
	}

	if len(contestedDecisions) > 0 {
		blocks = append(blocks, b.Notice("page/contested-list"), doc.Bullets(contestedDecisions))
	}

	// The last note says up to which entry of the event log the minutes go.
	return append(blocks, b.Note("page/up-to", "sequence", b.input.Session.GetSequence()))
}

// megabytes formats a size in MB, at least 0.1.
func megabytes(loc doc.Locale, bytes uint32) string {
	mebibytes := max(0.1, float64(bytes)/(1<<20))
	return loc.Say("page/document-size", "mb", loc.LocalizeDecimal(fmt.Sprintf("%.1f", mebibytes)))
}

// documents returns the section with the documents of the session; nil if there are none.
func (b builder) documents() []doc.Block {
	var blocks []doc.Block
	for _, document := range b.input.Session.GetDocuments() {
		uploader := b.Name(document.By)
		switch document.Gone { // why the document is unavailable, if it is
		case apiv1.WordsGone_WORDS_GONE_WITHDRAWN, apiv1.WordsGone_WORDS_GONE_FORGOTTEN: // a withdrawal needs no explanation
			continue
		case apiv1.WordsGone_WORDS_GONE_HIDDEN:
			blocks = append(blocks, b.Note("page/document-hidden", "who", uploader))
			continue
		}

		href := doc.DocumentAddress(b.input.Workspace, b.input.Session.GetSession().GetId(), document.Number)
		line := doc.OwnWords(document.Title).Add(" – " + b.Label(document.Kind) + ", " + megabytes(b.Locale, document.Bytes))
		if document.By != "" {
			line = line.Add(" – " + b.Say("page/document-by", "who", uploader))
		}

		blocks = append(blocks, doc.Paragraph(line))
		if document.Kind != eventv1.DocumentKind_DOCUMENT_KIND_PDF {
			blocks = append(blocks, doc.Block{Picture: &doc.Picture{Src: href, Alt: document.Title}})
		}

		blocks = append(blocks, doc.Block{Link: &doc.Piece{Text: b.Say("page/document-get"), Href: href}})
	}

	if blocks == nil {
		return nil
	}

	return []doc.Block{b.Section("documents", "page/documents", blocks...)}
}
