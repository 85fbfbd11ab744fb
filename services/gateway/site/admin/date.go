package admin

import (
	"log/slog"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// dateAct is the value of the hidden field "do" that identifies the date form.
const dateAct = "date"

// DateQuestion is the page that asks a visitor for today's date when the server's clock looks wrong. It is the only
// page served until the clock is confirmed. It never shows the server's date, so that a careless tap cannot confirm a
// wrong date.
type DateQuestion struct {
	// Now returns the server's current time, which the visitor's answer is compared with.
	Now func() time.Time
	// Devices is the set of token hashes of the devices that may answer.
	Devices map[string]bool
	Logger  *slog.Logger

	confirmed atomic.Bool
}

// Confirmed reports whether a visitor has entered a date that matches the server's clock.
func (q *DateQuestion) Confirmed() bool { return q.confirmed.Load() }

// Serve asks the visitor for today's date, to check the server's clock, and handles the answer. It responds in the same
// way for every URL, with status 503.
func (q *DateQuestion) Serve(r *site.Request) error {
	tokenHash := access.HashSecret(r.Visit().UnverifiedToken)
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
func (q *DateQuestion) checkAnswer(loc doc.Locale, day, month int) (problem string) {
	if day == 0 || month == 0 {
		return loc.Say("page/date-incomplete")
	}

	now := q.Now().In(doc.Rome)
	for _, offset := range []int{-1, 0, 1} { // the visitor may be in another time zone
		if date := now.AddDate(0, 0, offset); date.Day() == day && int(date.Month()) == month {
			q.confirmed.Store(true)
			q.Logger.Info("gateway: a visitor confirmed that the system clock shows today's date")
			return ""
		}
	}

	q.Logger.Error("gateway: the date that a visitor entered differs from the system clock; correct the clock",
		"clock", now.Format(time.DateOnly), "day", day, "month", month)
	return loc.Say("page/date-differs")
}

// dateForm builds the form that asks for today's date, with drop-down lists for the day and the month. A date picker
// would preselect the device's date, which is the wrong date if the browser runs on the server.
func dateForm(loc doc.Locale, day, month int) forms.Form {
	// dropDown builds a list with a blank option, followed by the numbers 1 to count.
	dropDown := func(name, label string, count, chosen int, text func(string) string) forms.Detail {
		detail := forms.Detail{Field: forms.Field{Label: label}, Name: name, Options: []forms.Option{{}}}
		for i := 1; i <= count; i++ {
			value := strconv.Itoa(i)
			detail.Options = append(detail.Options, forms.Option{Value: value, Text: text(value), Chosen: i == chosen})
		}
		return detail
	}
	dayText := func(number string) string { return number }
	monthName := func(number string) string { return loc.Say("page/month-" + number) }

	return forms.Form{
		Title: loc.Say("page/date-question"), Button: loc.Say("page/date-send"), Act: dateAct,
		Details: []forms.Detail{
			dropDown("day", loc.Say("page/date-day"), 31, day, dayText),
			dropDown("month", loc.Say("page/date-month"), 12, month, monthName),
		},
	}
}
