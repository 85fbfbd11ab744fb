package decisions

import (
	"cmp"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

// This file builds the form "What happened?", and reads it. The ledger's fold says which steps make sense.

// stepCard is one choice of the form. Its texts are keys, and a field without a label is not asked.
type stepCard struct {
	name, title, hint string
	step              followup.Step
	// variant is a related step, which a tick with the text variantTitle chooses instead.
	variant          followup.Step
	variantTitle     string
	who, reason, due string
	needsReason      bool
}

// The names of the cards that their step does not tell apart. The card of the answer has its steps as a further choice.
const cardAnswer, cardNews, cardReopen = "answer", "news", "reopen"

var requestCards = []stepCard{
	{name: "sent", title: "page/happened-sent", step: followup.StepSent},
	{name: cardAnswer, step: followup.StepYes, reason: "page/happened-words", due: "page/happened-due-if"},
	{name: cardAnswer, step: followup.StepAnswered, reason: "page/happened-words"},
	{
		name: "passed_on", title: "page/happened-passed-on", hint: "page/happened-passed-on-hint", step: followup.StepPassedOn,
		who: "page/happened-to-whom", reason: "page/happened-words",
	},
	{name: cardNews, title: "page/happened-news", step: followup.StepNotYet, reason: "page/happened-which-news", needsReason: true},
	{name: "stopped_waiting", title: "follow_up_step/stopped_waiting", step: followup.StepStoppedWaiting},
}

var progressCards = []stepCard{
	{name: "done", title: "page/happened-done", step: followup.StepDone, reason: "page/happened-more"},
	{name: cardReopen, title: "page/happened-reopen", step: followup.StepNotYet, reason: "page/happened-missing"},
	{name: "begun", title: "page/happened-begun", step: followup.StepBegun, reason: "page/happened-more"},
	{name: "delayed", title: "page/happened-delayed", step: followup.StepDelayed, reason: "page/happened-why", needsReason: true},
	{name: "promised", title: "page/happened-promised", step: followup.StepPromised, due: "page/confirm-day"},
	{name: "followed", title: "page/happened-followed", step: followup.StepFollowed},
	{
		name: "called_off", title: "page/happened-called-off", step: followup.StepCalledOff,
		variant: followup.StepReplaced, variantTitle: "page/happened-replaced", reason: "page/happened-why", needsReason: true,
	},
	{
		name: "blocked", title: "page/happened-blocked", step: followup.StepBlocked, who: "page/happened-who",
		variant: followup.StepReversed, variantTitle: "page/happened-reversed", reason: "page/happened-why", needsReason: true,
	},
}

var answerChoices = []struct {
	value string
	step  followup.Step
}{{"yes", followup.StepYes}, {"in_part", followup.StepInPart}, {"no", followup.StepNo}}

// stepsFor returns the steps that a reader can write down. The member who carries a decision out can say that it is done
// or late.
func stepsFor(view *apiv1.DecisionView, me string, facilitates bool) []followup.Step {
	if facilitates {
		return view.NextSteps
	}
	return slices.DeleteFunc(slices.Clone(view.NextSteps), func(step followup.Step) bool {
		return me == "" || implementer(view) != me || !requeststage.Of(view.Summary).IsToBeDone() ||
			step != followup.StepDone && step != followup.StepDelayed
	})
}

// happenedForm is the form for one reader and outcome, with what she has sent so far.
type happenedForm struct {
	Builder
	viewer forms.Viewer
	group  *apiv1.InitiativeView
	today  string
	sent   url.Values
}

func (f happenedForm) cards() (cards []stepCard) {
	steps, stage := stepsFor(f.Decision, f.viewer.Me, f.viewer.Facilitates), requeststage.Of(f.Decision.Summary)
	all := slices.Concat(progressCards, requestCards)
	if stage.LacksAnswer() {
		all = slices.Concat(requestCards, progressCards)
	}

	for _, card := range all {
		if !slices.Contains(steps, card.step) {
			card.step, card.title, card.variant = card.variant, card.variantTitle, 0
		}
		if !slices.Contains(steps, card.variant) {
			card.variantTitle = ""
		}

		isMisplaced := card.name == cardNews && stage == followup.Done || card.name == cardReopen && stage != followup.Done
		if slices.Contains(steps, card.step) && !isMisplaced {
			cards = append(cards, card)
		}
	}
	return cards
}

func (f happenedForm) value(field string, card stepCard) string {
	return strings.TrimSpace(strings.ReplaceAll(f.sent.Get(field+"/"+card.name), "\r\n", "\n"))
}

// command returns the key of a text if the form is incomplete.
func (f happenedForm) command() (_ proto.Message, lack string) {
	// A form that is sent twice finds its card gone, and the ledger recognizes its command.
	cards := slices.Concat(f.cards(), progressCards, requestCards)
	i := slices.IndexFunc(cards, func(card stepCard) bool { return card.name == f.sent.Get("step") })
	if i < 0 {
		return nil, "page/happened-lacks-step"
	}

	card := cards[i]
	command := &commandv1.RecordFollowUp{
		Workspace: f.viewer.Workspace, Decision: f.Decision.Id, Step: f.chosenStep(card), Day: f.value("day", card),
	}
	command.AfterAnswer, _ = strconv.ParseUint(f.sent.Get("after"), 10, 64) // 0 claims to have read no answer
	if followup.Grants(command.Step) || command.Step == followup.StepPromised {
		command.Due = f.value("due", card)
	}
	if reason := f.value("reason", card); reason != "" {
		command.Reason = rpc.ClearText(reason)
	}

	who := usertext.Line(f.value("who", card))
	if command.Step != followup.StepPassedOn {
		command.By = f.memberNamed(who)
	}
	if who != "" && command.By == "" {
		command.OtherBody = rpc.ClearText(who)
	}

	switch {
	case command.Step == 0:
		return nil, "page/confirm-lacks-answer"
	case card.needsReason && command.Reason == nil:
		return nil, "page/confirm-lacks-words"
	case f.viewer.Facilitates:
		return command, ""
	}

	// RecordFollowUp needs a facilitator's right.
	act := followup.Event(command.Step)
	act.By = f.viewer.Me
	return &commandv1.RecordAct{
		Workspace: command.Workspace, Decision: command.Decision, Act: act, Reason: command.Reason, Day: command.Day,
	}, ""
}

func (f happenedForm) chosenStep(card stepCard) followup.Step {
	if card.variantTitle != "" && f.value("variant", card) != "" {
		return card.variant
	}
	if card.step != followup.StepYes {
		return card.step
	}

	for _, choice := range answerChoices {
		if choice.value == f.sent.Get("answer") {
			return choice.step
		}
	}
	return 0
}

// memberNamed finds the member who stopped an outcome, because her own act does not overrule her.
func (f happenedForm) memberNamed(name string) string {
	for _, member := range doc.Members(f.group.GetParticipants()) {
		if name != "" && strings.EqualFold(name, usertext.Line(f.Name(member.Participant))) {
			return member.Participant
		}
	}
	return ""
}

type happenedPage struct {
	Title, Wording, Problem, Command string
	// Answer is the one that stands. A later one counts only if its writer has read it, which AnswerSequence shows.
	Answer          string
	AnswerSequence  uint64
	FirstDay, Today string
	Cards           []cardFields
	// Names suggests who may have stopped it.
	Names   []string
	Readers *doc.Readers
}

type cardFields struct {
	Name, Title, Hint              string
	Chosen                         bool
	Answers                        []forms.Option
	Who, Variant, Reason, Due, Day labelledValue
}

type labelledValue struct{ Label, Value string }

var happenedTemplate = doc.NewTemplate(templates, "happened.html")

// Render writes the page.
func (p happenedPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, happenedTemplate, doc.Head{Title: p.Title}, p)
}

