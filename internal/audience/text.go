package audience

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/internal/markedtext"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// candidatePrefix is the same in every language, because responses are shared between languages.
const candidatePrefix = "candidate "

// Source says where in a group's record a text stands.
type Source struct {
	Kind aggregate.Kind
	// Field is the name under which the text was sealed.
	Field string
	// Option is the position, from 1, of the option of a vote whose title the text is. It is 0 for other texts.
	Option int
	// Waits is true if the text belongs to a decision for which WordingWaits holds.
	Waits bool
}

// IsVerbatim reports whether the texts of a field are the same for every reader. They are the server's random secrets
// and codes, the signature with which a questionnaire goes to those whom it asks, and that of an evaluator's visit. Gaps
// in the latter would let an evaluator try out who is a member.
func IsVerbatim(field string) bool {
	return slices.Contains([]string{
		"link", "lot", "key", "answer", "sender", "reply_to", "evaluator", "organisation", "right_given_by",
	}, field)
}

// WordingWaits reports whether the texts of a decision stay in the group for now. Imported decisions do not wait,
// because their meeting is over even if the minutes state no end.
func WordingWaits(vote *decision.State, meeting *session.State) bool {
	isImported := (vote.OpenedSeq > 0 || vote.Phase == decision.Asked) && !vote.HeldLive()
	return meeting.Phase != session.Closed && !isImported
}

// Show returns what a reader outside a group gets of one of its texts. members are its present and former members.
func (a Audience) Show(text *peoplev1.OpenedWords, source Source, members *markedtext.Names) string {
	isPersonsName := source.Field == "name" && source.Kind != aggregate.Questionnaire // there it names an organisation
	switch {
	case text.Text == "" || isPersonsName:
		return ""
	case source.Waits && !a.IsAddressee():
		return markedtext.Ellipsis
	}

	// The marks know names that their owners no longer have. The search finds names that got no mark.
	parts := members.Mark(markedtext.FromOffsets(text)).Hide(func(markedtext.Run) bool { return true })
	first := slices.IndexFunc(parts, func(part markedtext.Part) bool { return part.Gap == markedtext.Anonymous })
	if source.Option > 0 && first >= 0 {
		parts[first] = markedtext.Part{Text: candidatePrefix + strconv.Itoa(source.Option)}
	}
	return parts.String()
}

// HasGap reports whether a name may have been taken out of a text.
func HasGap(shown string) bool {
	return strings.Contains(shown, markedtext.Ellipsis) || strings.Contains(shown, candidatePrefix)
}
