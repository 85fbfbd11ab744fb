// Package calendar writes sessions and tasks as calendar files (RFC 5545).
package calendar

import (
	"time"

	ics "github.com/arran4/golang-ical"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Calendar writes a session as a calendar file (RFC 5545). Its UID never changes and its SEQUENCE grows with the
// record, so that a newer file replaces an older one. A session that was called off stays as cancelled. address is
// the web address of the session, and now the time of the file. ok is false if the session has no date.
func Calendar(workspace string, v *apiv1.SessionView, address string, now time.Time) (data []byte, ok bool) {
	s := v.GetSession()
	if s.GetStartsAt() == nil {
		return nil, false
	}

	c := newCalendar()
	e := c.AddEvent(s.Id + "@" + workspace + ".tavolo")
	e.SetDtStampTime(now)
	e.SetSequence(int(v.Sequence))
	e.SetSummary(s.Title)
	e.SetStartAt(s.StartsAt.AsTime())

	if s.Minutes > 0 {
		e.SetEndAt(s.StartsAt.AsTime().Add(time.Duration(s.Minutes) * time.Minute))
	}
	if s.Place != "" {
		e.SetLocation(s.Place)
	}

	e.SetURL(address)
	if s.Phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		e.SetStatus(ics.ObjectStatusCancelled)
	}

	return []byte(c.Serialize(ics.WithNewLineWindows)), true
}

// CalledOffTitle marks the title of a session as called off, because
// Outlook ignores the STATUS of a subscribed event.
func CalledOffTitle(lang, title string) string {
	l := doc.Locale(lang)
	if title == "" {
		title = l.Say("page/session")
	}
	return l.Say("page/calendar-called-off", "title", title)
}

// Meeting is a session of a public initiative for a calendar. It contains neither participants nor the session's
// title, because a title may name a person.
type Meeting struct {
	// UID never changes; Sequence grows with the record.
	UID        string
	Sequence   uint64
	Initiative string
	Starts     time.Time
	Minutes    uint32
	CalledOff  bool
}

// DatedMeetings returns the sessions of an initiative that have a date.
func DatedMeetings(workspace string, v *apiv1.InitiativeView) (all []Meeting) {
	for _, s := range v.Sessions {
		if s.StartsAt != nil {
			all = append(all, Meeting{
				UID: s.Id + "@" + workspace + ".tavolo", Sequence: v.Sequence, Initiative: v.GetInitiative().GetTitle(),
				Starts: s.StartsAt.AsTime(), Minutes: s.Minutes, CalledOff: s.Phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF,
			})
		}
	}
	return all
}

// Public writes sessions as a calendar file (RFC 5545). scope names the department or
// initiative, or is "" for all. stamp is the time stamp of the file. Without sessions the file
// contains a time zone, because a calendar must not be empty.
func Public(lang, of string, meetings []Meeting, stamp time.Time) []byte {
	c := newCalendar()
	name := doc.Locale(lang).Say("page/feeds-calendar-all")
	if of != "" {
		name = doc.Locale(lang).Say("page/feeds-calendar-of", "what", of)
	}

	c.SetName(name)
	c.SetXWRCalName(name)

	for _, m := range meetings {
		e := c.AddEvent(m.UID)
		e.SetDtStampTime(stamp)
		e.SetSequence(int(m.Sequence))

		title := doc.Locale(lang).Say("page/feeds-meeting", "title", m.Initiative)
		if m.CalledOff {
			title = CalledOffTitle(lang, title)
		}

		e.SetSummary(title)
		e.SetStartAt(m.Starts)

		if m.Minutes > 0 {
			e.SetEndAt(m.Starts.Add(time.Duration(m.Minutes) * time.Minute))
		}
		if m.CalledOff {
			e.SetStatus(ics.ObjectStatusCancelled)
		}
	}

	if len(meetings) == 0 {
		utc := c.AddTimezone("Etc/UTC").AddStandard()
		utc.AddProperty("DTSTART", "19700101T000000")
		utc.AddProperty("TZOFFSETFROM", "+0000")
		utc.AddProperty("TZOFFSETTO", "+0000")
	}

	return []byte(c.Serialize(ics.WithNewLineWindows))
}

// Tasks writes a participant's tasks as all-day events on their due dates. Each task keeps its UID, so that a
// newer file updates the events.
func Tasks(lang, workspace, participant, address string, v *apiv1.InitiativeView, now time.Time) []byte {
	c := newCalendar()

	for _, t := range v.GetTasks() {
		day, err := time.Parse(time.DateOnly, t.Due)
		if err != nil || t.Participant != participant || participant == "" {
			continue
		}

		e := c.AddEvent(v.GetInitiative().GetId() + ":task:" + doc.Itoa(t.Number) + "@" + workspace + ".tavolo")
		e.SetDtStampTime(now)
		e.SetSequence(int(v.Sequence))

		title := "page/task-in-calendar"
		if t.End != eventv1.TaskEnd_TASK_END_UNSPECIFIED {
			title = "page/calendar-task-over"
		}

		e.SetSummary(doc.Locale(lang).Say(title, "text", t.Text))
		e.SetAllDayStartAt(day)
		e.SetAllDayEndAt(day.AddDate(0, 0, 1))
		e.SetURL(address)

		if t.End != eventv1.TaskEnd_TASK_END_UNSPECIFIED {
			e.SetStatus(ics.ObjectStatusCancelled)
		}
	}

	return []byte(c.Serialize(ics.WithNewLineWindows))
}

func newCalendar() *ics.Calendar {
	calendar := ics.NewCalendarFor("Tavolo")
	calendar.SetMethod(ics.MethodPublish)
	return calendar
}