func (f happenedForm) page(formID, problem string) happenedPage {
	view := f.Decision
	page := happenedPage{
		Title: f.Say("page/happened"), Wording: f.title(), Problem: problem, Command: formID,
		AnswerSequence: view.Request.GetAnswerSequence(),
		FirstDay:       italy.Day(view.ClosedAt.AsTime()), Today: f.today, Names: []string{f.Say("page/step-management")},
		Readers: doc.Named(f.viewer.Readership.Line(f.Locale, "page/who-reads-named")),
	}
	if f.viewer.Facilitates {
		page.Readers = doc.Named(f.viewer.Readership.Line(f.Locale, "page/who-reads-leaving"))
	}
	if words := f.Words(); page.AnswerSequence != 0 {
		words.Whose = outcometext.Answer(string(f.Locale), view.Summary.Request.GetAnswer())
		page.Answer = words.SentencesIn(string(f.Locale))
	}

	for _, member := range doc.Members(f.group.GetParticipants()) {
		if member.MembershipEnd == nil && f.viewer.Facilitates {
			page.Names = append(page.Names, usertext.Line(f.Name(member.Participant)))
		}
	}
	for _, card := range f.cards() {
		page.Cards = append(page.Cards, f.fields(card))
	}
	return page
}

func (f happenedForm) fields(card stepCard) cardFields {
	say := func(key string) string {
		if key == "" {
			return ""
		}
		return f.Say(key)
	}
	field := func(name, key string) labelledValue { return labelledValue{say(key), f.value(name, card)} }

	fields := cardFields{
		Name: card.name, Title: say(card.title), Hint: say(card.hint), Chosen: f.sent.Get("step") == card.name,
		Who: field("who", card.who), Variant: field("variant", card.variantTitle), Reason: field("reason", card.reason),
		Due: field("due", card.due), Day: labelledValue{f.Say("page/happened-when"), cmp.Or(f.value("day", card), f.today)},
	}
	isOpen := func(task *apiv1.TaskView) bool { return followup.IsOpenTask(task.End) }
	if card.step == followup.StepCalledOff && slices.ContainsFunc(f.Decision.Tasks, isOpen) {
		fields.Hint = f.Say("page/happened-drops-tasks")
	}
	if card.name != cardAnswer {
		return fields
	}

	request, titleKey := f.Decision.Summary.GetRequest(), "page/happened-answered"
	if request.GetAnswer() != "" {
		titleKey = "page/happened-answered-again"
	}
	fields.Title = f.Say(titleKey, "who", f.speaker(request.GetToOtherBody() || request.GetPassedOnAt() != nil, request.GetBody()))
	fields.Day.Label = f.Say("page/happened-when-answered")

	for _, choice := range answerChoices {
		if slices.Contains(f.Decision.NextSteps, choice.step) {
			fields.Answers = append(fields.Answers, forms.Option{
				Value: choice.value, Text: f.Label(choice.step), Chosen: f.sent.Get("answer") == choice.value,
			})
		}
	}
	return fields
}
