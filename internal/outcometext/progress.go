package outcometext

import (
	"strconv"
	"time"

	"tavolo/internal/gaptext"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/typed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Progress tells a reader outside the group what has come of an outcome by now: the wait or the answer, its reason, and
// the result. It names no one.
func Progress(lang string, summary *feedv1.Summary, now time.Time) string {
	sentences := func(words Words) string { return words.SentencesIn(lang) }
	return progress(Of(lang, summary, Names{}), sentences, lang, summary, now)
}

// ProgressAsPublished is Progress for feeds and calendars, where other words would change entries that are published.
func ProgressAsPublished(lang string, summary *feedv1.Summary, now time.Time) string {
	return progress(AsPublished(lang, summary, Names{}), Words.Sentences, lang, summary, now)
}

func progress(words Words, sentences func(Words) string, lang string, summary *feedv1.Summary, now time.Time) string {
	words.Whose, words.Reason = "", typed.Isolate(words.Reason)
	if gaptext.IsWaiting(words.Reason) { // it waits for the close of the meeting that wrote it down
		words.Reason = ""
	}

	// The label of a request that is done, for example, no longer says whether it was granted in full.
	var answer string
	switch label := decision.Label(summary.GetLabel()); label {
	case decision.LabelAccepted, decision.LabelAcceptedInPart, decision.LabelAnswered, decision.LabelRefused:
	default:
		answer = Answer(lang, summary.GetRequest().GetAnswer())
	}

	return join(Waited(lang, summary, now), answer, sentences(words))
}

// Waited says how long a request has waited, in months from the third on. It is empty on the first day, and if the
// day of the sending is unknown.
func Waited(lang string, summary *feedv1.Summary, now time.Time) string {
	sentAt := summary.GetRequest().GetSentAt()
	if sentAt == nil || !decision.Label(summary.Label).Waits() {
		return ""
	}

	o := outcome{lang: lang}
	switch n, inMonths := WaitLength(sentAt.AsTime(), now); {
	case inMonths:
		return o.say("page/outcome-waited-months", "n", strconv.Itoa(n))
	case n > 0:
		return o.say("page/outcome-waited-days", "n", strconv.Itoa(n))
	}
	return ""
}

// WaitLength returns the whole days between two instants or, from the third month on, the whole months.
func WaitLength(since, now time.Time) (n int, inMonths bool) {
	const daysPerMonth, maxDays = 30, 59

	days := int(now.Sub(since) / (24 * time.Hour))
	if days <= maxDays {
		return days, false
	}
	return days/365*12 + min(11, days%365/daysPerMonth), true
}
