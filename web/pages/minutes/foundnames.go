package minutes

import (
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file lets the writer of a form say which recognised words are no names. The field "found" has those words, one on
// each line, and "dismissed" the ones that she ticked.

func recognisedNames(group *apiv1.InitiativeView) *markedtext.Names {
	var people []markedtext.Person
	for _, person := range slices.Concat(group.Participants, group.Guests) {
		if person.Name != "" {
			people = append(people, markedtext.Person{ID: person.Participant, Name: person.Name})
		}
	}
	return markedtext.NewNames(people)
}

func normalizedText(text string) string {
	return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))
}

func namesQuestion(r *site.Request, values url.Values) []forms.ExtraField {
	found := values.Get("found")
	if found == "" {
		return nil
	}

	question := forms.ExtraField{
		Name: "dismissed", Type: "checkbox",
		Label: r.Say("page/letterhead-names"), Hint: r.Say("page/letterhead-names-hint"),
	}
	for name := range strings.SplitSeq(normalizedText(found), "\n") {
		question.Options = append(question.Options,
			forms.Option{Value: name, Text: name, Chosen: slices.Contains(values["dismissed"], name)})
	}
	return []forms.ExtraField{question, {Name: "found", Type: "hidden", Value: found}}
}

// dismissNames takes the mark off the runs that the writer ticked. It returns found with each further name once.
func dismissNames(runs []*commandv1.TextRun, values url.Values, found []string) []string {
	for _, run := range runs {
		name := usertext.Line(run.Text)
		if run.Name != nil && !slices.Contains(found, name) {
			found = append(found, name)
		}
		if run.Name != nil && slices.Contains(values["dismissed"], name) {
			run.Name, run.NotAName = nil, true
		}
	}
	return found
}

// askAboutNames puts the names into values, and reports whether the writer has yet to see one of them.
func askAboutNames(values url.Values, found []string) bool {
	asked := strings.Split(normalizedText(values.Get("found")), "\n")
	values.Set("found", strings.Join(found, "\n"))
	return slices.ContainsFunc(found, func(name string) bool { return !slices.Contains(asked, name) })
}
