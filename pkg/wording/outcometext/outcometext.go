// Package outcometext words an outcome for every page, feed, calendar, e-mail and file (docs/rules/requests.md). The web
// client works without a connection, so it has a twin (src/parts/outcomewords.ts). Both must pass testdata/cases.json.
package outcometext

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/locale"
	"tavolo/pkg/text/placeholder"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Names are the people in an outcome. Leave out those whom the reader may not know: the words then say "one member" or
// "the group".
type Names struct {
	AskedBy string
	// RecordedBy wrote down the answer or, while there is none, that the request was handed over.
	RecordedBy string
}

// Words are plain text. They can contain what users typed, and a part that does not apply is empty.
type Words struct {
	// Label is a word or two, such as "Accepted in part".
	Label string
	// Tone is the label's colour: "go", "wait", "stop", or "" for grey.
	Tone string
	// Whose says who decided, or who asked whom.
	Whose string
	// To is whom a request goes to, such as "the management".
	To string
	// Course says how far a request has come, and who wrote that down.
	Course string
	// Reason is the reason of the answer or the latest news, as it was typed.
	Reason string
	// Result says by when it is to be done, or when it was.
	Result string
}

// Sentences returns everything but the label, as feeds and commands have it.
func (w Words) Sentences() string { return w.SentencesIn(catalogue.Italian) }

// SentencesIn is Sentences with the quotation marks of a page's language.
func (w Words) SentencesIn(lang string) string {
	reason := w.Reason
	if reason != "" {
		reason = catalogue.Pages.Say(lang, "page/quoted", "text", reason)
	}
	return join(w.Whose, w.Course, reason, w.Result)
}

// Of words an outcome for a page. Without a summary, all words are empty.
func Of(lang string, summary *feedv1.Summary, names Names) Words {
	words := wordsOf(lang, summary, names, outcome.course)
	o := outcome{Summary: summary, lang: lang, label: LabelOf(summary)}
	switch {
	case o.label == decision.LabelUnsent:
		words.Label = LabelOnPage(lang, o.label)
	case o.label == decision.LabelReplaced && outcomesummary.Has(summary, outcomesummary.AskedAgain):
		words.Label = o.say("page/outcome-asked-again")
	}

	if summary.GetRequest().GetSendAgain() {
		words.Course = join(o.say("page/outcome-send-again"), words.Course)
	}
	if words.Whose != "" && o.isForAddresseeToDecide() {
		words.Whose = o.say("page/outcome-group-spoke", "to", o.addressee())
	}
	return words
}

// AsPublished is Of for texts that must not change: feeds, the commands' output, and minutes that version 1.1.0 approved.
// It does not say whose answer the group wrote down, so readers can take it for the group's own.
func AsPublished(lang string, summary *feedv1.Summary, names Names) Words {
	words := wordsOf(lang, summary, names, outcome.courseAsPublished)
	if words.Result != "" {
		words.Result = outcome{Summary: summary, lang: lang, label: LabelOf(summary)}.resultAsPublished()
	}
	return words
}

// InMinutes is Of for minutes, whose sentences a group approves. They have every day that the meeting knew.
func InMinutes(lang string, summary *feedv1.Summary, names Names) Words {
	return wordsOf(lang, summary, names, outcome.courseInMinutes)
}

// AfterLabelInMinutes is InMinutes with the answer itself, wherever a later label or the passing on would read as the answer.
func AfterLabelInMinutes(lang string, summary *feedv1.Summary, names Names) Words {
	answer := untoldAnswer(lang, summary)
	if summary.GetRequest().GetPassedOnAt() != nil {
		answer = Answer(lang, summary.Request.Answer)
	}
	return wordsOf(lang, summary, names, func(o outcome) string { return join(answer, o.courseInMinutes()) })
}

func wordsOf(lang string, summary *feedv1.Summary, names Names, course func(outcome) string) Words {
	label := LabelOf(summary)
	if label == "" {
		return Words{}
	}

	o := outcome{Summary: summary, lang: lang, names: names, label: label}
	words := Words{Label: o.labelText(), Tone: tones[label]}
	if label.IsAdopted() {
		words.Whose, words.Course = o.whose(), join(o.passingOn(), course(o))
		words.Reason, words.Result = placeholder.Wording(lang, o.Request.GetReason()), o.result()
	}
	if o.Request != nil {
		words.To = o.addressee()
	}
	return words
}

