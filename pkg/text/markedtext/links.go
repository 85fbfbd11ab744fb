package markedtext

import (
	"net/url"
	"slices"
	"strings"
	"unicode"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file finds members in the addresses of links, such as that of a person's page on a social network.

// inAddress returns the members whose full name a web address has. A single word would too often be an everyday one,
// because an address has no capitals.
func (n *Names) inAddress(link string) (people []string) {
	if plain, err := url.QueryUnescape(link); err == nil {
		link = plain
	}

	words := lettersOf(link)
	for _, person := range n.people {
		isInLink := func(r respelling) bool { return hasFullName(words, r.applyTo(person.Name)) }
		if hasFullName(words, person.Name) || slices.ContainsFunc(respellingsOf(person.Name), isInLink) {
			people = append(people, person.ID)
		}
	}
	return people
}

// lettersOf returns the folded words of a text, without digits.
func lettersOf(text string) []string {
	return strings.FieldsFunc(fold(text), func(r rune) bool { return !unicode.IsLetter(r) })
}

// hasFullName reports whether some words in a row spell a name, also if they begin with its surname or are run together.
func hasFullName(words []string, name string) bool {
	for _, letters := range runTogether(name) {
		for start := range words {
			if beginsWithLetters(words[start:], letters) {
				return true
			}
		}
	}
	return false
}

// beginsWithLetters reports whether the first words, joined, are exactly these letters.
func beginsWithLetters(words []string, letters string) bool {
	for _, w := range words {
		rest, fits := strings.CutPrefix(letters, w)
		if !fits || rest == "" {
			return fits
		}
		letters = rest
	}
	return false
}

// withoutLinksTo returns t without the links whose address has the name of a member who may not be named.
func (n *Names) withoutLinksTo(t Text, privacyOf func(person string) Privacy) Text {
	t = slices.Clone(t)
	for i, run := range t {
		if run.Style.Link != "" && Strictest(n.inAddress(run.Style.Link), privacyOf) != Named {
			t[i].Style.Link = ""
		}
	}
	return t
}

// LinksTo returns the first word of each link whose address has a member's name. Once that word is erased as her name,
// no reader gets the link.
func (n *Names) LinksTo(member string, sealed Text) (found []*peoplev1.NamePosition) {
	previous := ""
	for word, run := range sealed.runsAt(sealed.countedWords()) {
		link := sealed[run].Style.Link
		if link != previous && slices.Contains(n.inAddress(link), member) {
			found = append(found, &peoplev1.NamePosition{Word: uint32(word), Words: 1, Participants: []string{member}})
		}
		previous = link
	}
	return found
}
