// Package gaptext has what readers outside a group get in place of a candidate's name, and of a text that waits for the
// close of its meeting (docs/rules/names.md). The API and the files for programs have one stable form of each, which
// pages, feeds and e-mail translate. The web client has a twin (src/gaps.ts).
package gaptext

import (
	"regexp"
	"slices"
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/catalogue"
)

// Waiting is the stable form of a text that stays in the group until its meeting has closed.
const Waiting = "[after the meeting]"

// Candidate returns the stable form of the name in an option of a vote. Positions count from 1.
func Candidate(position int) string { return "candidate " + strconv.Itoa(position) }

var candidate = regexp.MustCompile(`\bcandidate (\d\d?)\b`)

// HasCandidate reports whether a text has the stable form of a candidate.
func HasCandidate(text string) bool { return candidate.MatchString(text) }

// IsWaiting reports whether a text is Waiting, or one of its translations.
func IsWaiting(text string) bool {
	isTranslation := func(lang string) bool { return text == waiting(lang) }
	return text == Waiting || text != "" && text[0] == '[' && slices.ContainsFunc(catalogue.Languages(), isTranslation)
}

func waiting(lang string) string { return catalogue.Pages.Say(lang, "page/wording-waits") }

// Option translates the title of an option. No other text is searched for candidates, because "candidate" is also an
// Italian word.
func Option(lang, title string) string {
	if title == Waiting {
		return waiting(lang)
	}
	if match := candidate.FindStringSubmatchIndex(title); match != nil {
		position := title[match[2]:match[3]]
		return title[:match[0]] + catalogue.Pages.Say(lang, "page/candidate", "n", position) + title[match[1]:]
	}
	return title
}

// Translate translates the gaps in a response. It calls lang only if there is one.
func Translate(response protoreflect.Message, lang func() string) {
	response.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch kind := field.Kind(); {
		case field.IsMap() || kind != protoreflect.MessageKind && kind != protoreflect.StringKind:
		case field.IsList():
			for i, list := 0, value.List(); i < list.Len(); i++ {
				if translated, changed := translateValue(field, list.Get(i), lang); changed {
					list.Set(i, translated)
				}
			}
		default:
			if translated, changed := translateValue(field, value, lang); changed {
				response.Set(field, translated)
			}
		}
		return true
	})
}

func translateValue(
	field protoreflect.FieldDescriptor, value protoreflect.Value, lang func() string,
) (translated protoreflect.Value, changed bool) {
	if field.Kind() == protoreflect.MessageKind {
		Translate(value.Message(), lang)
	} else if text := value.String(); text == Waiting || holdsOptions(field) && HasCandidate(text) {
		return protoreflect.ValueOfString(Option(lang(), text)), true
	}
	return value, false
}

func holdsOptions(field protoreflect.FieldDescriptor) bool {
	return field.FullName() == "tavolo.api.v1.OptionView.title" ||
		field.Name() == "winner_titles" || field.Name() == "tied_titles"
}
