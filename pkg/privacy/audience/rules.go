package audience

import (
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/text/markedtext"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Rule says how the names in a field are read inside the group (docs/rules/notes.md).
type Rule int

const (
	// AsTyped is for what is no text of a group.
	AsTyped Rule = iota
	// AsSignature is for the words with which someone signs. Every reader gets them whole, but for erased names.
	AsSignature
	// AsAddress is AsSignature for an e-mail address, which is of no use with a gap and so goes whole.
	AsAddress
	// AsOption is for the options of a vote, where names are candidates. They lose only erased names.
	AsOption
	// AsDepartments is AsOption for a text that can name the members of any group (ConcernsAllGroups).
	AsDepartments
	// AsNotes is for a paragraph of the notes, whose names Audience.Notes hides.
	AsNotes
	// AsPassage is AsProse for a passage of a joint document, which must keep its length.
	AsPassage
	// AsPlace is AsProse for the place of a meeting, but hides no name that is merely unanswered. Streets and halls are
	// named after people, and an invitation must lead there.
	AsPlace
	// AsProse is for every other text. The minutes read it like a title, and all other places lose only erased names.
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
	switch {
	case slices.Contains(titleFields[kind], field):
		return AsTitle
	case kind == aggregate.Decision && field == "title":
		return AsOption
	case ConcernsAllGroups(kind, field):
		return AsDepartments
	case kind == aggregate.Workspace, field == "ref", IsSecret(field), IsPersonsName(kind, field):
		return AsTyped
	case field == "reply_to":
		return AsAddress
	case IsVerbatim(field):
		return AsSignature
	case kind == aggregate.Session && field == "text":
		return AsNotes
	case kind == aggregate.Session && field == "place":
		return AsPlace
	case kind == aggregate.JointDocument && field == "text":
		return AsPassage
	}
	return AsProse
}

// FollowsConsents reports whether a text of this rule loses refused names as it is decrypted for the minutes.
func (r Rule) FollowsConsents() bool { return r > AsNotes }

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
	switch {
	case rule == AsSignature, rule == AsAddress:
		return withoutErasedSigners(rule, sealed, positions), nil
	case rule == AsTitle && a.IsInside(group):
		return sealed.WithOwners(positions, ""), nil
	case rule == AsTitle:
		return sealed.WithPositions(positions), nil
	// Outsiders get no name whoever owns it, and the program cuts a revised passage from the typed words.
	case !a.IsInside(group), rule == AsTyped, rule == AsNotes, rule == AsPassage && a.place == Program:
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
	switch {
	case !rule.FollowsConsents(), a.place == Program:
		return text.WithoutOwners(), nil
	case a.place == Minutes:
		return text, nil
	}
	return text.Unmark(func(name markedtext.Run) bool { return len(name.People) > 0 }), nil
}

func withoutErasedSigners(rule Rule, sealed markedtext.Text, positions []*peoplev1.NamePosition) markedtext.Text {
	erased := slices.DeleteFunc(slices.Clone(positions), func(position *peoplev1.NamePosition) bool { return !position.Erased })
	if rule == AsAddress && len(erased) > 0 {
		return nil
	}
	return sealed.WithPositions(erased).WithoutErasedTitles()
}

func withoutOwners(positions []*peoplev1.NamePosition) (bare []*peoplev1.NamePosition) {
	for _, position := range positions {
		bare = append(bare, &peoplev1.NamePosition{Word: position.Word, Words: position.Words})
	}
	return bare
}