// InList is Of for a row beside its label. It leaves out what the label says, and that the group asked the management,
// which most rows would repeat.
func InList(lang string, summary *feedv1.Summary) Words {
	words, kind := Of(lang, summary, Names{}), decision.Kind(summary.GetKind())
	if kind == decision.KindRequest && !summary.Request.GetToOtherBody() || LabelOf(summary) == decision.LabelDecided {
		words.Whose = ""
	}
	if summary.GetRequest().GetAnswer() == "in_part" {
		words.Course = join(untoldAnswer(lang, summary), words.Course) // "Done" alone would claim the whole request
	}
	return words
}

// untoldAnswer words a request's answer if a later label, such as "Done", no longer tells it. Otherwise it returns "".
func untoldAnswer(lang string, summary *feedv1.Summary) string {
	if labelTellsAnswer(LabelOf(summary)) {
		return ""
	}
	return Answer(lang, summary.GetRequest().GetAnswer())
}

// LabelOf returns the label of a summary, or "" for nil.
func LabelOf(summary *feedv1.Summary) decision.Label { return decision.Label(summary.GetLabel()) }

// Label returns the name of a label by itself, as files and feeds have it.
func Label(lang string, label decision.Label) string {
	// Files keep the released Italian of these two, which reads as an order.
	switch label {
	case decision.LabelWaiting:
		return catalogue.Pages.Say(lang, "page/outcome-waits-answer")
	case decision.Label(decision.StatusAwaitingManagement):
		return catalogue.Pages.Say(lang, "page/outcome-waits-management")
	}
	return catalogue.Pages.Say(lang, "outcome/"+string(label))
}

// LabelOnPage is Label for a page, where the released Italian of an unsent request would read as an order.
func LabelOnPage(lang string, label decision.Label) string {
	if label == decision.LabelUnsent {
		return catalogue.Pages.Say(lang, "page/outcome-not-sent")
	}
	return Label(lang, label)
}

// FilterLabels returns what a filter offers, in the usual order: the labels that occur, and the chosen one.
func FilterLabels(occurring []string, chosen string) []decision.Label {
	return slices.DeleteFunc(decision.Labels(), func(label decision.Label) bool {
		return string(label) != chosen && !slices.Contains(occurring, string(label))
	})
}

// Step words one step that a meeting wrote down. due is the day of a granted request, or empty.
func Step(lang string, step eventv1.FollowUpStep, due string) string {
	o := outcome{lang: lang}
	if due == "" {
		return o.say(stepKeys[step])
	}
	return join(o.say(stepKeys[step]), o.say("page/outcome-due", "day", locale.Deadline(lang, due)))
}

// Answer words a code of RequestSummary.answer. It returns "" for none.
func Answer(lang, code string) string {
	if code == "" {
		return ""
	}
	return Step(lang, eventv1.FollowUpStep(eventv1.FollowUpStep_value["FOLLOW_UP_STEP_"+strings.ToUpper(code)]), "")
}

var stepKeys = map[eventv1.FollowUpStep]string{
	eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT:            "page/outcome-step-sent",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_YES:             "page/outcome-step-yes",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART:         "page/outcome-step-in-part",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_NO:              "page/outcome-step-no",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_ANSWERED:        "page/outcome-step-answered",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET:         "page/outcome-step-not-yet",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING: "page/outcome-step-stopped",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE:            "page/outcome-step-done",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_ASKED_AGAIN:     "page/outcome-step-asked-again",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_PASSED_ON:       "page/outcome-step-passed-on",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_BEGUN:           "page/outcome-step-begun",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_DELAYED:         "page/outcome-step-delayed",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_PROMISED:        "page/outcome-step-promised",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_CALLED_OFF:      "page/outcome-step-called-off",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_BLOCKED:         "page/outcome-step-blocked",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_REVERSED:        "page/outcome-step-reversed",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_REPLACED:        "page/outcome-step-replaced",
	eventv1.FollowUpStep_FOLLOW_UP_STEP_FOLLOWED:        "page/outcome-step-followed",
}

