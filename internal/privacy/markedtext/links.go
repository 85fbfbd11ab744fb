package markedtext

import (
	"net/url"
	"slices"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file finds members in the addresses of links, such as that of a person's page on a social network.

// inAddress returns the members whose full name a web address has. A single word would too often be an everyday one,
// because an address has no capitals.
func (n *Names) inAddress(link string) (people []string) {
	if plain, err := url.QueryUnescape(link); err == nil {
		link = plain
	}

	words := splitWords(link)
	for i := range words {
		words[i].joint = ""
	}
	for _, name := range n.findIn(words) {
		if len(name.words) > 1 {
			people = append(people, name.bearers...)
		}
	}
	return people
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
