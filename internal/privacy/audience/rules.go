package audience

import (
	"slices"

	"tavolo/internal/privacy/markedtext"
	"tavolo/pkg/domain/aggregate"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Rule says how the names in a field are read inside the group (docs/rules/notes.md).
type Rule int

const (
	// AsTyped is for the options of a vote, where names are candidates, and for what is no text of a group.
	AsTyped Rule = iota
	// AsNotes is for a paragraph of the notes, whose names Audience.Notes hides.
	AsNotes
	// AsPassage is AsProse for a passage of a joint document, which must keep its length.
	AsPassage
	// AsPlace is AsProse for the place of a meeting, but hides no name that is merely unanswered. Streets and halls are
	// named after people, and an invitation must lead there.
	AsPlace
	// AsProse is for every other text. The minutes read it like a title, and the room loses only erased names. A
	// MinutesFile has it as typed.
	AsProse
	// AsTitle is for titles, wording and tasks, where the consents apply in every place.
	AsTitle
)

var titleFields = map[aggregate.Kind][]string{
	aggregate.Initiative: {"text"},
	aggregate.Session:    {"title"},
	aggregate.Item:       {"title"},
	aggregate.Decision:   {"question", "text", "ratifier", "reason"},
}

// RuleOf returns the rule for the texts that an aggregate has sealed under the name of a field. A new field is AsProse.
func RuleOf(kind aggregate.Kind, field string) Rule {
	isOption := kind == aggregate.Decision && field == "title"
	switch {
	case slices.Contains(titleFields[kind], field):
		return AsTitle
	case isOption, kind == aggregate.Workspace, field == "ref", IsVerbatim(field), IsPersonsName(kind, field):
		return AsTyped
	case kind == aggregate.Session && field == "text":
		return AsNotes
	case kind == aggregate.Session && field == "place":
		return AsPlace
	case kind == aggregate.JointDocument && field == "text":
		return AsPassage
	}
	return AsProse
}

// HidesNames reports whether a text of this rule loses names as it is decrypted for a reader inside the group.
func (r Rule) HidesNames() bool { return r != AsTyped && r != AsNotes }

// SealsNamesApart reports whether a text can have an Ellipsis for an erased name as soon as it is decrypted. The reason
// for a request can, although it is AsProse.
func (r Rule) SealsNamesApart(field string) bool {
	return r == AsTitle || r == AsProse && field == "reason"
}

// WithPositions returns a sealed text of a group with those marks at its positions that count for the reader. It calls
// members only if it needs their present names.
func (a Audience) WithPositions(
	group Group, rule Rule, sealed markedtext.Text, positions []*peoplev1.NamePosition,
	members func() (*markedtext.Names, error),
) (markedtext.Text, error) {
	// An import compares a file with the record, and outsiders get no name whoever owns it.
	keepsWords := a.place == MinutesFile || a.place == Program || !a.IsInside(group)
	switch {
	case rule == AsTitle && keepsWords:
		return sealed.WithPositions(positions), nil
	case rule == AsTitle:
		return sealed.WithOwners(positions, ""), nil
	case keepsWords || !rule.HidesNames():
		return sealed.WithPositions(withoutOwners(positions)), nil
	}

	names, err := members()
	if err != nil {
		return nil, err
	}

	fill := ""
	if rule == AsPassage {
		fill = mask
	}
	text := names.WithoutFormerNames(sealed.WithOwners(positions, fill), fill).WithoutErasedTitles()
	if a.place != Minutes {
		text = text.Unmark(func(name markedtext.Run) bool { return len(name.People) > 0 })
	}
	return text, nil
}

func withoutOwners(positions []*peoplev1.NamePosition) (bare []*peoplev1.NamePosition) {
	for _, position := range positions {
		bare = append(bare, &peoplev1.NamePosition{Word: position.Word, Words: position.Words})
	}
	return bare
}