var tones = map[decision.Label]string{
	decision.LabelVoting: "wait", decision.LabelQuestioned: "wait", decision.LabelUnsent: "wait",
	decision.LabelWaiting: "wait", decision.LabelPassedOn: "wait",
	decision.LabelRefused: "stop", decision.LabelReversed: "stop", decision.LabelNotDone: "stop",
	decision.LabelOverdue: "stop", decision.LabelUnanswered: "stop",
	decision.LabelDecided: "go", decision.LabelAccepted: "go", decision.LabelAcceptedInPart: "go",
	decision.LabelAnswered: "go", decision.LabelInProgress: "go", decision.LabelDone: "go",
}

type outcome struct {
	*feedv1.Summary
	lang  string
	names Names
	label decision.Label
}

func (o outcome) say(key string, pairs ...any) string {
	return catalogue.Pages.Say(o.lang, key, pairs...)
}

func (o outcome) day(at *timestamppb.Timestamp) string { return locale.Day(o.lang, at.AsTime()) }

// body translates the note of an erased text, which a feed's entry has in its stable form.
func (o outcome) body() string { return placeholder.Wording(o.lang, o.Request.GetBody()) }

func (o outcome) labelText() string {
	switch {
	case o.label == decision.LabelPassedOn && o.body() != "":
		return o.say("page/outcome-waits-for", "body", o.body())
	case o.label != decision.LabelWaiting:
	case !o.Request.GetToOtherBody():
		return o.say("page/outcome-waits-management")
	case o.body() != "":
		return o.say("page/outcome-waits-for", "body", o.body())
	}
	return Label(o.lang, o.label)
}

func (o outcome) addressee() string {
	if o.Request.GetToOtherBody() && o.Request.PassedOnAt != nil { // Body names the second one
		return o.say("page/outcome-other-body")
	}
	if o.Request.GetToOtherBody() {
		return cmp.Or(o.body(), o.say("page/outcome-other-body"))
	}
	return o.say("page/outcome-management")
}

func (o outcome) isForAddresseeToDecide() bool {
	return decision.Kind(o.Kind) == decision.KindRequest && !o.Request.GetOpenQuestion() && o.Request.GetPassedOnAt() == nil
}

func (o outcome) whose() string {
	member := cmp.Or(o.names.AskedBy, o.say("page/outcome-one-member"))
	switch kind, isQuestion := decision.Kind(o.Kind), o.Request.GetOpenQuestion(); {
	case kind == decision.KindDecision:
		return o.say("page/outcome-group-decided")
	case kind == decision.KindOutside:
		return o.outside()
	case kind == decision.KindRequest && isQuestion:
		return o.say("page/outcome-group-question", "to", o.addressee())
	case kind == decision.KindRequest:
		return o.say("page/outcome-group-request", "to", o.addressee())
	case kind == decision.KindMemberRequest && isQuestion:
		return o.say("page/outcome-member-question", "name", member, "to", o.addressee())
	case kind == decision.KindMemberRequest:
		return o.say("page/outcome-member-request", "name", member, "to", o.addressee())
	}
	return ""
}

func (o outcome) outsideDecider() string {
	switch {
	case o.Outside.GetByManagement():
		return o.say("page/outcome-management-decided")
	case o.Way != decision.WayElsewhere:
		return o.say("page/outcome-one-decided")
	}
	return o.say("page/outcome-others-decided")
}

func (o outcome) outside() string {
	who := o.outsideDecider()
	switch _, followed := catalogue.EnumCode(o.Outside.GetFollowed()); {
	case o.Outside.GetHeard() && followed != "":
		return join(who, o.say("page/outcome-heard"), o.say("followed/"+followed)+".")
	case o.Outside.GetHeard():
		return join(who, o.say("page/outcome-heard"))
	case o.Way == decision.WayElsewhere:
		return join(who, o.say("page/outcome-only-told"))
	}
	return who
}

func (o outcome) passingOn() string {
	if o.Request.GetPassedOnAt() == nil {
		return ""
	}
	body := cmp.Or(o.body(), o.say("page/outcome-other-body"))
	return o.say("page/outcome-passed-on", "body", body, "day", o.day(o.Request.PassedOnAt))
}

func (o outcome) writer() string { return cmp.Or(o.names.RecordedBy, o.say("page/outcome-the-group")) }

// An answer that the group writes down after the passing on is the other body's.
func (o outcome) answerer() string {
	if o.Request.GetPassedOnAt() != nil && o.Request.WrittenDown {
		return cmp.Or(o.body(), o.say("page/outcome-other-body"))
	}
	return o.addressee()
}

