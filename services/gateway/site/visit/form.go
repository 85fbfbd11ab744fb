package visit

import (
	"net/url"
	"strconv"
	"strings"
	"time"

	"tavolo/internal/italy"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/typed"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The answers to a question, as the form sends them.
const yes, no, notAsked = "yes", "no", "not-asked"

var answerTexts = map[string]string{yes: "page/visit-yes", no: "page/visit-no", notAsked: "page/visit-not-asked"}

type form struct {
	Command, Day, Asked, Organisation string
	Today, Signed                     string
	MinAsked, MaxAsked                int
	Questions                         []question
}

type question struct {
	Name, Text string
	Choices    []forms.Option
}

func fieldOf(matter eventv1.Matter) string {
	return strings.ToLower(strings.TrimPrefix(matter.String(), "MATTER_"))
}

func matterName(loc doc.Locale, matter eventv1.Matter) string {
	return loc.Say("page/matter-" + fieldOf(matter))
}

func fieldNames() []string {
	names := []string{"day", "asked", "without", "organisation", "withdraw"}
	for _, matter := range decision.Matters() {
		names = append(names, fieldOf(matter))
	}
	return names
}

func newForm(loc doc.Locale, values url.Values, evaluator string, today time.Time) *form {
	f := &form{
		Command: values.Get("command"), Day: values.Get("day"), Asked: values.Get("asked"),
		Organisation: values.Get("organisation"), Today: italy.Day(today),
		Signed:   loc.Say("page/visit-signed", "name", typed.Isolate(evaluator)),
		MinAsked: initiative.MinAsked, MaxAsked: initiative.MaxAsked,
	}

	ask := func(name, text string, answers ...string) {
		q := question{Name: name, Text: text}
		for _, answer := range answers {
			q.Choices = append(q.Choices,
				forms.Option{Value: answer, Text: loc.Say(answerTexts[answer]), Chosen: values.Get(name) == answer})
		}
		f.Questions = append(f.Questions, q)
	}
	for _, matter := range decision.Matters() {
		ask(fieldOf(matter), matterName(loc, matter)+". "+loc.Say("page/visit-was-so"), yes, no, notAsked)
	}
	ask("without", loc.Say("page/visit-without"), yes, no)

	return f
}

// readForm reports whether every question has an answer. The ledger checks the other fields.
func readForm(values url.Values) (visit *commandv1.RecordVisit, isComplete bool) {
	asked, _ := strconv.ParseUint(typed.Line(values.Get("asked")), 10, 32)
	without := values.Get("without")
	visit = &commandv1.RecordVisit{
		Day: typed.Line(values.Get("day")), Asked: uint32(asked), DecidedWithoutThem: new(without == yes),
		Organisation: rpc.ClearText(values.Get("organisation")),
	}

	isComplete = without == yes || without == no
	for _, matter := range decision.Matters() {
		switch values.Get(fieldOf(matter)) {
		case yes:
			visit.Confirmed = append(visit.Confirmed, matter)
		case no:
			visit.Denied = append(visit.Denied, matter)
		case notAsked:
		default:
			isComplete = false
		}
	}

	return visit, isComplete
}

// answersKey is the same for a form that is sent again, and differs once an answer has changed.
func answersKey(values url.Values) string {
	answers := url.Values{}
	for _, name := range fieldNames() {
		answers.Set(name, values.Get(name))
	}
	return answers.Encode()
}

// retryPage sends the same answers again. It needs no other service, because one has just failed.
func retryPage(loc doc.Locale, values url.Values) forms.Page {
	retry := forms.Form{Command: values.Get("command"), Button: loc.Say("page/send-again")}
	for _, name := range fieldNames() {
		if values.Has(name) {
			field := forms.Field{Value: values.Get(name)}
			retry.Details = append(retry.Details, forms.ExtraField{Name: name, Type: "hidden", Field: field})
		}
	}

	return forms.Page{
		Kind: "Tavolo", Title: loc.Say("page/unsent"), Problem: loc.Say("page/unsent-what"), Forms: []forms.Form{retry},
	}
}
