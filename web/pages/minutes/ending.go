package minutes

import (
	"slices"

	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file shows what follows from a meeting that no one ended, or whose entries arrived late (docs/rules/offline.md).

// UnconfirmedEnd stands above the minutes of a meeting that ended by itself.
type UnconfirmedEnd struct {
	// Action and Command are those of the form that confirms the end. They are empty unless the reader can.
	Action, Command string
}

func (b builder) unconfirmedEnd() *UnconfirmedEnd {
	switch {
	case !b.current().GetSession().GetEndUnconfirmed():
		return nil
	case !b.input.Reader.Facilitates || b.groupHasEnded():
		return &UnconfirmedEnd{}
	}
	return &UnconfirmedEnd{Action: b.path("/change"), Command: b.input.Reader.NewCommandID()}
}

// lapseText says why the last approval did not count, or returns "".
func (b builder) lapseText() string {
	switch lapse := b.current().GetSession().GetApproval().GetLapse(); {
	case lapse == nil:
		return ""
	case lapse.Denied:
		return b.Say("page/lapsed-denied")
	}
	return b.Say("page/lapsed-changed")
}

// laterNotes returns a section for each day on which notes were added to approved minutes.
func (b builder) laterNotes() (blocks []doc.Block) {
	var days []string
	byDay := map[string][]*apiv1.NoteParagraph{}
	for _, paragraph := range b.input.Notes.GetParagraphs() {
		if paragraph.Item != session.Later {
			continue
		}

		day := b.Date(paragraph.AddedAt)
		if !slices.Contains(days, day) {
			days = append(days, day)
		}
		byDay[day] = append(byDay[day], paragraph)
	}

	for i, day := range days {
		b.input.Notes = &apiv1.NotesView{Paragraphs: byDay[day]}
		if notes := doc.Prose(b.paragraphs(func(string) bool { return true })); notes != nil {
			blocks = append(blocks, doc.NewSection("later-notes-"+doc.Itoa(i+1), b.Plain("page/later-note", "day", day), notes...))
		}
	}
	return blocks
}
