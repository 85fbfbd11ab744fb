package admin

import (
	"log/slog"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// dateAct is the value of the hidden field "do" that identifies the date form.
const dateAct = "date"

// ClockCheckPage is the HTTP handler that verifies a suspicious server clock by asking a visitor for today's date. It
// serves the only page until the clock is confirmed. It never shows the server's date, so that a careless tap cannot
// confirm a wrong date.
type ClockCheckPage struct {
	// Now reads the server's clock, which is the clock under test.
	Now func() time.Time
	// Devices is the set of token hashes of the devices that may answer.
	Devices map[string]bool
	Logger  *slog.Logger

	clockConfirmed atomic.Bool // set once a visitor enters a date that matches the server's clock
}

// Confirmed reports whether the server's clock has been verified, so that the server may start. A visitor verifies the
// clock by entering a matching date.
func (q *ClockCheckPage) Confirmed() bool { return q.clockConfirmed.Load() }

// Serve asks the visitor for today's date, to check the server's clock, and handles the answer. It responds in the same
// way for every URL, with status 503.
func (q *ClockCheckPage) Serve(r *site.Request) error {
	tokenHash := access.HashSecret(r.AccessContext().UnverifiedToken)
	mayAnswer := q.Devices[string(tokenHash)] // only known devices may confirm the date
	var day, month int
	var problem string

	if r.Method == http.MethodPost && mayAnswer && !q.Confirmed() {
		form, err := r.ReadForm(site.TextForm)
		if err != nil {
			return err
		}
		if form.Get("do") == dateAct { // any other form is from a page that was left open
			day, _ = strconv.Atoi(form.Get("day"))
			month, _ = strconv.Atoi(form.Get("month"))
			problem = q.checkAnswer(r.Locale(), day, month)
		}
	}

	page := forms.Page{Title: r.Say("page/date-waiting"), Notes: []string{r.Say("page/date-why")}, Problem: problem}
	switch {
	case q.Confirmed():
		page = forms.Page{Title: r.Say("page/date-starting"), Notes: []string{r.Say("page/date-starting-soon")}}
		r.Writer.Header().Set("Refresh", "3") // reload until the server has started
	case mayAnswer:
		page.Forms = []forms.Form{dateForm(r.Locale(), day, month)}
	default:
		page.Notes = append(page.Notes, r.Say("page/date-other-device"))
	}

	return r.Show(http.StatusServiceUnavailable, page)
}

// checkAnswer marks the clock as confirmed if the entered day and month are within one day of the server's date.
// Otherwise it returns an error message for the visitor.
func (q *ClockCheckPage) checkAnswer(loc doc.Locale, day, month int) (problem string) {
	if day == 0 || month == 0 {
		return loc.Say("page/date-incomplete")
	}

	now := q.Now().In(doc.Rome)
	for _, offset := range []int{-1, 0, 1} { // the visitor may be in another time zone
		if date := now.AddDate(0, 0, offset); date.Day() == day && int(date.Month()) == month {
			q.clockConfirmed.Store(true)
			q.Logger.Info("gateway: system clock confirmed: a visitor was asked for today's date, and it matches")
			return ""
		}
	}

	q.Logger.Error("gateway: startup clock check failed: a visitor, asked for today's date, gave another; fix the clock",
		"clock", italy.Day(now), "day", day, "month", month)
	return loc.Say("page/date-differs")
}

// dateForm builds the form that asks a visitor for today's date, to verify the server's clock. It uses drop-down lists,
// because a date picker preselects the date of the visitor's device. That device may be the server itself.
func dateForm(loc doc.Locale, day, month int) forms.Form {
	dropDown := func(name, label string, count, chosen int, text func(string) string) forms.ExtraField {
		selectField := forms.ExtraField{Label: label, Name: name, Options: []forms.Option{{}}}
		for i := 1; i <= count; i++ {
			value := strconv.Itoa(i)
			selectField.Options = append(selectField.Options, forms.Option{Value: value, Text: text(value), Chosen: i == chosen})
		}
		return selectField
	}
	dayLabel := func(number string) string { return number }
	monthLabel := func(number string) string { return loc.Say("page/month-" + number) }

	return forms.Form{
		Title: loc.Say("page/date-question"), Button: loc.Say("page/date-send"), Act: dateAct,
		Details: []forms.ExtraField{
			dropDown("day", loc.Say("page/date-day"), 31, day, dayLabel),
			dropDown("month", loc.Say("page/date-month"), 12, month, monthLabel),
		},
	}
}
