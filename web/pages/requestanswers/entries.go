package requestanswers

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

// This file reads and checks what the management has filled in.

// The choices of a form. The first four are also the codes of RequestSummary.answer.
const (
	choiceYes, choiceInPart, choiceNo, choiceAnswered = "yes", "in_part", "no", "answered"

	choiceNotYet, choicePassedOn = "not_yet", "passed_on"
	// choiceMistake takes back the answer that the page showed.
	choiceMistake = "mistake"
	// choiceArrived says that a request arrived only now.
	choiceArrived = "arrived"
	// choiceSkip takes a choice back, which radio buttons cannot do by themselves.
	choiceSkip = "skip"
)

var stepOfChoice = map[string]eventv1.FollowUpStep{
	choiceYes: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES, choiceInPart: eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART,
	choiceNo: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO, choiceAnswered: eventv1.FollowUpStep_FOLLOW_UP_STEP_ANSWERED,
	choiceNotYet: eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET, choiceArrived: eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT,
	choicePassedOn: eventv1.FollowUpStep_FOLLOW_UP_STEP_PASSED_ON,
}

var choiceKeys = map[string]string{
	choiceYes: "page/confirm-yes", choiceInPart: "page/confirm-in-part", choiceNo: "page/confirm-no",
	choiceAnswered: "page/confirm-answered", choiceNotYet: "page/confirm-not-yet",
	choicePassedOn: "page/confirm-pass-on",
}

// answerChoices returns what can be said to a request. A check of legality is passed or not.
func answerChoices(loc doc.Locale, summary *feedv1.Summary, chosen string) (options []forms.Option) {
	choices := []string{choiceYes, choiceInPart, choiceNo, choiceNotYet, choicePassedOn}
	if summary.GetRequest().GetOpenQuestion() {
		choices = []string{choiceAnswered, choiceNotYet, choicePassedOn}
	} else if isLegalityCheck(summary) {
		choices = []string{choiceYes, choiceNo, choiceNotYet}
	}

	takesNews := summary.GetLabel() == "" || requeststage.IsOpen(summary) || requeststage.HasWrittenAnswer(summary)
	for _, choice := range choices {
		if choice == choiceNotYet && !takesNews {
			continue
		}
		options = append(options, forms.Option{Value: choice, Text: loc.Say(choiceKeys[choice]), Chosen: choice == chosen})
	}
	return options
}

func isLegalityCheck(summary *feedv1.Summary) bool {
	return summary.GetKind() == string(decision.KindDecision)
}

func grants(choice string) bool { return choice == choiceYes || choice == choiceInPart }

// entry is one thing that the management says about one request.
type entry struct {
	Decision, Choice, Reason, Due, Body string
	// After is the sequence of the answer that the page showed, or 0.
	After uint64
	// Read is the sequence of the wording that the page showed, or 0.
	Read uint64
	// Undated says that a granted request has no day yet.
	Undated bool

	problem  string
	recorded bool
}

// fieldKey ends the names of a request's fields, which cannot contain a colon (forms.Input). No id has a full stop.
func fieldKey(decisionID string) string { return strings.ReplaceAll(decisionID, ":", ".") }

// readEntries returns what was filled in, with an arrival before the answer to the same request, and a mistake after it.
func readEntries(values url.Values) (entries []*entry) {
	text := func(name string) string { return strings.TrimSpace(strings.ReplaceAll(values.Get(name), "\r\n", "\n")) }

	keys := map[string]bool{}
	for name := range values {
		if _, key, isOfRequest := strings.Cut(name, "/"); isOfRequest {
			keys[key] = true
		}
	}

	for _, key := range slices.Sorted(maps.Keys(keys)) {
		id := strings.ReplaceAll(key, ".", ":")
		read, _ := strconv.ParseUint(values.Get("read/"+key), 10, 64) // with 0, the ledger goes by what was sent
		if values.Has("arrived/" + key) {
			entries = append(entries, &entry{Decision: id, Choice: choiceArrived, Read: read})
		}

		answer := &entry{
			Decision: id, Choice: values.Get("answer/" + key), Reason: text("reason/" + key),
			Due: usertext.Line(values.Get("due/" + key)), Undated: values.Has("undated/" + key),
			Body: usertext.Line(values.Get("body/" + key)), Read: read,
		}
		answer.After, _ = strconv.ParseUint(values.Get("after/"+key), 10, 64) // 0 claims to have read no answer
		if answer.Choice != choiceSkip && answer.Choice+answer.Reason != "" {
			entries = append(entries, answer)
		}
		if values.Has("mistake/" + key) {
			entries = append(entries, &entry{Decision: id, Choice: choiceMistake, After: answer.After})
		}
	}

	return entries
}

// isOutdated reports whether the request was reworded while the page was open.
func (a entry) isOutdated(request *apiv1.ListedOutcome) bool {
	return a.Read != 0 && a.Read != request.Request.GetWordingSequence()
}

// lack returns the key of the text that says what is missing, or "".
func (a entry) lack(summary *feedv1.Summary) string {
	_, err := time.Parse(time.DateOnly, a.Due)
	isDaySettled := err == nil || a.Due == "" && (a.Undated || isLegalityCheck(summary))
	switch {
	case a.Choice == choiceMistake:
	case stepOfChoice[a.Choice] == 0:
		return "page/confirm-lacks-answer"
	case a.Reason == "" && (a.Choice == choiceInPart || a.Choice == choiceNo):
		return "page/confirm-lacks-reason"
	case a.Reason == "" && (a.Choice == choiceAnswered || a.Choice == choiceNotYet):
		return "page/confirm-lacks-words"
	case a.Choice == choicePassedOn && a.Body == "":
		return "page/confirm-lacks-body"
	case grants(a.Choice) && !isDaySettled:
		return "page/confirm-lacks-day"
	}
	return ""
}

// day ignores a day that was typed before the choice changed.
func (a entry) day() string {
	if grants(a.Choice) {
		return a.Due
	}
	return ""
}

func (a entry) command(workspace, link string) proto.Message {
	if a.Choice == choiceMistake {
		return &commandv1.TakeBackStep{Workspace: workspace, Decision: a.Decision, Sequence: a.After, Link: link}
	}

	command := &commandv1.AnswerConfirmation{
		Workspace: workspace, Decision: a.Decision, Link: link, Due: a.day(), AfterAnswer: a.After,
		Step: stepOfChoice[a.Choice], WordingSequence: a.Read, Reason: rpc.ClearText(a.Reason),
	}
	if a.Choice == choicePassedOn {
		command.OtherBody = rpc.ClearText(a.Body)
	}

	return command
}

// commandID is the same whenever a form sends the same entry, so the ledger records it once.
func (a entry) commandID(formID string) (id string, ok bool) {
	return forms.CommandID(formID, a.Decision, a.Choice+"\n"+a.day()+"\n"+a.Reason+a.Body)
}
