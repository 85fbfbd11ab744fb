package meeting

import (
	"io"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// Finding a date: the page behind the link of a session without a date. Its readers may have no seat, no account
// and no JavaScript. They see how many people can come on each day, and no other person's name.

// DatesInput is the data for the page.
type DatesInput struct {
	Response *apiv1.DatesResponse
	// Own is the last answer from this device; nil if there is none, or if several people use the device.
	Own *apiv1.DatesAnswerView
	// Shared reports that several people answer on this device.
	Shared bool
	// Name is the initial value of the name field.
	Name string
	// Command is the id of the form.
	Command string
	// Refused is the refused form and Problem the reason; nil if there is none.
	Refused *DatesSent
	Problem string
	// SameName is the name of an earlier answer on this device. The page asks whether
	// the reader is the same person; "" omits the question.
	SameName string
	// JustRecorded reports that an answer was just recorded.
	JustRecorded bool
	Now          time.Time
}

// DatesSent is a submitted form.
type DatesSent struct {
	Name string
	// Days contains the chosen days in RFC 3339; None reports that no day is possible.
	Days []string
	None bool
}

// The actions of the form.
const (
	actAnswer     = "answer"
	actTakeBack   = "take-back"
	actNextPerson = "next"
)

// Dates is the template data of the page for finding a date.
type Dates struct {
	Kind, Title string
	Facts       []string
	// Status is the status of the question or of the answer.
	Status, Problem string
	// Open reports that people can still answer.
	Open               bool
	Command, Name      string
	AsksName, None     bool
	Days               []DatesDay
	Button, SameButton string
	Own, Shared        bool
}

var datesTemplate = doc.NewTemplate(templates, "dates.html")

// Render writes the page.
func (d Dates) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, datesTemplate, doc.Head{Title: d.Kind + " " + typed.Own(d.Title)}, d)
}

// DatesDay is a day to choose.
type DatesDay struct {
	Value, Text, Available string
	Chosen                 bool
}

func datesPage(loc doc.Locale, input DatesInput) Dates {
	session, dates := input.Response.GetSession(), input.Response.GetDates()
	page := Dates{
		Kind: loc.Say("page/dates"), Title: session.GetTitle(), Problem: input.Problem, Own: input.Own != nil,
		Shared: input.Shared,
	}
	if session.GetPlace() != "" {
		page.Facts = append(page.Facts, session.Place)
	}
	if session.GetMinutes() > 0 {
		page.Facts = append(page.Facts, loc.Say("page/minutes-n", "n", session.Minutes))
	}

	switch {
	case session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		page.Status = loc.Say("page/dates-called-off")
		return page
	case dates.GetChosen() != nil:
		page.Status = loc.Say("page/dates-chosen", "day", startText(loc, session.GetStartsAt(), input.Now))
		return page
	case !dates.GetOpen():
		page.Status = loc.Say("page/dates-over")
		return page
	}

	page.Open = true
	page.AsksName = input.Own == nil
	page.Command, page.Name = input.Command, input.Name
	page.Button = loc.Say("page/dates-send")
	switch {
	case input.Own != nil:
		page.Status, page.Button = loc.Say("page/dates-yours", "who", input.Own.Name), loc.Say("page/dates-change")
	case input.JustRecorded && input.Shared:
		page.Status = loc.Say("page/dates-next")
	case input.JustRecorded:
		page.Status = loc.Say("page/dates-gone")
	}

	chosenDays := dateValues(input.Own.GetCan())
	page.None = input.Own != nil && len(chosenDays) == 0
	if input.Refused != nil {
		chosenDays, page.None, page.Name = input.Refused.Days, input.Refused.None, input.Refused.Name
	}
	if input.SameName != "" {
		page.Problem, page.SameButton = loc.Say("page/dates-same", "who", input.SameName), loc.Say("page/dates-same-yes")
	}

	for _, day := range dates.Dates {
		if day.StartsAt.AsTime().Before(input.Now) {
			continue
		}
		datesDay := DatesDay{Value: dateValue(day.StartsAt), Text: startText(loc, day.StartsAt, input.Now)}
		datesDay.Chosen = slices.Contains(chosenDays, datesDay.Value)
		if day.Asked > 0 {
			datesDay.Available = loc.Say("page/dates-can", "can", day.Can, "asked", day.Asked)
		}
		page.Days = append(page.Days, datesDay)
	}

	return page
}

// dateValue returns the value of a day in a form: the instant in UTC, which is independent of time zones.
func dateValue(instant *timestamppb.Timestamp) string {
	return instant.AsTime().UTC().Format(time.RFC3339)
}

func dateValues(instants []*timestamppb.Timestamp) (values []string) {
	for _, instant := range instants {
		values = append(values, dateValue(instant))
	}
	return values
}

// startText formats the start of a session: the weekday first, and the year only if it is not the current one.
func startText(loc doc.Locale, instant *timestamppb.Timestamp, now time.Time) string {
	if instant == nil {
		return ""
	}

	start := instant.AsTime().In(doc.Rome)
	day := loc.Day(start)
	if start.Year() == now.In(doc.Rome).Year() {
		day = strings.TrimSuffix(day, " "+doc.Itoa(start.Year()))
	}

	weekday := loc.Say("page/weekday-" + doc.Itoa(int(start.Weekday())))
	return loc.Say("page/dates-day", "weekday", weekday, "day", day, "time", doc.FormatClock(instant))
}
