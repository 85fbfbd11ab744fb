package minutes

import (
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site"
)

// This file has the page "Is something wrong?". It lists what a member can do now about the minutes, and begins with
// what exposes her least.

var wrongTemplate = doc.NewTemplate(templates, "wrong.html")

type wrongPage struct {
	Title string
	Rows  []doc.Row
	// Other says whom to tell about any other mistake.
	Other string
	Back  doc.Piece
}

// Render implements doc.Page.
func (p wrongPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, wrongTemplate, doc.Head{Title: p.Title}, p)
}

// With ?contest, the page asks which decision she contests.
func showWrong(r *site.Request) error {
	input, err := loadPageInput(r)
	if err != nil {
		return err
	}
	question, err := loadQuestion(r, input, questionStep{})
	if err != nil {
		return err
	}

	b := newBuilder(r.Locale(), input).inCurrentWords()
	page := wrongPage{Title: b.Say("page/wrong-title"), Back: b.Link("page/to-minutes", b.path("/minutes"))}
	if contestable := b.contestable(); r.URL.Query().Has("contest") && len(contestable) > 0 {
		page.Title, page.Rows = b.Say("page/wrong-which"), contestable
	} else {
		page.Rows, page.Other = b.remedies(question), b.whomToTell()
	}
	return r.Show(http.StatusOK, page)
}

func (b builder) remedies(question *Question) (rows []doc.Row) {
	add := func(titleKey, href string, readers *doc.Readers) {
		rows = append(rows, doc.Row{Title: b.Say(titleKey), Href: href, Readers: readers})
	}
	line := func(key string) string { return b.input.Reader.Readership.Line(b.Locale, key) }
	me := b.input.Reader.Me

	if question != nil {
		add("page/wrong-answer", b.path("/minutes#answer"), question.Readers)
	}
	if me != "" {
		rows = append(rows, b.leavingOutParagraph())
	}
	if b.mayKeepMoreOut() {
		query := url.Values{"show": {"minutes"}, "seat": {me}}
		add("page/wrong-refuse", "/me?"+query.Encode(), doc.Private(line("page/wrong-about-me-what")))
	}
	if b.hasWords(func(c *apiv1.ContributionView) bool { return me != "" && c.By == me }) {
		add("page/to-words", b.path("/words"), doc.Named(line("page/wrong-words-what")))
	}

	switch contestable := b.contestable(); {
	case len(contestable) == 1:
		add("page/wrong-contest", contestable[0].Href, doc.Named(line("page/who-reads-dispute")))
	case len(contestable) > 1:
		add("page/wrong-contest", b.path("/minutes/wrong?contest"), doc.Named(line("page/who-reads-dispute")))
	}
	return rows
}

// leavingOutParagraph names all who can do it, so that she can choose whom she trusts.
func (b builder) leavingOutParagraph() doc.Row {
	readers := b.input.Reader.Readership.View()
	advice, helpers := "page/wrong-ask-administrator", readers.GetAdministrators()
	if b.current().GetSession().GetApproval().GetApprovedAt() == nil && !b.groupHasEnded() {
		advice, helpers = "page/wrong-ask-writer", slices.Concat(readers.GetFacilitators(), helpers)
		helpers = slices.DeleteFunc(helpers, isProgram)
	}

	row := doc.Row{Title: b.Say("page/wrong-about-me"), Lines: []string{b.Say(advice)}}
	if len(helpers) > 0 {
		row.Lines = append(row.Lines, b.Say("page/wrong-ask-whom", "names", b.ReaderNames(helpers)))
	}
	return row
}

// isProgram recognises the mark that GetReaders puts after the name of a token.
func isProgram(reader string) bool { return strings.HasSuffix(reader, " (software)") }

// mayKeepMoreOut is false for a member who has refused both her name and her words.
func (b builder) mayKeepMoreOut() bool {
	own := b.input.Reader.Readership.View()
	return b.input.Reader.Me != "" && !(own.GetRefusesName() && own.GetRefusesWords())
}

func (b builder) contestable() (rows []doc.Row) {
	me := b.input.Reader.Me
	if me == "" || b.groupHasEnded() {
		return nil
	}

	isHers := func(dispute *apiv1.OpenDisputeView) bool { return dispute.By == me }
	for _, item := range b.current().GetItems() {
		for _, d := range item.Decisions {
			if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && !slices.ContainsFunc(d.OpenDisputes, isHers) {
				address := "/w/" + b.input.Workspace + "/d/" + d.Id + "/change"
				rows = append(rows, doc.Row{Title: fillGaps(b.Locale, feedv1.Wording(d)), Href: address})
			}
		}
	}
	return rows
}

func (b builder) whomToTell() string {
	for _, seat := range b.current().GetSeats() {
		if seat.Name != "" && slices.Contains(seat.Offices, eventv1.Office_OFFICE_FACILITATOR) {
			return b.Say("page/wrong-other-named", "name", b.Name(seat.Participant))
		}
	}
	for _, writer := range b.input.Notes.GetWrittenBy() {
		if writer != b.input.Reader.Me && !b.HidesName(writer) {
			return b.Say("page/wrong-other-writer", "name", b.Name(writer))
		}
	}
	return b.Say("page/wrong-other")
}
