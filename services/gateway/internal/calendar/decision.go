package calendar

import (
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/placeholder"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Decision is a public decision in a calendar. It is an all-day event on its deadline, or else on the day it was taken.
type Decision struct {
	*apiv1.GroupDecision
	// Origin names the group, and Address is the URL of the decision's page.
	Origin, Address string
}

func (d Decision) addTo(calendar *ics.Calendar, loc doc.Locale, stamp, now time.Time) {
	summary := d.Decision.GetSummary()
	words := outcometext.AsPublished(string(loc), summary, outcometext.Names{})
	wording := placeholder.Wording(string(loc), summary.GetWording())
	day, title := d.At.AsTime().In(doc.Rome), words.Label+": "+wording
	progress := outcometext.Progress(string(loc), summary, now)
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if deadline, err := time.ParseInLocation(layout, nextDeadline(summary), doc.Rome); err == nil {
			day, title = deadline.In(doc.Rome), loc.Say("page/calendar-deadline", "what", wording)
			progress = words.Label + ". " + progress
		}
	}

	event := calendar.AddEvent(d.Decision.GetId() + "@" + d.Workspace + ".tavolo")
	event.SetDtStampTime(stamp)
	event.SetSummary(title)
	event.SetDescription(strings.TrimSpace(d.Origin + "\n" + words.Whose + "\n" + progress))
	event.SetAllDayStartAt(day)
	event.SetAllDayEndAt(day.AddDate(0, 0, 1))
	event.SetTimeTransparency(ics.TransparencyTransparent)
	event.SetURL(d.Address)
}

// nextDeadline returns the last day for the answer or for carrying it out, or "" if neither is awaited.
func nextDeadline(summary *feedv1.Summary) string {
	switch label := decision.Label(summary.GetLabel()); {
	case label == decision.LabelWaiting:
		return summary.Request.GetAnswerDue()
	case label == decision.LabelOverdue, label.CanBeOverdue():
		return summary.Due
	case label == decision.LabelQuestioned && !summary.Unsent:
		return summary.Until
	}
	return ""
}
