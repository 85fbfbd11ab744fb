package doc

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/locale"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Rome is the time zone in which all dates and times are shown and entered.
var Rome = italy.Zone

// Day formats the Italian day of an instant with the month's full name, as in "5 March 2026".
func (l Locale) Day(t time.Time) string { return locale.Day(string(l), t) }

func (l Locale) monthName(month time.Month) string { return l.Say("page/month-" + Itoa(int(month))) }

// Date formats an instant's date in the Italian time zone. It returns "" for nil.
func (l Locale) Date(instant *timestamppb.Timestamp) string {
	if instant == nil {
		return ""
	}
	return l.Day(instant.AsTime())
}

// Moment formats an instant's date and time in the Italian time zone. It returns "" for nil.
func (l Locale) Moment(instant *timestamppb.Timestamp) string {
	if instant == nil {
		return ""
	}
	return l.Say("page/moment", "day", l.Date(instant), "time", FormatClock(instant))
}

// Start formats when a meeting began or will begin. It omits the time of day if only the date is known.
func (l Locale) Start(session *apiv1.SessionSummary) string {
	if session.GetWholeDay() {
		return l.Date(SessionStart(session))
	}
	return l.Moment(SessionStart(session))
}

// FormatClock formats the time of day of an instant in Italy.
func FormatClock(instant *timestamppb.Timestamp) string {
	return instant.AsTime().In(Rome).Format("15:04")
}

// FormatDay formats a date (yyyy-mm-dd) or an instant (RFC 3339), and returns other texts unchanged.
func (l Locale) FormatDay(text string) string {
	if t, err := italy.ParseDay(text); err == nil {
		return l.Day(t)
	}
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return l.Moment(timestamppb.New(t))
	}
	return text
}

// DayRange describes the period between two days (yyyy-mm-dd), each of which may be "" for an open end.
func (l Locale) DayRange(first, last string) string {
	from, to := l.FormatDay(first), l.FormatDay(last)
	switch {
	case from == "" && to == "":
		return l.Say("page/report-ever")
	case from == "":
		return l.Say("page/report-until", "to", to)
	case to == "":
		return l.Say("page/report-since", "from", from)
	}

	return l.Say("page/report-from-to", "from", from, "to", to)
}

// Duration formats seconds as minutes and seconds.
func (l Locale) Duration(seconds uint32) string {
	minutesText := l.Say("page/minutes-n", "n", seconds/60)
	secondsText := l.Say("page/seconds-n", "n", seconds%60)
	switch {
	case seconds < 60:
		return secondsText
	case seconds%60 == 0:
		return minutesText
	}

	return minutesText + " " + secondsText
}

// SessionStart returns when a session began or is planned to begin; nil if neither is known.
func SessionStart(s *apiv1.SessionSummary) *timestamppb.Timestamp {
	if s.GetOpenedAt() != nil {
		return s.OpenedAt
	}
	return s.GetStartsAt()
}

// Period formats a retention period. 0 months means that there is no limit.
func (l Locale) Period(months uint32) string {
	switch {
	case months == 0:
		return l.Say("page/data-no-end")
	case months%12 == 0:
		return l.Say("page/data-years", "n", months/12)
	}
	return l.Say("page/data-months", "n", months)
}
