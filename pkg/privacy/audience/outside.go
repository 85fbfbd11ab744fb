package audience

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
)

// mask fills the bytes of a name in a passage. It occurs in no text, because it is not valid in UTF-8.
const mask = "\xff"

// Source says where in a group's record a text stands.
type Source struct {
	Kind aggregate.Kind
	// Field is the name under which the text was sealed.
	Field string
	// Option is the position, from 1, of the option of a vote whose title the text is. It is 0 for other texts.
	Option int
	// Waits is true if the text belongs to a decision for which Aggregate.WordingWaits holds.
	Waits bool
}

// IsSecret reports whether a field holds a random secret or code of the server.
func IsSecret(field string) bool {
	return slices.Contains([]string{"link", "lot", "key", "answer"}, field)
}

// IsVerbatim reports whether the texts of a field are the same for every reader. They are secrets, the signature with
// which a questionnaire goes to those whom it asks, and that of an evaluator's visit. Gaps for present members in the
// latter would let an evaluator try out who is one.
func IsVerbatim(field string) bool {
	return IsSecret(field) ||
		slices.Contains([]string{"sender", "reply_to", "evaluator", "organisation", "right_given_by"}, field)
}

// ConcernsAllGroups reports whether a text belongs to no group, but can name the members of any: the department's answer
// to a caution.
func ConcernsAllGroups(kind aggregate.Kind, field string) bool {
	return kind == aggregate.Workspace && field == "text"
}

// IsPersonsName reports whether a field holds nothing but a person's name. In a questionnaire, it is an organisation's.
func IsPersonsName(kind aggregate.Kind, field string) bool {
	return field == "name" && kind != aggregate.Questionnaire
}

// ShowOutside returns what a reader outside a group gets of one of its texts. members are its present and former members.
func (a Audience) ShowOutside(text markedtext.Text, source Source, members *markedtext.Names) string {
	switch {
	case len(text) == 0 || IsPersonsName(source.Kind, source.Field):
		return ""
	case RuleOf(source.Kind, source.Field) == AsPlace && givesAccess(text.Typed()):
		return "" // any word beside the address of a call can be its passcode
	case source.Waits && !a.IsAddressee():
		return placeholder.Waiting
	}

	// The marks know names that their owners no longer have. The search finds names that got no mark.
	marked := members.Mark(members.KeepFullNames(text))
	everyName := func(markedtext.Run) bool { return true }
	if RuleOf(source.Kind, source.Field) == AsPassage {
		return maskNames(marked, everyName)
	}

	parts := marked.Hide(everyName)
	first := slices.IndexFunc(parts, func(part markedtext.Part) bool { return part.Gap == markedtext.Anonymous })
	if source.Option > 0 && first >= 0 {
		parts[first] = markedtext.Part{Text: placeholder.Candidate(source.Option)}
	}
	return parts.String()
}

// InPlaceOfWithdrawn returns what a reader outside a group gets of a text that no longer stands and has no successor.
// Only a wording or a title needs a note, because pages leave out an empty reason, addressee or place.
func InPlaceOfWithdrawn(field string) string {
	if field == "question" || field == "text" || field == "title" {
		return placeholder.Withdrawn
	}
	return ""
}

// maskNames keeps the length of each name, because later revisions of a passage refer to its words by their offsets.
func maskNames(text markedtext.Text, isHidden func(name markedtext.Run) bool) string {
	var masked strings.Builder
	for _, run := range text {
		if run.IsName && isHidden(run) {
			masked.WriteString(strings.Repeat(mask, len(run.String())))
		} else {
			masked.WriteString(run.Typed)
		}
	}
	return masked.String()
}

// FinishPassage returns a passage that was put together from masked texts, with a gap for each hidden name.
func FinishPassage(text string) string {
	return markedtext.Plain(strings.ToValidUTF8(text, mask)).WithoutTitlesAt(mask).Typed()
}

// HasGap reports whether a name may have been taken out of a text.
func HasGap(shown string) bool {
	return strings.Contains(shown, markedtext.Ellipsis) || placeholder.HasCandidate(shown)
}
