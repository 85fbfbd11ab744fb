package minutes

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

func buildMinutes(loc doc.Locale, input Input) doc.Document {
	b := newBuilder(loc, input)
	sheet := b.minutes()

	document := doc.Document{Kind: typed.Isolate(sheet.Group), Title: sheet.Title}
	if sheet.State != "" {
		document.Add(doc.Note(sheet.State))
	}
	document.Blocks = slices.Concat(document.Blocks, sheet.Opening, sheet.Items, sheet.Outlook, sheet.Roles)
	document.Add(b.annexFold())

	doc.SetLevels(document.Blocks, 2)
	return document
}

// minutes returns what the group files. While the session is open, that is what has been recorded so far.
func (b builder) minutes() Sheet {
	session := b.input.Session.GetSession()
	sheet := Sheet{
		Group: b.groupName(), Title: b.title("page/minutes"), State: b.stateOnPaper(),
		Opening: slices.Concat(b.whenAndWhere(), b.statusNotices()), Items: b.items(),
	}

	if session.GetOpenedAt() != nil {
		sheet.Opening = append(sheet.Opening, b.presence()...)
		sheet.Items = append(b.sinceLastTime(), sheet.Items...)
		sheet.Outlook = append(b.staysOpen(), b.Section("next", "page/next-session", b.nextSession()))
		sheet.Roles = b.usersRoles()
	}

	return sheet
}

// stateOnPaper says when the minutes were approved, or will be.
func (b builder) stateOnPaper() string {
	approval, next := b.input.Session.GetSession().GetApproval(), b.input.Session.GetMinutesFrame().GetNext()
	if approval.GetState() != apiv1.MinutesState_MINUTES_STATE_DRAFT {
		return State(b.Locale, approval)
	}
	if next.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_PREPARED {
		return b.Say("page/to-approve-on", "day", b.Date(next.StartsAt))
	}
	return b.Say("page/to-approve")
}

func (b builder) whenAndWhere() []doc.Block {
	session := b.input.Session.GetSession()

	var line doc.Line
	if start := doc.SessionStart(session); start != nil {
		line = doc.Plain(b.weekday(start) + " " + b.formatPeriod(session) + ". ")
	}
	if place := session.GetPlace(); place != "" {
		line = append(line, doc.UserText(asSentence(place))...)
	}

	if line == nil {
		return nil
	}
	return []doc.Block{doc.Paragraph(line)}
}

func (b builder) formatPeriod(session *apiv1.SessionSummary) string {
	start, end := b.Start(session), session.GetClosedAt()
	switch {
	case end == nil || end.AsTime().Equal(session.OpenedAt.AsTime()): // an unknown end is recorded as equal to the start
		return start
	case session.WholeDay:
		return start + " – " + b.Date(end)
	case b.Date(end) == b.Date(session.OpenedAt):
		return b.Say("page/from-to", "from", start, "to", doc.FormatClock(end))
	default:
		return b.Say("page/from-to", "from", start, "to", b.Moment(end))
	}
}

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
			blocks = append(blocks, doc.Paragraph(doc.UserText(reason)))
		}
	}

	return append(blocks, b.movedNote()...)
}

func (b builder) movedNote() []doc.Block {
	session := b.input.Session.GetSession()
	earlierStarts := session.GetMovedFrom()
	if len(earlierStarts) == 0 || session.GetOpenedAt() != nil {
		return nil
	}
	return []doc.Block{b.Note("page/session-moved", "when", b.Moment(earlierStarts[len(earlierStarts)-1]))}
}

func (b builder) presence() (blocks []doc.Block) {
	view := b.input.Session

	var attendees, excused []string
	for _, seat := range view.GetSeats() {
		switch {
		case seat.Excused:
			excused = append(excused, b.Name(seat.Participant))
		case !seat.Absent && seat.MergedInto == "":
			attendees = append(attendees, b.Name(seat.Participant))
		}
	}
	unnamed := 0
	for _, count := range view.GetUnnamed() {
		unnamed += int(count)
	}

	var line doc.Line
	if len(attendees)+unnamed > 0 {
		line = doc.Strong(b.Say("page/were-there")).Add(" " + b.listPeople(attendees, unnamed) + ". ")
	}
	if len(excused) > 0 {
		line = line.Add(b.Say("page/were-excused", "who", b.listPeople(excused, 0)) + " ")
	}
	if writers := slices.DeleteFunc(slices.Clone(b.input.Notes.GetWrittenBy()), b.HidesName); len(writers) > 0 {
		line = line.Add(b.Say("page/written-by", "who", b.Names(writers)))
	}
	if line != nil {
		blocks = append(blocks, doc.Paragraph(line))
	}

	if corrections := view.GetAttendanceCorrections(); len(corrections) > 0 {
		blocks = append(blocks, b.Note("page/presence-corrected", "day", b.Date(corrections[len(corrections)-1].At)))
	}

	return blocks
}

