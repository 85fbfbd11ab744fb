package requestanswers

import (
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/requeststage"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// deadline says by when an answer is due, in the words of the letter. It is empty unless the request waits and has a day.
func deadline(loc doc.Locale, summary *feedv1.Summary, now time.Time) string {
	day := summary.GetRequest().GetAnswerDue()
	switch end, err := decision.DueEnd(day); {
	case err != nil || !requeststage.IsWaiting(summary):
		return ""
	case now.Before(end):
		return loc.Say("page/outcome-answer-due", "day", loc.FormatDay(day))
	}
	return loc.Say("page/letter-was-due", "day", loc.FormatDay(day))
}

// withoutDeadline avoids a repetition, because the course of some requests already ends with their day.
func withoutDeadline(loc doc.Locale, course string, summary *feedv1.Summary) string {
	sentence := loc.Say("page/outcome-answer-due", "day", loc.FormatDay(summary.GetRequest().GetAnswerDue()))
	return strings.TrimSpace(strings.TrimSuffix(course, sentence))
}
