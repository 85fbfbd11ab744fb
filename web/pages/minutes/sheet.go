package minutes

import (
	"embed"
	"io"
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

//go:embed *.html
var templates embed.FS

var sheetTemplate = doc.NewTemplate(templates, "question.html", "sheet.html")

// Sheet is a page that is made to be printed: the minutes, or the invitation to a meeting.
type Sheet struct {
	// Heading has the lines above the title.
	Heading []doc.Line
	Title   doc.Line
	// Footer stands at the foot of each printed page, or of the last one in a browser that cannot repeat it.
	Footer string
	Crumb  string
	// Outlook says what stays open, and when the group meets again.
	Opening, Items, Outlook, Roles, Closing []doc.Block
	// Later and Annex follow the sheet, and are no part of what the group approved.
	Later, Annex []doc.Block
	// laterNotes are the part of Later that corrects the minutes.
	laterNotes []doc.Block
	// Language is set for a sheet in large type, which is in easy language whatever the reader chose.
	Language doc.Locale
	// PrintsAtOnce opens the browser's print dialog.
	PrintsAtOnce bool
	Panel        Panel
	Question     *Question
	// ExplainsRoles says below the sheet what the names of the roles mean.
	ExplainsRoles bool
	// Wrong is the address of the page "Is something wrong?", or "".
	Wrong string
	End   *UnconfirmedEnd
	// IsApproved tells the script of the page that entries which are still on the device can only become a later note.
	IsApproved bool
}

// Panel stands beside a Sheet on the screen.
type Panel struct {
	Status           *doc.Status
	Text             string
	Links, MoreLinks doc.Line
	// Outside is the address of the copy for people outside the group, or "".
	Outside string
	// Send is the address at which a facilitator sends the minutes, or "".
	Send string
	// Unsent has a link for each letter that has yet to be sent.
	Unsent doc.Line
	Rows   []doc.Row
	Proof  []doc.Block
}

// Render writes the sheet as a web page.
func (s Sheet) Render(w io.Writer, frame doc.Frame) error {
	doc.SetLevels(slices.Concat(s.Items, s.Later, s.Annex), 2)
	head := doc.Head{Title: doc.PlainText(s.Title), Crumb: s.Crumb, Script: true, IsMinutes: true}
	return frame.Write(w, sheetTemplate, head, s)
}

// document returns the sheet for a file. Of Later it has only the notes, so that no later step changes the file.
func (s Sheet) document() doc.Document {
	return doc.Document{
		Title: s.Title, Paper: &doc.Paper{Heading: s.Heading, Footer: s.Footer},
		Blocks: slices.Concat(s.Opening, s.Items, s.Outlook, s.Roles, s.Closing, s.laterNotes, s.Annex),
	}
}

func minutesPage(loc doc.Locale, input Input, withAnnex bool) Sheet {
	b := newBuilder(loc, input)
	sheet := b.minutes()
	sheet.Crumb, sheet.Later, sheet.Panel = loc.Say("page/minutes"), b.laterChanges(), b.inCurrentWords().panel()
	sheet.End, sheet.IsApproved = b.unconfirmedEnd(), b.current().GetSession().GetApproval().GetApprovedAt() != nil
	sheet.ExplainsRoles = len(sheet.Roles) > 0
	if b.asksWhatIsWrong() {
		sheet.Wrong = b.path("/minutes/wrong")
	}

	switch {
	case withAnnex:
		sheet.Annex = []doc.Block{b.annexFold()}
	case input.Checkpoint != nil: // `tavolo verify --earlier` reads it from a saved page
		sheet.Panel.Proof = []doc.Block{b.checkpointText("page/check-code")}
	}

	return sheet
}

func largeMinutes(loc doc.Locale, input Input) Sheet {
	b := newBuilder(loc.Easy(), input)
	sheet := b.minutes()
	sheet.Crumb, sheet.Language = loc.Say("page/print-large"), loc.Easy()
	sheet.Roles, sheet.Later, sheet.Footer = nil, b.laterChanges(), joinSentences(sheet.Footer, b.Say("page/paper-mistake"))
	sheet.Panel.Links = doc.Line{loc.Link("page/to-minutes", b.path("/minutes"))}
	return sheet
}

func invitation(loc doc.Locale, input Input) Sheet {
	b := newBuilder(loc.Easy(), input).inCurrentWords()
	session := b.input.Session.GetSession()

	when := b.Say("page/invitation-no-day")
	if start := doc.SessionStart(session); start != nil {
		when = b.weekday(start) + " " + b.Start(session)
	}
	opening := []doc.Block{doc.Facts(
		b.FactLines("page/when", []doc.Line{doc.Strong(when)}),
		b.FactLines("page/where", doc.OptionalLine(doc.Place(session.GetPlace()))),
	)}
	if session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		opening = append(opening, b.Notice("page/session-called-off"))
	} else {
		opening = append(opening, b.movedNote()...)
	}

	return Sheet{
		Heading: b.heading(b.input.Session.GetMinutesFrame().GetLetterhead()), Title: b.title("page/invitation"),
		Crumb: loc.Say("page/invitation"), Language: loc.Easy(), Opening: opening,
		Items: []doc.Block{b.Section("agenda", "page/agenda", b.invitationAgenda()...)},
		Panel: Panel{Links: doc.Line{loc.Link("page/to-session", b.path(""))}},
	}
}

// invitationAgenda gives the approval no number, so that the items have those of the notebook and the minutes.
func (b builder) invitationAgenda() (blocks []doc.Block) {
	if previous := b.input.Session.GetPreviousMinutes(); previous != nil {
		blocks = append(blocks, b.Paragraph("page/invitation-minutes", "day", b.Date(previous.OpenedAt)))
	}

	var items []doc.Line
	for _, item := range b.input.Session.GetItems() {
		items = append(items, doc.UserText(item.Title))
	}
	if items != nil {
		blocks = append(blocks, doc.Numbered(items))
	} else if blocks == nil {
		blocks = append(blocks, b.Empty("page/no-agenda"))
	}

	return append(blocks, b.Paragraph("page/invitation-more"))
}

// buildMinutes returns the minutes with their annex.
func buildMinutes(loc doc.Locale, input Input) doc.Document {
	b := newBuilder(loc, input)
	sheet := b.minutes()
	sheet.Annex = []doc.Block{b.annexFold()}
	return sheet.document()
}

func buildMinutesAlone(loc doc.Locale, input Input) doc.Document {
	return newBuilder(loc, input).minutes().document()
}
