package minutes

import (
	"net/http"
	"net/url"
	"strings"
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/minutesfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file has the form that gives a past meeting its true day (docs/rules/corrections.md).

func dayPage(r *site.Request, values url.Values, problem string) forms.Page {
	day := forms.Field{Label: r.Say("page/day-true"), Value: values.Get("when"), Required: true}
	reason := forms.Field{Label: r.Say("page/day-why"), Hint: r.Say("page/day-why-hint"), Value: values.Get("text"), Required: true}
	form := forms.Form{
		Act: "correct-day", Command: values.Get("command"), Button: r.Say("page/day-save"),
		Details: []forms.ExtraField{{Name: "when", Type: "date", Field: day}, {Name: "text", Type: "text", Field: reason}},
	}
	return forms.Page{
		Title: r.Say("page/day-correct"), Links: doc.Line{r.Locale().Link("page/to-minutes", minutesPath(r))},
		Notes: []string{r.Say("page/day-how")}, Problem: problem, Forms: []forms.Form{form},
	}
}

func mayCorrectDay(r *site.Request, session *apiv1.SessionSummary) bool {
	return session.GetImported() && r.Caller().Facilitates(r.InitiativeOf(session.Id))
}

func showDay(r *site.Request) error {
	view, err := site.LoadSession(r)
	if err != nil {
		return err
	}

	page := dayPage(r, url.Values{"command": {site.NewFormID()}, "when": {italy.Day(view.Session.OpenedAt.AsTime())}}, "")
	if !mayCorrectDay(r, view.Session) {
		page.Forms, page.Notes = nil, []string{r.Say("page/day-only-past")}
	}
	return r.Show(http.StatusOK, page)
}

func saveDay(r *site.Request) error {
	values, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	showProblem := func(status int, problem string) error { return r.Show(status, dayPage(r, values, problem)) }
	view, err := site.LoadSession(r)
	if err != nil {
		return r.ShowFormError(err, 0, showProblem)
	}

	day, dayErr := italy.ParseDay(values.Get("when"))
	reason := strings.TrimSpace(values.Get("text"))
	switch {
	case !mayCorrectDay(r, view.Session):
		return showProblem(http.StatusForbidden, r.Say("page/day-only-past"))
	case dayErr != nil || day.After(r.API.Now()):
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/day-not-past"))
	case reason == "":
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/day-lacks-why"))
	}

	return r.Submit(values, site.FormCommand{
		Send:  func(string) (*commandv1.Receipt, error) { return importOnDay(r, day, reason) },
		Input: values.Encode(), Next: minutesPath(r), ShowProblem: showProblem,
		RetryPage: dayPage(r, values, r.Say("page/unsent-what")),
	})
}

func importOnDay(r *site.Request, day time.Time, reason string) (*commandv1.Receipt, error) {
	file, err := site.LoadMinutesFile(r, r.PathValue("session"))
	if err != nil {
		return nil, err
	}

	moveToDay(file, day)
	return site.CorrectWithFile(r, file, reason)
}

// moveToDay moves what happened during the meeting, and keeps its times of day. Later steps have days of their own.
func moveToDay(file *minutesfile.File, day time.Time) {
	session := &file.Session
	days := italy.DaysBetween(session.OpenedAt, day)
	end := italy.EndOfDay(session.OpenedAt)
	if session.ClosedAt.After(end) {
		end = italy.EndOfDay(session.ClosedAt)
	}
	move := func(times ...*time.Time) {
		for _, at := range times {
			if !at.IsZero() && at.Before(end) {
				*at = at.In(italy.Zone).AddDate(0, 0, days)
			}
		}
	}

	move(&session.OpenedAt, &session.ClosedAt)
	for i := range file.Participants {
		move(&file.Participants[i].From, &file.Participants[i].Until)
	}
	for _, item := range file.Items {
		for _, d := range item.Decisions {
			for i := range d.Acts {
				move(&d.Acts[i].At)
			}
		}
	}
}
