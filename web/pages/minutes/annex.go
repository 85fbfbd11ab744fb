package minutes

import (
	"fmt"
	"html/template"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func buildAnnex(loc doc.Locale, input Input) doc.Document {
	b := newBuilder(loc, input)
	return doc.Document{
		Kind: usertext.Isolate(b.groupName()), Title: b.title("page/annex"), Crumb: loc.Say("page/annex"),
		Blocks: b.annex(),
		Paper:  &doc.Paper{Heading: b.heading(b.input.Session.GetMinutesFrame().GetLetterhead()), Footer: b.footer()},
		Actions: doc.Line{
			loc.Link("page/to-minutes", b.path("/minutes")),
			b.fileLink("page/for-word", "annex.docx"), b.fileLink("page/as-odt", "annex.odt"),
		},
	}
}

func (b builder) annexFold() doc.Block {
	return doc.Block{Fold: &doc.Collapsible{Title: b.Say("page/annex-title"), Open: true, Blocks: b.annex()}}
}

func (b builder) annex() []doc.Block {
	blocks := []doc.Block{
		doc.Facts(
			b.UserTextFact("page/of-department", b.input.Session.GetMinutesFrame().GetDepartment()),
			b.Fact("page/session-kind", b.Label(b.input.Session.GetSession().GetKind())),
		),
		b.Section("people", "page/people", b.attendance()...), b.Section("agenda", "page/agenda", b.agenda()...),
	}

	for i, item := range b.input.Session.GetItems() {
		if details := b.itemBlocks(item); len(details) > 0 {
			blocks = append(blocks, doc.NewSection("annex-"+doc.Itoa(i+1), itemTitle(i, item), details...))
		}
	}

	blocks = slices.Concat(blocks, b.activities(), b.documents())
	if table := b.speakingTime(); table != nil {
		blocks = append(blocks, b.Section("talk", "page/talk", b.shortenTables("talk", doc.Block{Table: table})...))
	}
	blocks = append(blocks, b.Section("approval", "page/approval", b.approval()...))

	if checkpoint := b.input.Checkpoint; checkpoint != nil {
		blocks = append(blocks, b.Section("checkpoint", "page/checkpoint",
			b.Paragraph("page/checkpoint-why"),
			doc.Paragraph(doc.Line{b.Link("page/record-link", "/w/"+b.input.Workspace+"/record")}),
			doc.Block{Picture: &doc.Picture{Drawn: template.URL(checkpoint.QR), Alt: b.Say("page/checkpoint-picture")}},
			b.checkpointText("page/checkpoint-text"),
		))
	}

	return blocks
}

func (b builder) checkpointText(titleKey string) doc.Block {
	text := b.Copyable("checkpoint-text", b.input.Checkpoint.Text)
	return doc.Block{Fold: &doc.Collapsible{Title: b.Say(titleKey), Blocks: []doc.Block{text}}}
}

func (b builder) attendeeCount() (n int) {
	for _, seat := range b.input.Session.GetSeats() {
		if !seat.Absent {
			n++
		}
	}
	return n
}

func (b builder) attendance() []doc.Block {
	attendees := b.input.Session.GetSeats()
	if len(attendees) == 0 {
		return []doc.Block{b.Empty("page/nobody-yet")}
	}

	var ids []string
	var rows [][]doc.Line
	for _, attendee := range attendees {
		ids, rows = append(ids, attendee.Participant), append(rows, []doc.Line{b.attendeeLine(attendee)})
	}
	attendeeLines := slices.Concat(b.UnnamedLast(ids, rows)...)

	attendeeList := doc.Fact{Name: b.Say("page/who") + ": " + doc.Itoa(b.attendeeCount()), Values: attendeeLines}
	return slices.Concat([]doc.Block{doc.Facts(attendeeList)}, b.leadChanges(), b.attendanceCorrections())
}

func (b builder) attendanceCorrections() (blocks []doc.Block) {
	for _, correction := range b.input.Session.GetAttendanceCorrections() {
		key := "page/corrected-to-absent"
		if correction.OnlyOutcomes {
			key = "page/corrected-outcomes"
		} else if correction.Present {
			key = "page/corrected-to-present"
		}
		line := b.Plain(key, "day", b.Date(correction.At), "who", b.Name(correction.Participant))
		if correction.By != "" {
			line = line.Add(" " + b.Say("page/entered-by", "who", b.Name(correction.By)))
		}
		if correction.Reason != "" && !b.HidesName(correction.Participant) { // the reason can identify them
			line = line.Add(" "+b.Say("page/because")+" ", doc.UserText(correction.Reason)...)
		}
		blocks = append(blocks, doc.Paragraph(line))
	}
	return blocks
}

// leadChanges lists who took over the leadership of the session and when. The minutes record that because it can be
// disputed later.
func (b builder) leadChanges() []doc.Block {
	var lines []doc.Line
	for _, change := range b.input.Session.GetLead().GetChanges() {
		leaderName, timeText := b.Name(change.Participant), doc.FormatClock(change.At)
		switch {
		case change.Participant == "":
			lines = append(lines, b.Plain("page/led-usual", "at", timeText))
		case change.Agreed > 0:
			lines = append(lines,
				b.Plain("page/led-agreed", "at", timeText, "who", leaderName,
					"agreed", change.Agreed, "present", change.Present))
		default:
			lines = append(lines, b.Plain("page/led-handed", "at", timeText, "who", leaderName))
		}
	}

	if len(lines) == 0 {
		return nil
	}
	return []doc.Block{doc.Bullets(lines)}
}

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

func (b builder) agenda() []doc.Block {
	var items []doc.Line
	for _, item := range b.input.Session.GetItems() {
		line := doc.UserText(item.Title)
		if item.ProposedBy != "" {
			line = line.Add(" – " + b.Say("page/proposed-by", "who", b.Name(item.ProposedBy)))
		}
		if item.Minutes > 0 {
			line = line.Add(" – " + b.Say("page/estimated", "time", b.Say("page/minutes-n", "n", item.Minutes)))
		}
		items = append(items, line)
	}

	if line := b.previousMinutesLine(); line != nil {
		return []doc.Block{doc.Paragraph(line), doc.Numbered(items)} // unnumbered, as on the meeting's screen
	}
	if len(items) == 0 {
		return []doc.Block{b.Empty("page/no-agenda")}
	}

	return []doc.Block{doc.Numbered(items)}
}

func (b builder) speakingTime() *doc.Table {
	table := b.Table("page/talk-caption", "page/who", "page/time", "page/contributions")
	var ids []string
	hasSpeakingTime := false
	for _, entry := range b.input.Session.GetTalk() {
		ids = append(ids, entry.Who)
		hasSpeakingTime = hasSpeakingTime || entry.Seconds > 0
		table.AddRow(doc.Plain(b.Name(entry.Who)), doc.Plain(b.Duration(entry.Seconds)), doc.Number(entry.Contributions))
	}

	if !hasSpeakingTime {
		return nil
	}

	table.Rows = b.UnnamedLast(ids, table.Rows)
	return table
}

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
				contestedDecisions = append(contestedDecisions, doc.UserText(b.decisionTitle(decision)))
			}
		}
	}

	if len(contestedDecisions) > 0 {
		blocks = append(blocks, b.Notice("page/contested-list"), doc.Bullets(contestedDecisions))
	}

	return append(blocks, b.Note("page/up-to", "sequence", b.input.Session.GetSequence()))
}

func megabytes(loc doc.Locale, bytes uint32) string {
	mebibytes := max(0.1, float64(bytes)/(1<<20))
	return loc.Say("page/document-size", "mb", loc.LocalizeDecimal(fmt.Sprintf("%.1f", mebibytes)))
}

func (b builder) documents() []doc.Block {
	var blocks []doc.Block
	for _, document := range b.input.Session.GetDocuments() {
		uploader := b.Name(document.By)
		switch document.Gone {
		case apiv1.WordsGone_WORDS_GONE_WITHDRAWN: // a withdrawal needs no explanation
			continue
		case apiv1.WordsGone_WORDS_GONE_FORGOTTEN:
			blocks = append(blocks, b.Note("page/document-erased"))
			continue
		case apiv1.WordsGone_WORDS_GONE_HIDDEN:
			blocks = append(blocks, b.Note("page/document-hidden", "who", uploader))
			continue
		}

		href := doc.DocumentAddress(b.input.Workspace, b.input.Session.GetSession().GetId(), document.Number)
		line := doc.UserText(document.Title).Add(" – " + b.Label(document.Kind) + ", " + megabytes(b.Locale, document.Bytes))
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
