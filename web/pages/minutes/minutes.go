package minutes

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// minutes returns what the group files. While the session is open, that is what has been recorded so far.
func (b builder) minutes() Sheet {
	letterhead := b.input.Session.GetMinutesFrame().GetLetterhead()
	sheet := Sheet{
		Heading: b.heading(letterhead), Title: b.title("page/minutes"), Footer: b.footer(),
		Opening: slices.Concat(b.whenAndWhere(), b.statusNotices()), Items: b.items(),
	}

	if b.input.Session.GetSession().GetOpenedAt() != nil {
		sheet.Opening = slices.Concat(sheet.Opening, b.presence(), b.openingNotes(), b.sinceLastTime())
		sheet.Items = append(sheet.Items, b.closingNotes()...)
		sheet.Outlook = roll(b.staysOpen(), b.nextSession())
		sheet.Roles, sheet.Closing = b.groupRoles(), b.closing(letterhead)
		sheet.laterNotes = b.laterNotes()
	}

	return sheet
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

func (b builder) items() (blocks []doc.Block) {
	items := b.input.Session.GetItems()
	for i, item := range items {
		title := itemTitle(i, item)
		if item.ProposedBy != "" && !b.HidesName(item.ProposedBy) {
			proposer := strings.TrimSuffix(b.Say("page/proposed-by", "who", b.Name(item.ProposedBy)), ".")
			title = title.Add(" ", doc.Piece{Text: proposer, Quiet: true})
		}

		content := slices.Concat(b.wordsFromCalledOff(item, b.quotableWords), b.notes(item), b.wordsSaid(item), outcomeList(b.outcomes(item)))
		if len(content) == 0 && b.input.Session.GetSession().GetOpenedAt() != nil {
			content = append(content, doc.Note(capitalized(b.emptyItemText(item))))
		}
		content = append(content, b.lateChangesUnder(func(id string) bool { return id == item.Id })...)
		blocks = append(blocks, doc.NewSection("item-"+doc.Itoa(i+1), title, content...))
	}

	isOffAgenda := func(id string) bool {
		return !slices.ContainsFunc(items, func(item *apiv1.ItemView) bool { return item.Id == id && id != "" })
	}
	hasNoPlace := func(id string) bool {
		return isOffAgenda(id) && id != session.Opening && id != session.Closing && id != session.Later
	}
	if notes := doc.Prose(b.paragraphs(hasNoPlace)); notes != nil {
		blocks = append(blocks, b.Section("other-notes", "page/other-notes", notes...))
	}
	standsAlone := func(task *apiv1.TaskView) bool { return isOffAgenda(task.Item) && !b.isOwnOutcome(task.Decision) }
	if tasks := b.tasks("", standsAlone); len(tasks) > 0 {
		blocks = append(blocks, b.Section("tasks", "page/tasks", outcomeList(tasks)...))
	}
	if changes := b.lateChangesUnder(isOffAgenda); changes != nil {
		blocks = append(blocks, b.Section("late-changes", "page/late-others", changes...))
	}

	return blocks
}

// wordsSaid returns the contributions that have a text which the minutes may show, and the mark of an erased one. The
// annex lists them all.
func (b builder) wordsSaid(item *apiv1.ItemView) (blocks []doc.Block) {
	for _, contribution := range item.Contributions {
		if words := b.quotableWords(contribution); words != nil {
			blocks = append(blocks, doc.Paragraph(doc.Strong(b.nameAtStart(contribution.By)).Add(": ", words...)))
		}
	}
	return blocks
}

func (b builder) quotableWords(contribution *apiv1.ContributionView) doc.Line {
	words := b.wordsOf(contribution)
	if (len(words) > 0 && words[0].Verbatim) || contribution.WordsGone == apiv1.WordsGone_WORDS_GONE_FORGOTTEN {
		return words
	}
	return nil
}

func (b builder) nextSession() doc.Fact {
	if b.input.Session.GetMinutesFrame().GetOmitsNext() {
		return doc.Fact{}
	}

	next := b.input.Session.GetMinutesFrame().GetNext()
	if next == nil {
		return b.Fact("page/next-session", b.Say("page/no-next-session"))
	}

	planned := &apiv1.SessionSummary{StartsAt: cmp.Or(next.StartsAt, next.OpenedAt), WholeDay: next.WholeDay}
	line := doc.Plain(b.weekday(planned.StartsAt) + " " + b.Start(planned))
	if next.Place != "" {
		line = line.Add(". ", doc.UserText(next.Place)...)
	}
	return b.FactLines("page/next-session", []doc.Line{line})
}