func (b builder) items() (blocks []doc.Block) {
	items := b.input.Session.GetItems()
	for i, item := range items {
		number := doc.Itoa(i + 1)
		title := append(doc.Plain(number+". "), doc.UserText(item.Title)...)
		if item.ProposedBy != "" && !b.HidesName(item.ProposedBy) {
			proposer := strings.TrimSuffix(b.Say("page/proposed-by", "who", b.Name(item.ProposedBy)), ".")
			title = title.Add(" ", doc.Piece{Text: proposer, Quiet: true})
		}

		content := slices.Concat(b.notes(item), b.wordsSaid(item), outcomeList(b.outcomes(item)))
		if len(content) == 0 && b.input.Session.GetSession().GetOpenedAt() != nil {
			content = append(content, doc.Note(capitalized(b.emptyItemText(item))))
		}
		blocks = append(blocks, doc.NewSection("item-"+number, title, content...))
	}

	isOffAgenda := func(id string) bool {
		return !slices.ContainsFunc(items, func(item *apiv1.ItemView) bool { return item.Id == id && id != "" })
	}
	if notes := b.paragraphs(isOffAgenda); len(notes) > 0 {
		blocks = append(blocks, b.Section("other-notes", "page/other-notes", ownParagraphs(notes)...))
	}
	standsAlone := func(task *apiv1.TaskView) bool { return isOffAgenda(task.Item) && !b.isOwnOutcome(task.Decision) }
	if tasks := b.tasks("", standsAlone); len(tasks) > 0 {
		blocks = append(blocks, b.Section("tasks", "page/tasks", outcomeList(tasks)...))
	}

	return blocks
}

// wordsSaid returns the contributions that have a text which the minutes may show. The annex lists them all.
func (b builder) wordsSaid(item *apiv1.ItemView) (blocks []doc.Block) {
	for _, contribution := range item.Contributions {
		words := b.Quote(contribution.By, contribution.Text)
		if len(words) > 0 && words[0].Verbatim {
			blocks = append(blocks, doc.Paragraph(doc.Strong(b.nameAtStart(contribution.By)).Add(": ", words...)))
		}
	}
	return blocks
}

func (b builder) nextSession() doc.Block {
	next := b.input.Session.GetMinutesFrame().GetNext()
	if next == nil {
		return b.Empty("page/no-next-session")
	}

	planned := &apiv1.SessionSummary{StartsAt: cmp.Or(next.StartsAt, next.OpenedAt), WholeDay: next.WholeDay}
	line := doc.Plain(b.weekday(planned.StartsAt) + " " + b.Start(planned))
	if next.Place != "" {
		line = line.Add(". ", doc.UserText(next.Place)...)
	}
	return doc.Paragraph(line)
}

func (b builder) usersRoles() []doc.Block {
	counts := map[string]int{}
	for _, item := range b.input.Session.GetItems() {
		for _, decision := range item.Decisions {
			for _, judgement := range b.roles(decision) {
				if judgement.Who == evidence.Strict && hasResult(decision) && !decision.Contested {
					counts[judgement.Role]++
				}
			}
		}
	}
	if len(counts) == 0 {
		return nil
	}

	line, separator := b.Plain("page/users-role"), " "
	for _, role := range []string{"decisive", "consultative", "none", "other"} {
		if counts[role] > 0 {
			line = line.Add(separator, b.RoleName(role)...).Add(" " + b.Say("page/times", "n", counts[role]))
			separator = ", "
		}
	}

	line = line.Add(".")
	if counts["other"] > 0 {
		line = line.Add(" " + b.Say("page/users-role-other"))
	}
	return []doc.Block{doc.Paragraph(line)}
}
