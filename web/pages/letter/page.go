package letter

import (
	"embed"
	"encoding/base64"
	"html/template"
	"io"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

//go:embed letter.html
var templates embed.FS

var pageTemplate = doc.NewTemplate(templates, "letter.html")

// page shows a letter before or after its sending.
type page struct {
	// Letter is nil if there is nothing to send.
	Letter          *doc.Letter
	IsForManagement bool
	IsDraft         bool
	Problem         string
	Status          *doc.Status
	// Effect says what the buttons do. Without it there are none.
	Effect string
	// Command is the id of the page's forms, and Hidden has what the reader is about to send.
	Command     string
	Hidden      []forms.Option
	MayTakeBack bool
	// ReasonForms has the address at which each request's reason is written.
	ReasonForms map[string]string
	// Optional are the requests that can be ticked. Request keeps their addressee.
	Optional      []forms.Option
	Request       string
	OpensOptional bool
	Others, Sent  []doc.Row
	Minutes       doc.Link
	// Receipt replaces the letter on the screen, but not on paper.
	Receipt *receipt
}

type receipt struct {
	Title, Effect, Reopen string
	// Only one of these is set.
	Prints   bool
	Message  []doc.Block
	WordFile string
}

// Render writes the page.
func (p page) Render(w io.Writer, frame doc.Frame) error {
	if p.Minutes.Href != "" {
		frame.Trail.Crumbs = append(frame.Trail.Crumbs, p.Minutes)
	}

	heading := frame.Lang.Say("page/letter-none")
	if p.Receipt != nil {
		heading = p.Receipt.Title
	} else if p.Letter != nil {
		heading = p.Letter.Subject
	}
	return frame.Write(w, pageTemplate, doc.Head{Title: heading, Script: true, IsMinutes: true}, p)
}

// QR returns the picture of the letter's link.
func (p page) QR() template.URL {
	return template.URL("data:image/png;base64," + base64.StdEncoding.EncodeToString(p.Letter.Strip.QR))
}

// latestMinutes links to the latest meeting that the requests come from.
func latestMinutes(r *site.Request, requests []*apiv1.RequestInLetter) (link doc.Link) {
	var latest int64
	for _, request := range requests {
		if at := request.Summary.GetDecidedAt(); at.GetSeconds() >= latest {
			latest, link.Text = at.GetSeconds(), r.Say("page/letter-minutes", "day", r.Locale().Date(at))
			link.Href = doc.SessionAddress(r.Workspace(), doc.SessionOf(request.Id)) + "/minutes"
		}
	}
	return link
}
