package minutes

import (
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/locale"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// Question asks a member, beneath the minutes, whether the agreements were as written (docs/rules/agreements.md).
type Question struct {
	questionStep
	Action   string
	Outcomes []forms.Option
	// Answer is empty until she has answered about every agreement.
	Answer      string
	Consequence string
	Readers     *doc.Readers
}

// questionStep says how far a member has come with the Question.
type questionStep struct {
	AsksWhich bool
	Problem   string
	denied    []string
}

type ownAgreements struct {
	list []*apiv1.OwnAgreement
	// isShared hides the answers from the next person at the device.
	isShared bool
}

// formValue has the version, so that no answer counts for a wording that the member has not read.
func formValue(agreement *apiv1.OwnAgreement) string {
	return agreement.Decision + " " + doc.Itoa(agreement.Version)
}

func isDenied(agreement *apiv1.OwnAgreement) bool {
	return agreement.Confirmed != nil && !*agreement.Confirmed
}

func newQuestion(loc doc.Locale, input Input, own ownAgreements, step questionStep) *Question {
	if len(own.list) == 0 && step.Problem == "" {
		return nil
	}

	secrecy := loc.Say("page/was-so-secret")
	if slices.ContainsFunc(own.list, (*apiv1.OwnAgreement).GetFewCanAnswer) {
		secrecy = joinSentences(loc.Say("page/few-may-guess"), loc.Say("page/was-so-no-shows"))
	}
	question := &Question{
		questionStep: step, Action: sessionPath(input.Workspace, input.Session.Session) + "/minutes#answer",
		Consequence: consequence(loc, input.Session, own.list), Readers: doc.Private(secrecy),
	}

	var denied []string
	for _, agreement := range own.list {
		value, wording := formValue(agreement), fillGaps(loc, agreement.Wording)
		if isDenied(agreement) {
			denied = append(denied, loc.Quoted(wording))
		}
		question.Outcomes = append(question.Outcomes, forms.Option{
			Value: value, Text: wording, Hint: kindAndMatter(loc, agreement),
			Chosen: slices.Contains(step.denied, value) || step.Problem == "" && isDenied(agreement) && !own.isShared,
		})
	}

	isOpen := slices.ContainsFunc(own.list, func(agreement *apiv1.OwnAgreement) bool { return agreement.Confirmed == nil })
	switch {
	case isOpen, step.AsksWhich, step.Problem != "":
	case own.isShared:
		question.Answer = loc.Say("page/was-so-answered")
	case denied == nil:
		question.Answer = loc.Say("page/was-so-said-yes")
	default:
		question.Answer = joinSentences(loc.Say("page/was-so-said-no"), loc.List(denied), question.Consequence)
	}
	return question
}

func kindAndMatter(loc doc.Locale, agreement *apiv1.OwnAgreement) string {
	kind := loc.Say("page/was-so-decision")
	if request := agreement.Summary.GetRequest(); request.GetToOtherBody() {
		kind = fillGaps(loc, loc.OutcomeWords(agreement.Summary, outcometext.Names{}).Whose)
	} else if request != nil {
		kind = loc.Say("page/was-so-request")
	}

	matter := outcometext.About(string(loc), agreement.Summary.GetMatter(), eventv1.Matter_MATTER_UNSPECIFIED)
	return joinSentences(kind, matter)
}

func consequence(loc doc.Locale, view *apiv1.SessionView, agreements []*apiv1.OwnAgreement) string {
	for _, agreement := range agreements {
		if agreement.AnswersUntil != nil {
			return loc.Say("page/was-so-until", "day", loc.Date(agreement.AnswersUntil))
		}
	}
	if next := view.GetMinutesFrame().GetNext().GetStartsAt(); next != nil {
		return loc.Say("page/was-so-again-on", "day", locale.DayAndMonth(string(loc), next.AsTime()))
	}
	return loc.Say("page/was-so-again")
}
