// Package calendar writes sessions and tasks as calendar files (RFC 5545).
package calendar

import (
	"cmp"
	"slices"
	"time"

	ics "github.com/arran4/golang-ical"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Calendar returns a meeting as an iCalendar file (RFC 5545), or ok == false if the meeting has no date. pageURL is the
// URL of the meeting's page, and now is the file's timestamp.
//
// The event's UID is stable and its SEQUENCE grows with the event log, so importing a newer file updates the event. A
// cancelled meeting is kept, with the status CANCELLED.
func Calendar(workspace string, view *apiv1.SessionView, pageURL string, now time.Time) (data []byte, ok bool) {
	meeting := view.GetSession()
	if meeting.GetStartsAt() == nil {
		return nil, false
	}

	calendar := newCalendar()
	event := calendar.AddEvent(meeting.Id + "@" + workspace + ".tavolo")
	event.SetDtStampTime(now)
	event.SetSequence(int(view.Sequence))
	event.SetSummary(meeting.Title)
	event.SetStartAt(meeting.StartsAt.AsTime())
	event.SetEndAt(endTime(meeting.StartsAt.AsTime(), meeting.Minutes))

	if meeting.Place != "" {
		event.SetLocation(meeting.Place)
	}

	event.SetURL(pageURL)
	if meeting.Phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		event.SetStatus(ics.ObjectStatusCancelled)
	}

	return []byte(calendar.Serialize(ics.WithNewLineWindows)), true
}

// CalledOffTitle returns a meeting's title with a note that the meeting is cancelled. The note is needed because
// Outlook ignores the STATUS property in subscribed calendars.
func CalledOffTitle(lang, title string) string {
	loc := doc.Locale(lang)
	if title == "" {
		title = loc.Say("page/session")
	}
	return loc.Say("page/calendar-called-off", "title", title)
}

// Meeting is a meeting of a public initiative, as it appears in the public calendar. It has no participants and no
// title of its own, because a title may contain a person's name.
type Meeting struct {
	*apiv1.PublicMeeting
	Workspace string
	// GroupTitle names the group that meets, and Address is the URL of the group's public page.
	GroupTitle, Address string
}

// assumedDuration is used for a meeting without a planned length, because calendar apps draw an event without an end as
// a thin line.
const assumedDuration = 2 * time.Hour

func endTime(start time.Time, plannedMinutes uint32) time.Time {
	return start.Add(cmp.Or(time.Duration(plannedMinutes)*time.Minute, assumedDuration))
}

// Public returns public meetings and decisions as an iCalendar file (RFC 5545). scopeName is what the calendar's title
// names, or "" for a calendar of all meetings.
func Public(lang, scopeName string, meetings []Meeting, now time.Time, decisions ...Decision) []byte {
	stamp := italy.StartOfDay(now) // so that the ETag does not change with each request
	calendar := newCalendar()
	calendarName := doc.Locale(lang).Say("page/feeds-calendar-all")
	if scopeName != "" {
		calendarName = doc.Locale(lang).Say("page/feeds-calendar-of", "what", scopeName)
	}

	calendar.SetName(calendarName)
	calendar.SetXWRCalName(calendarName)

	for _, meeting := range meetings {
		event := calendar.AddEvent(meeting.Session + "@" + meeting.Workspace + ".tavolo")
		event.SetDtStampTime(stamp)
		event.SetSequence(int(meeting.Sequence))

		title := doc.Locale(lang).Say("page/feeds-meeting", "title", meeting.GroupTitle)
		if meeting.CalledOff {
			title = CalledOffTitle(lang, title)
		}

		event.SetSummary(title)
		event.SetStartAt(meeting.StartsAt.AsTime())
		event.SetEndAt(endTime(meeting.StartsAt.AsTime(), meeting.Minutes))
		event.SetURL(meeting.Address)

		if meeting.Place != "" {
			event.SetLocation(meeting.Place)
		}
		if meeting.CalledOff {
			event.SetStatus(ics.ObjectStatusCancelled)
		}
	}

	for _, decision := range decisions {
		decision.addTo(calendar, doc.Locale(lang), stamp, now)
	}

	if len(meetings)+len(decisions) == 0 { // the format forbids an empty calendar, so add a time zone definition as filler
		utc := calendar.AddTimezone("Etc/UTC").AddStandard()
		utc.AddProperty("DTSTART", "19700101T000000")
		utc.AddProperty("TZOFFSETFROM", "+0000")
		utc.AddProperty("TZOFFSETTO", "+0000")
	}

	return []byte(calendar.Serialize(ics.WithNewLineWindows))
}

// Tasks returns an iCalendar file with a participant's tasks, as all-day events on their due dates. Tasks that have
// ended are marked as cancelled. Each task has a stable UID, so importing a newer file updates the events.
func Tasks(lang, workspace, participant, pageURL string, group *apiv1.InitiativeView, now time.Time) []byte {
	calendar := newCalendar()

	for _, task := range group.GetTasks() {
		dueDay, err := italy.ParseDay(task.Due)
		hasDueDate := err == nil
		isOwnTask := slices.Contains(doc.TaskPeople(task), participant)
		if !hasDueDate || !isOwnTask {
			continue
		}

		uid := group.GetInitiative().GetId() + ":task:" + doc.Itoa(task.Number) + "@" + workspace + ".tavolo"
		event := calendar.AddEvent(uid)
		event.SetDtStampTime(now)
		event.SetSequence(int(group.Sequence))

		hasEnded := !followup.IsOpenTask(task.End)
		titleKey := "page/task-in-calendar"
		if hasEnded {
			titleKey = "page/calendar-task-over"
		}

		event.SetSummary(doc.Locale(lang).Say(titleKey, "text", task.Text))
		event.SetAllDayStartAt(dueDay)
		event.SetAllDayEndAt(dueDay.AddDate(0, 0, 1))
		event.SetURL(pageURL)

		if hasEnded {
			event.SetStatus(ics.ObjectStatusCancelled)
		}
	}

	return []byte(calendar.Serialize(ics.WithNewLineWindows))
}

func newCalendar() *ics.Calendar {
	calendar := ics.NewCalendarFor("Tavolo")
	calendar.SetMethod(ics.MethodPublish)
	return calendar
}
