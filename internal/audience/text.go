package audience

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"tavolo/internal/notetext"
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
func (a Audience) Show(text *peoplev1.OpenedWords, source Source, members *notetext.Names) string {
	isPersonsName := source.Field == "name" && source.Kind != aggregate.Questionnaire // there it names an organisation
	switch {
	case text.Text == "" || isPersonsName:
		return ""
	case source.Waits && !a.IsAddressee():
		return notetext.Ellipsis
	}

	// The marks know names that their owners no longer have. The search finds names that got no mark.
	names := slices.Concat(text.Names, members.Find(text.Text, ""))
	slices.SortFunc(names, func(a, b *peoplev1.NameInText) int { return cmp.Compare(a.Start, b.Start) })

	var shown strings.Builder
	var copied uint32
	for i, name := range names {
		between := text.Text[copied:max(copied, name.Start)]
		switch {
		case i == 0 && source.Option > 0:
			shown.WriteString(between + candidatePrefix + strconv.Itoa(source.Option))
		case i == 0 || strings.Trim(between, " ") != "": // otherwise the previous name goes on
			shown.WriteString(between + notetext.Ellipsis)
		}
		copied = max(copied, name.End)
	}

	return shown.String() + text.Text[copied:]
}

// HasGap reports whether a name may have been taken out of a text.
func HasGap(shown string) bool {
	return strings.Contains(shown, notetext.Ellipsis) || strings.Contains(shown, candidatePrefix)
}
