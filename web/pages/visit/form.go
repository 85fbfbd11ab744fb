package visit

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

// The answers to a question, as the form sends them.
const yes, no, notAsked = "yes", "no", "not-asked"

// nothing is the answer that the list lacks no decision. The other answers to that question are matters.
const nothing = "nothing"

var answerTexts = map[string]string{yes: "page/visit-yes", no: "page/visit-no", notAsked: "page/visit-not-asked"}

type form struct {
	Command, Day, Asked, Organisation string
	Today, Signed, Sheet              string
	MinAsked, MaxAsked                int
	Questions                         []question
	// Unasked has the fields of the matters without decisions.
	Unasked []string
	Missing []forms.Option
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
	names := []string{"day", "sheet", "asked", "missing", "organisation", "withdraw"}
	for _, matter := range decision.Matters() {
		names = append(names, fieldOf(matter))
	}
	return names
}

func newForm(loc doc.Locale, values url.Values, evaluator string, today time.Time, matters []matterList) *form {
	f := &form{
		Command: values.Get("command"), Day: values.Get("day"), Asked: values.Get("asked"),
		Organisation: values.Get("organisation"), Today: italy.Day(today), Sheet: values.Get("sheet"),
		Signed:   loc.Say("page/visit-signed", "name", usertext.Isolate(evaluator)),
		MinAsked: initiative.MinAsked, MaxAsked: initiative.MaxAsked,
	}

	option := func(name, value, text string) forms.Option {
		return forms.Option{Value: value, Text: text, Chosen: slices.Contains(values[name], value)}
	}
	f.Missing = []forms.Option{option("missing", nothing, loc.Say("page/visit-missing-nothing"))}
	for _, matter := range matters {
		f.Missing = append(f.Missing, option("missing", matter.field, matter.Name))
		if len(matter.Decisions) == 0 {
			f.Unasked = append(f.Unasked, matter.field)
			continue
		}

		q := question{Name: matter.field, Text: matter.Name + ". " + loc.Say("page/visit-was-so")}
		for _, answer := range []string{yes, no, notAsked} {
			q.Choices = append(q.Choices, option(q.Name, answer, loc.Say(answerTexts[answer])))
		}
		f.Questions = append(f.Questions, q)
	}

	return f
}

// readForm returns the key of a text if a question lacks its answer. The ledger checks the other fields.
func readForm(values url.Values) (visit *commandv1.RecordVisit, problemKey string) {
	asked, _ := strconv.ParseUint(usertext.Line(values.Get("asked")), 10, 32)
	visit = &commandv1.RecordVisit{
		Day: usertext.Line(values.Get("day")), Asked: uint32(asked), Missing: &eventv1.MissingDecisions{},
		Organisation: rpc.ClearText(values.Get("organisation")),
	}

	madeAt, isMoment := forms.Submission{Time: usertext.Line(values.Get("sheet"))}.Instant()
	if visit.SheetMadeAt = madeAt; !isMoment {
		return visit, "visit/sheet"
	}

	for _, matter := range decision.Matters() {
		switch values.Get(fieldOf(matter)) {
		case yes:
			visit.Confirmed = append(visit.Confirmed, matter)
		case no:
			visit.Denied = append(visit.Denied, matter)
		case notAsked:
		default:
			return visit, "visit/answers"
		}
		if slices.Contains(values["missing"], fieldOf(matter)) {
			visit.Missing.Matters = append(visit.Missing.Matters, matter)
		}
	}

	if slices.Contains(values["missing"], nothing) == (len(visit.Missing.Matters) > 0) {
		return visit, "page/visit-missing-wrong"
	}
	return visit, ""
}

// answersKey is the same for a form that is sent again, and differs once an answer has changed.
func answersKey(values url.Values) string {
	answers := url.Values{}
	for _, name := range fieldNames() {
		answers[name] = values[name]
	}
	return answers.Encode()
}

// retryPage sends the same answers again. It needs no other service, because one has just failed.
func retryPage(loc doc.Locale, values url.Values) forms.Page {
	retry := forms.Form{Command: values.Get("command"), Button: loc.Say("page/send-again")}
	for _, name := range fieldNames() {
		for _, value := range values[name] {
			field := forms.Field{Value: value}
			retry.Details = append(retry.Details, forms.ExtraField{Name: name, Type: "hidden", Field: field})
		}
	}

	return forms.Page{
		Kind: "Tavolo", Title: loc.Say("page/unsent"), Problem: loc.Say("page/unsent-what"), Forms: []forms.Form{retry},
	}
}
