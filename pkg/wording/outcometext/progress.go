package outcometext

import (
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/placeholder"
	"tavolo/pkg/text/usertext"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Progress tells a reader outside the group what has come of an outcome by now, beside its label: the one day that
// matters, the reason, and who wrote it down. It names no one.
func Progress(lang string, summary *feedv1.Summary, now time.Time) string {
	return progress(lang, summary, now, announcesAnyAnswer)
}

// ProgressInReport is Progress without the sentence that introduces an answer, unless the answer's words follow.
func ProgressInReport(lang string, summary *feedv1.Summary, now time.Time) string {
	return progress(lang, summary, now, announcesQuotedAnswer)
}

type announcing int

const (
	announcesAnyAnswer announcing = iota
	announcesQuotedAnswer
)

func progress(lang string, summary *feedv1.Summary, now time.Time, announces announcing) string {
	o, words := outcome{Summary: summary, lang: lang, label: LabelOf(summary)}, forOutsiders(Of(lang, summary, Names{}))
	answer := summary.GetRequest().GetAnswer()
	isOnlyAnnounced := answer != "" && summary.Request.WrittenDown && words.Reason == ""
	switch {
	case o.label.Waits():
		words.Course = join(o.passingOn(), o.wait(now))
	case isOnlyAnnounced && announces == announcesQuotedAnswer:
		words.Course = o.passingOn()
	case answer != "" && words.Result != "":
		words.Course = join(o.passingOn(), o.answerWithoutDay())
	}

	switch o.label {
	case decision.LabelNotDone:
		words.Result = o.say("page/outcome-step-blocked")
	case decision.LabelReversed:
		words.Result = o.say("page/outcome-step-reversed")
	}

	isCarriedOut := o.label == decision.LabelInProgress || o.label == decision.LabelDone || o.label == decision.LabelOverdue
	if labelTellsAnswer(o.label) || isCarriedOut && answer == "yes" {
		return words.SentencesIn(lang)
	}
	return join(Answer(lang, answer), words.SentencesIn(lang))
}

// InFeed is Progress for a feed's entry, which must stay true until the next one. Neither a sending nor the passing of
// time causes an entry, so it tells neither. Its other words are those that feeds have published.
func InFeed(lang string, summary *feedv1.Summary) string {
	label, words := LabelOf(summary), forOutsiders(AsPublished(lang, summary, Names{}))
	if label == decision.LabelUnsent || label == decision.LabelWaiting {
		words.Course = ""
	}

	return join(untoldAnswer(lang, summary), words.Sentences())
}

// WaitingSince says since when a request has waited. It is empty if the day of the sending is unknown.
func WaitingSince(lang string, summary *feedv1.Summary) string {
	o, sentAt := outcome{lang: lang}, summary.GetRequest().GetSentAt()
	if sentAt == nil {
		return ""
	}
	return o.say("page/outcome-sent", "day", o.day(sentAt))
}

// StruckName names a struck outcome by its day, because outsiders no longer get its wording. It is empty for any other.
func StruckName(lang string, summary *feedv1.Summary) string {
	if LabelOf(summary) != decision.LabelStruck || summary.DecidedAt == nil {
		return ""
	}
	o := outcome{lang: lang}
	return o.say("page/outcome-struck-name", "day", o.day(summary.DecidedAt))
}

func forOutsiders(words Words) Words {
	words.Whose, words.Reason = "", usertext.Isolate(words.Reason)
	if placeholder.IsWaiting(words.Reason) { // it waits for the close of the meeting that wrote it down
		words.Reason = ""
	}
	return words
}

func labelTellsAnswer(label decision.Label) bool {
	return label == decision.LabelAccepted || label == decision.LabelAcceptedInPart || label == decision.LabelAnswered ||
		label == decision.LabelRefused
}

func (o outcome) answerWithoutDay() string {
	if o.Request.WrittenDown {
		return o.say("page/outcome-answer-written-undated", "to", o.answerer())
	}
	return o.say("page/outcome-answer-given-undated", "to", o.answerer())
}

// wait gives the last day for the answer until it has passed, and then the length of the wait.
func (o outcome) wait(now time.Time) string {
	var handover string
	if o.Request.GetHandedOver() {
		handover = o.say("page/outcome-handed-over-undated")
	}

	sentAt := o.Request.GetSentAt()
	due, err := decision.DueEnd(o.Request.GetAnswerDue())
	if o.label == decision.LabelWaiting && (sentAt == nil || err == nil && now.Before(due)) {
		return join(o.answerDue(), handover)
	}

	switch n, inMonths := WaitLength(sentAt.AsTime(), now); {
	case sentAt == nil || n <= 0:
		return join(WaitingSince(o.lang, o.Summary), handover)
	case inMonths:
		return join(o.say("page/outcome-waited-months", "n", n, "day", o.day(sentAt)), handover)
	default:
		return join(o.say("page/outcome-waited-days", "n", n, "day", o.day(sentAt)), handover)
	}
}

// WaitLength returns the calendar days between two instants or, from the third month on, the whole months.
func WaitLength(since, now time.Time) (n int, inMonths bool) {
	const daysPerMonth, maxDays = 30, 59

	days := italy.DaysBetween(since, now)
	if days <= maxDays {
		return days, false
	}
	return days/365*12 + min(11, days%365/daysPerMonth), true
}