func (o outcome) course() string {
	switch request := o.Request; {
	case request.GetAnswerWrittenAt() != nil:
		return o.say("page/outcome-answer-reported", "name", o.writer(), "to", o.answerer(), "day", o.day(request.AnsweredAt))
	case request.GetAnswer() != "" && request.WrittenDown:
		return o.say("page/outcome-answer-written", "name", o.writer(), "to", o.answerer(), "day", o.day(request.AnsweredAt))
	case request.GetAnswer() != "":
		return o.say("page/outcome-answer-given", "to", o.answerer(), "day", o.day(request.AnsweredAt))
	case request.GetStoppedAt() != nil:
		return o.say("page/outcome-stopped", "day", o.day(request.StoppedAt))
	case o.label != decision.LabelWaiting:
		return ""
	case !o.Late && o.WaitsFor == decision.NextStepConfirmation && !request.GetHandedOver():
		return cmp.Or(o.answerDue(), o.sending())
	}

	// A summary does not say whether the answer to an opinion is late, so its due day may have passed.
	return cmp.Or(o.sending(), o.answerDue())
}

func (o outcome) courseInMinutes() string {
	if request := o.Request; request.GetAnswerWrittenAt() == nil && request.GetAnswer() != "" && request.WrittenDown {
		return o.say("page/outcome-answer-in-minutes", "to", o.answerer(), "name", o.writer(), "day", o.day(request.AnsweredAt))
	}
	return o.courseAsPublished()
}

func (o outcome) courseAsPublished() string {
	switch request := o.Request; {
	case request.GetAnswerWrittenAt() != nil:
		return o.say("page/outcome-answer-reported-formerly", "name", o.writer(), "day", o.day(request.AnsweredAt),
			"written", o.day(request.AnswerWrittenAt))
	case request.GetAnswer() != "" && request.WrittenDown:
		return o.say("page/outcome-answer-written-formerly", "name", o.writer(), "day", o.day(request.AnsweredAt))
	case o.label == decision.LabelUnsent:
		return o.say("page/outcome-unsent")
	case o.label == decision.LabelWaiting:
		return join(o.sending(), o.answerDue())
	}
	return o.course()
}

func (o outcome) sending() string {
	switch {
	case o.Request.GetHandedOver():
		return o.say("page/outcome-handed-over", "name", o.writer(), "day", o.day(o.Request.SentAt))
	case o.Request.GetSentAt() != nil:
		return o.say("page/outcome-sent", "day", o.day(o.Request.SentAt))
	}
	return ""
}

func (o outcome) answerDue() string {
	if o.Request.GetAnswerDue() == "" {
		return ""
	}
	return o.say("page/outcome-answer-due", "day", locale.Deadline(o.lang, o.Request.AnswerDue))
}

func (o outcome) result() string {
	isDayOfTask := o.DueOfTask && !o.Doubted && edition.Number(o.lang) >= edition.WithRuleNotes
	switch {
	case isDayOfTask && o.label == decision.LabelOverdue:
		return o.say("page/outcome-task-overdue", "day", locale.Deadline(o.lang, o.Due))
	case isDayOfTask && o.label.CanBeOverdue():
		return o.say("page/outcome-task-due", "day", locale.Deadline(o.lang, o.Due))
	}
	return o.resultAsPublished()
}

func (o outcome) resultAsPublished() string {
	switch {
	case o.Doubted:
		return join(o.done(), o.say("page/outcome-doubted"))
	case o.label == decision.LabelDone && o.DoneAt != nil:
		return o.done()
	case o.label == decision.LabelOverdue && o.Due != "":
		return o.say("page/outcome-overdue", "day", locale.Deadline(o.lang, o.Due))
	case o.label.CanBeOverdue() && o.Due != "":
		return o.say("page/outcome-due", "day", locale.Deadline(o.lang, o.Due))
	}
	return ""
}

func (o outcome) done() string {
	if o.DoneReported && edition.Number(o.lang) >= edition.AsSaid {
		return o.say("page/outcome-done-reported", "day", o.day(o.DoneAt))
	}
	return o.say("page/outcome-done", "day", o.day(o.DoneAt))
}

func join(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}
