package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// A partial attendance looks like a whole one, and gives wrong roles to those who are missing. So a draft has either all
// of it or none, and then offers each list.

// withdrawPartialAttendance turns the draft's people into suggestions if the document may name others. People who are
// named in the text of an agenda item do not count, because they mostly belong to another event.
func (b *draftBuilder) withdrawPartialAttendance(doc outline) {
	offersOthers := slices.ContainsFunc(b.draft.Unused, func(unused *apiv1.UnusedText) bool {
		isLetterhead := unused.Line < b.draft.Day.GetLine() && unused.ListedAs == apiv1.ListedAs_LISTED_AS_UNSPECIFIED &&
			!strings.ContainsAny(unused.Words, ":,")
		return unused.Suggestion == peopleSuggestion && !isLetterhead && doc.itemAt(int(unused.Line)) == noItem
	})
	if offersOthers || b.hasUnreadPeople || !b.fitsHeadCount() {
		b.draft.Unused = append(b.filledEntries, b.draft.Unused...) // a list comes before what else its line offers
		b.draft.People = nil
		b.draft.Present = 0
	}

	isSuggested := b.linesOfSuggestedPeople()
	for _, s := range b.headCounts {
		if b.draft.Present == 0 && !isSuggested[s.line] {
			b.suggestPeopleIn(s)
		}
	}
}

// hasUnreadName reports whether a list has a name that was taken for the description of the person before it.
func (b *draftBuilder) hasUnreadName(list *section) bool {
	return slices.ContainsFunc(list.sentences, func(entry sentence) bool {
		return hasName(b.withoutKnownValues(bracketsPattern().ReplaceAllString(entry.text, ",")))
	})
}

// fitsHeadCount reports whether the stated number of people is that of the named ones, where the document has both. The
// number may or may not include proxies.
func (b *draftBuilder) fitsHeadCount() bool {
	var inPerson, withProxies uint32
	for _, person := range b.draft.People {
		if !person.Absent {
			inPerson++
		}
		if !person.Absent || person.ByProxy {
			withProxies++
		}
	}

	stated := b.draft.Present
	return stated == 0 || inPerson == 0 || stated == inPerson || stated == withProxies
}

func listedAs(person *apiv1.GuessedPerson) apiv1.ListedAs {
	switch {
	case person.ByProxy:
		return apiv1.ListedAs_LISTED_AS_PROXY
	case person.Absent && person.Excused:
		return apiv1.ListedAs_LISTED_AS_EXCUSED
	case person.Absent:
		return apiv1.ListedAs_LISTED_AS_ABSENT
	case person.WithoutSay:
		return apiv1.ListedAs_LISTED_AS_GUESTS
	}
	return apiv1.ListedAs_LISTED_AS_PRESENT
}

// offers returns a suggestion for each line of an attendance list.
func (s *section) offers() (offers []*apiv1.UnusedText) {
	label := listedAs(&apiv1.GuessedPerson{
		Absent: s.presence.isAway(), Excused: s.presence == excused, ByProxy: s.presence == byProxy,
		WithoutSay: s.hasOnlyGuests(),
	})

	for _, entry := range s.sentences {
		if !nobodyPattern().MatchString(entry.text) {
			offers = append(offers, offerOfPeople(entry, label))
		}
	}
	return offers
}

func offerOfPeople(entry sentence, label apiv1.ListedAs) *apiv1.UnusedText {
	return &apiv1.UnusedText{Line: uint32(entry.line), Words: entry.text, Suggestion: peopleSuggestion, ListedAs: label}
}
