package pages

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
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
	// Sent is the refused form and Problem the reason; nil if there is none.
	Sent    *DatesSent
	Problem string
	// Same is the name of an earlier answer on this device. The page asks whether
	// the reader is the same person; "" omits the question.
	Same string
	// JustRecorded reports that an answer was just recorded.
	JustRecorded bool
	Now          time.Time
}

// DatesSent is a submitted form.
type DatesSent struct {
	Name string
	// Can contains the chosen days in RFC 3339; None reports that no day is possible.
	Can  []string
	None bool
}

// The actions of the form.
const (
	DatesSend     = "answer"
	DatesTakeBack = "take-back"
	DatesNext     = "next"
)

// Dates is the page.
type Dates struct {
	Kind, Title string
	Facts       []string
	// Says is the status of the question or of the answer.
	Says, Problem string
	// Open reports that people can still answer.
	Open           bool
	Command, Name  string
	AsksName, None bool
	Days           []DatesDay
	Button, Same   string
	Own, Shared    bool
}

// DatesDay is a day to choose.
type DatesDay struct {
	Value, Says, Can string
	Chosen           bool
}

// DatesPage builds the page for a valid link.
func DatesPage(lang string, in DatesInput) Dates {
	l, s, d := locale(lang), in.Response.GetSession(), in.Response.GetDates()
	page := Dates{Kind: l.say("page/dates"), Title: s.GetTitle(), Problem: in.Problem, Own: in.Own != nil, Shared: in.Shared}
	if s.GetPlace() != "" {
		page.Facts = append(page.Facts, s.Place)
	}
	if s.GetMinutes() > 0 {
		page.Facts = append(page.Facts, l.say("page/minutes-n", "n", n(s.Minutes)))
	}

	switch {
	case s.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		page.Says = l.say("page/dates-called-off")
		return page
	case d.GetChosen() != nil:
		page.Says = l.say("page/dates-chosen", "day", l.meeting(s.GetStartsAt(), in.Now))
		return page
	case !d.GetOpen():
		page.Says = l.say("page/dates-over")
		return page
	}

	page.Open, page.AsksName = true, in.Own == nil
	page.Command, page.Name = in.Command, in.Name
	page.Button = l.say("page/dates-send")
	switch {
	case in.Own != nil:
		page.Says, page.Button = l.say("page/dates-yours", "who", in.Own.Name), l.say("page/dates-change")
	case in.JustRecorded && in.Shared:
		page.Says = l.say("page/dates-next")
	case in.JustRecorded:
		page.Says = l.say("page/dates-gone")
	}

	can := dateValues(in.Own.GetCan())
	page.None = in.Own != nil && len(can) == 0
	if in.Sent != nil {
		can, page.None, page.Name = in.Sent.Can, in.Sent.None, in.Sent.Name
	}
	if in.Same != "" {
		page.Problem, page.Same = l.say("page/dates-same", "who", in.Same), l.say("page/dates-same-yes")
	}

	for _, day := range d.Dates {
		if day.StartsAt.AsTime().Before(in.Now) {
			continue
		}
		one := DatesDay{Value: DateValue(day.StartsAt), Says: l.meeting(day.StartsAt, in.Now)}
		one.Chosen = slices.Contains(can, one.Value)
		if day.Asked > 0 {
			one.Can = l.say("page/dates-can", "can", n(day.Can), "asked", n(day.Asked))
		}
		page.Days = append(page.Days, one)
	}

	return page
}

// DateValue returns the value of a day in a form: the instant in UTC, which is independent of time zones.
func DateValue(at *timestamppb.Timestamp) string { return at.AsTime().UTC().Format(time.RFC3339) }

func dateValues(all []*timestamppb.Timestamp) (values []string) {
	for _, at := range all {
		values = append(values, DateValue(at))
	}
	return values
}

// meeting formats the start of a session: the weekday first, and the year only if it is not the current one.
func (l locale) meeting(at *timestamppb.Timestamp, now time.Time) string {
	if at == nil {
		return ""
	}

	t := at.AsTime().In(rome)
	day := l.day(t)
	if t.Year() == now.In(rome).Year() {
		day = strings.TrimSuffix(day, " "+n(t.Year()))
	}

	return l.say(
		"page/dates-day", "weekday", l.say("page/weekday-"+n(int(t.Weekday()))), "day", day, "time", formatClock(at),
	)
}
