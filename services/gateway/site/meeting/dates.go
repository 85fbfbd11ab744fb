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

// Dates is the page.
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

// datesPage builds the page for a valid link.
func datesPage(l doc.Locale, in DatesInput) Dates {
	s, d := in.Response.GetSession(), in.Response.GetDates()
	page := Dates{
		Kind: l.Say("page/dates"), Title: s.GetTitle(), Problem: in.Problem, Own: in.Own != nil, Shared: in.Shared,
	}
	if s.GetPlace() != "" {
		page.Facts = append(page.Facts, s.Place)
	}
	if s.GetMinutes() > 0 {
		page.Facts = append(page.Facts, l.Say("page/minutes-n", "n", doc.Itoa(s.Minutes)))
	}

	switch {
	case s.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		page.Status = l.Say("page/dates-called-off")
		return page
	case d.GetChosen() != nil:
		page.Status = l.Say("page/dates-chosen", "day", startText(l, s.GetStartsAt(), in.Now))
		return page
	case !d.GetOpen():
		page.Status = l.Say("page/dates-over")
		return page
	}

	page.Open, page.AsksName = true, in.Own == nil
	page.Command, page.Name = in.Command, in.Name
	page.Button = l.Say("page/dates-send")
	switch {
	case in.Own != nil:
		page.Status, page.Button = l.Say("page/dates-yours", "who", in.Own.Name), l.Say("page/dates-change")
	case in.JustRecorded && in.Shared:
		page.Status = l.Say("page/dates-next")
	case in.JustRecorded:
		page.Status = l.Say("page/dates-gone")
	}

	can := dateValues(in.Own.GetCan())
	page.None = in.Own != nil && len(can) == 0
	if in.Refused != nil {
		can, page.None, page.Name = in.Refused.Days, in.Refused.None, in.Refused.Name
	}
	if in.SameName != "" {
		page.Problem, page.SameButton = l.Say("page/dates-same", "who", in.SameName), l.Say("page/dates-same-yes")
	}

	for _, day := range d.Dates {
		if day.StartsAt.AsTime().Before(in.Now) {
			continue
		}
		one := DatesDay{Value: dateValue(day.StartsAt), Text: startText(l, day.StartsAt, in.Now)}
		one.Chosen = slices.Contains(can, one.Value)
		if day.Asked > 0 {
			one.Available = l.Say("page/dates-can", "can", doc.Itoa(day.Can), "asked", doc.Itoa(day.Asked))
		}
		page.Days = append(page.Days, one)
	}

	return page
}

// dateValue returns the value of a day in a form: the instant in UTC, which is independent of time zones.
func dateValue(at *timestamppb.Timestamp) string { return at.AsTime().UTC().Format(time.RFC3339) }

func dateValues(all []*timestamppb.Timestamp) (values []string) {
	for _, at := range all {
		values = append(values, dateValue(at))
	}
	return values
}

// startText formats the start of a session: the weekday first, and the year only if it is not the current one.
func startText(l doc.Locale, at *timestamppb.Timestamp, now time.Time) string {
	if at == nil {
		return ""
	}

	t := at.AsTime().In(doc.Rome)
	day := l.Day(t)
	if t.Year() == now.In(doc.Rome).Year() {
		day = strings.TrimSuffix(day, " "+doc.Itoa(t.Year()))
	}

	return l.Say(
		"page/dates-day", "weekday", l.Say("page/weekday-"+doc.Itoa(int(t.Weekday()))), "day", day,
		"time", doc.FormatClock(at),
	)
}
