// Package placeholder has what readers get in place of a candidate's name, of a meeting's missing title, and of a text that
// waits for the close of its meeting, was withdrawn, erased or lost (docs/rules/names.md). The API and the files for
// programs have one stable form of each, which pages, feeds and e-mail translate. The web client has a twin
// (src/notetexts.ts).
package placeholder

import (
	"regexp"
	"slices"
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/text/catalogue"
)

// The stable forms of the notes that replace a whole text.
const (
	// Waiting replaces a text that stays in the group until its meeting has closed.
	Waiting = "[after the meeting]"
	// Withdrawn replaces, outside the group, a text that no longer stands.
	Withdrawn = "[withdrawn]"
	// Erased replaces, for every reader, a text whose key was destroyed.
	Erased = "[erased]"
	// Lost replaces a text that no person erased, but whose key is missing or damaged.
	Lost = "[text lost]"
)

var catalogueKeys = map[string]string{
	Waiting: "page/wording-waits", Withdrawn: "page/wording-withdrawn", Erased: "page/wording-erased",
	Lost: "page/wording-lost",
}

// IsNote reports whether a text is the stable form of a note that replaces a whole text.
func IsNote(text string) bool { return catalogueKeys[text] != "" }

// Wording translates a note, and returns any other text as it is.
func Wording(lang, text string) string {
	if IsNote(text) {
		return catalogue.Pages.Say(lang, catalogueKeys[text])
	}
	return text
}

// Candidate returns the stable form of the name in an option of a vote. Positions count from 1.
func Candidate(position int) string { return "candidate " + strconv.Itoa(position) }

var candidate = regexp.MustCompile(`\bcandidate (\d\d?)\b`)

// HasCandidate reports whether a text has the stable form of a candidate.
func HasCandidate(text string) bool { return candidate.MatchString(text) }

// IsWaiting reports whether a text is Waiting, or one of its translations.
func IsWaiting(text string) bool { return isInAnyLanguage(text, Waiting) }

// IsErased reports whether a text is Erased, or one of its translations, which a form may have sent back.
func IsErased(text string) bool { return isInAnyLanguage(text, Erased) }

// IsLost reports whether a text is Lost, or one of its translations.
func IsLost(text string) bool { return isInAnyLanguage(text, Lost) }

// IsGone reports whether a text is erased or lost.
func IsGone(text string) bool { return IsErased(text) || IsLost(text) }

func isInAnyLanguage(text, note string) bool {
	isTranslation := func(lang string) bool { return text == Wording(lang, note) }
	return text == note || text != "" && text[0] == '[' && slices.ContainsFunc(catalogue.Languages(), isTranslation)
}

// Option translates the title of an option. No other text is searched for candidates, because "candidate" is also an
// Italian word.
func Option(lang, title string) string {
	if match := candidate.FindStringSubmatchIndex(title); match != nil {
		position := title[match[2]:match[3]]
		return title[:match[0]] + catalogue.Pages.Say(lang, "page/candidate", "n", position) + title[match[1]:]
	}
	return Wording(lang, title)
}

// Translate translates the gaps in a response. It calls lang only if there is one.
func Translate(response protoreflect.Message, lang func() string) {
	response.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch kind := field.Kind(); {
		case kind != protoreflect.MessageKind && kind != protoreflect.StringKind:
		case field.IsMap():
			value.Map().Range(func(key protoreflect.MapKey, entry protoreflect.Value) bool {
				if translated, changed := translateValue(field.MapValue(), entry, lang); changed {
					value.Map().Set(key, translated)
				}
				return true
			})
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
	} else if text := value.String(); IsNote(text) || holdsOptions(field) && HasCandidate(text) {
		return protoreflect.ValueOfString(Option(lang(), text)), true
	} else if start, isMeeting := parseMeeting(field, text); isMeeting {
		return protoreflect.ValueOfString(meetingInLanguage(lang(), start)), true
	}
	return value, false
}

func holdsOptions(field protoreflect.FieldDescriptor) bool {
	return field.FullName() == "tavolo.api.v1.OptionView.title" ||
		field.Name() == "winner_titles" || field.Name() == "tied_titles"
}
