package letter

import (
	"io"
	"net/http"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
)

// This file hands out a letter that was sent, and takes it back.

// The ways in which a letter leaves, as values of its buttons and as parameters of the page that follows.
const byPrint, byCopy, byWord = "print", "copy", "word"

func loadSent(r *site.Request) (rec record, letter *doc.Letter, err error) {
	if rec, err = loadRecord(r); err != nil {
		return rec, nil, err
	}

	sent := rec.Letters[0]
	letter = writer{r.Locale(), sent.SentAt.AsTime()}.letter(rec, sent, rec.Requests)
	letter.Strip, err = linkStrip(r, sent)
	return rec, letter, err
}

func showSent(r *site.Request) error { return showSentWith(r, http.StatusOK, "") }

func showSentWith(r *site.Request, status int, problem string) error {
	rec, letter, err := loadSent(r)
	if err != nil {
		return leadToDraftIfGone(r, err)
	}

	sent := rec.Letters[0]
	p := page{
		Letter: letter, IsForManagement: !sent.ToOtherBody, Problem: problem, Command: site.NewFormID(),
		Status:  &doc.Status{Text: r.Say("page/letter-sent-on", "day", letter.Date), Tone: "go", Icon: "check"},
		Minutes: latestMinutes(r, rec.Requests),
	}
	if !rec.hasEnded() {
		p.Effect, p.MayTakeBack = r.Say("page/letter-effect-again"), rec.MayTakeBack
	}

	isWhole := letter.Strip != nil || sent.ToOtherBody
	if r.URL.Query().Has("as-text") && isWhole { // for the clipboard
		return r.Download("letter", "txt", "text/plain; charset=utf-8", []byte(letter.Message()))
	}
	if r.URL.Query().Has("sent") && isWhole && problem == "" {
		p.Receipt = newReceipt(r, rec, letter)
		if p.Receipt.WordFile != "" { // the browser saves the file, and stays on the page
			r.Writer.Header().Set("Refresh", "0; url="+p.Receipt.WordFile)
		}
	}
	return r.Show(status, p)
}

func newReceipt(r *site.Request, rec record, letter *doc.Letter) *receipt {
	sent, query := rec.Letters[0], r.URL.Query()
	result := &receipt{
		Title: r.Say("page/letter-deliver-management"), Reopen: address(r, "/letters/"+sent.Id),
		Effect: r.Say("page/letter-counts", "n", len(sent.Requests), "day", letter.Date),
	}
	if sent.ToOtherBody {
		result.Title = r.Say("page/letter-deliver")
	}
	if len(sent.Requests) == 0 {
		result.Effect = r.Say("page/letter-only-reminds")
	}

	switch {
	case query.Has(byPrint):
		result.Prints = true
	case query.Has(byCopy):
		result.Message = []doc.Block{r.Locale().Copyable("message", letter.Message())}
	case query.Has(byWord):
		result.WordFile = result.Reopen + "/word?lang=" + string(r.Locale())
	}
	return result
}

func handleSent(r *site.Request) error {
	values, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	letters, err := queryLetters(r)
	if err != nil {
		return leadToDraftIfGone(r, err)
	}

	sent := letters.Letters[0]
	showProblem := func(status int, problem string) error { return showSentWith(r, status, problem) }
	if values.Get("do") != "undo" {
		return send(r, sent, values, showProblem)
	}

	return r.Submit(values, site.FormCommand{
		Command: &commandv1.TakeBackLetter{Workspace: r.Workspace(), Initiative: groupID(r), Letter: sent.Id}, Input: "undo",
		Next:        address(r, "/letter") + draftQuery(slices.Concat(sent.Requests, sent.Reminders)[0]),
		ShowProblem: showProblem, RefusedStatus: http.StatusConflict,
	})
}

// leadToDraftIfGone serves Back and a second tap after the undo.
func leadToDraftIfGone(r *site.Request, err error) error {
	if decider.CodeOf(err) != "initiative/letter-unknown" {
		return err
	}
	return r.Redirect(address(r, "/letter"))
}

func downloadForWord(r *site.Request) error {
	rec, letter, err := loadSent(r)
	if err != nil {
		return err
	}

	sent := rec.Letters[0]
	if letter.Strip == nil && !sent.ToOtherBody { // its buttons add a link first
		return r.Redirect(address(r, "/letters/"+sent.Id))
	}

	name := r.Say("page/letter") + "-" + sent.SentAt.AsTime().In(doc.Rome).Format(time.DateOnly)
	return r.DownloadTranslated(name, "docx", doc.Formats["docx"].ContentType, func(w io.Writer) error {
		return letter.DOCX(w, r.Locale())
	})
}
