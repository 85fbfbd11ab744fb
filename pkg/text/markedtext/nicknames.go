package markedtext

import (
	"slices"
	"unicode/utf8"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
)

const maxNicknameWords = 3

var pronouns = wordSet(`lui lei egli ella loro she her him they`)

// Nicknames returns the nicknames in the notes of a meeting, without decrypting anything else.
func Nicknames(group *initiative.State, meeting *session.State, decrypt func(decider.Words) string) (names Text) {
	for _, p := range meeting.Notes {
		isNickname := func(name session.NameInNotes) bool { return len(name.NicknameFor) > 0 }
		if slices.ContainsFunc(p.Names, isNickname) {
			for _, name := range openNames(p, group, decrypt) {
				name.IsName = true
				names = append(names, name)
			}
		}
	}
	return names
}

// Remember makes the nicknames in a text recognisable, if they look like names: "Gigi" does, and "the treasurer" does
// not. A form that is known already keeps its meaning.
func (n *Names) Remember(t Text) {
	for _, name := range t.Names() {
		words := splitWords(name.Typed)
		if name.NicknameFor != "" && len(name.People) == 1 && n.byID[name.People[0]].Name != "" &&
			len(words) > 0 && len(words) <= maxNicknameWords && allCapital(words) &&
			words[0].letters() >= minWordLetters && !pronouns[words[0].folded] {
			n.addNickname(name.Typed[words[0].start:words[len(words)-1].end], name.People, name.NicknameFor)
		}
	}
}

// AddInitials makes "Anna C." recognisable for each Anna who has a namesake.
func (n *Names) AddInitials() {
	firstNames := map[string]int{}
	for _, person := range n.people {
		if words := splitWords(person.Name); len(words) > 0 {
			firstNames[words[0].folded]++
		}
	}

	var short []string
	people := map[string][]string{}
	for _, person := range n.people {
		words := splitWords(person.Name)
		if len(words) < 2 || firstNames[words[0].folded] < 2 {
			continue
		}

		initial, _ := utf8.DecodeRuneInString(person.Name[words[1].start:])
		text := person.Name[words[0].start:words[0].end] + " " + string(initial)
		short, people[fold(text)] = append(short, text), append(people[fold(text)], person.ID)
	}

	for _, text := range short {
		n.addNickname(text, people[fold(text)], n.byID[people[fold(text)][0]].NameKey)
	}
}

func (n *Names) addNickname(text string, people []string, nameKey string) {
	words := splitWords(text)
	first := words[0].folded
	isKnown := func(known *Form) bool { return !known.needsIntroduction && sameWords(known.words, words) }
	if slices.ContainsFunc(n.byFirstWord[first], isKnown) {
		return
	}

	form := &Form{
		Text: text, People: people, NeedsCapital: true, IsNickname: true, words: words, bearers: people, nicknameFor: nameKey,
	}
	n.forms, n.byFirstWord[first] = append(n.forms, form), append(n.byFirstWord[first], form)
	sortLongestFirst(n.byFirstWord[first])
}

// IsOutdated reports whether a form is the nickname for a name that its member no longer has.
func (n *Names) IsOutdated(form *Form) bool {
	return form.IsNickname && form.nicknameFor != n.byID[form.People[0]].NameKey
}

func allCapital(words []word) bool {
	return !slices.ContainsFunc(words, func(w word) bool { return !w.capital })
}
