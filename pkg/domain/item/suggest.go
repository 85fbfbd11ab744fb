package item

import "slices"

// This file suggests the next speaker, so that all people and all perspectives (constituencies) get a similar amount of
// time. The facilitator need not follow the suggestion. The people who are waiting are narrowed down in three steps:
//
//	1. those whose constituency has had the least speaking time per person present;
//	2. of these, those who have spoken least themselves;
//	3. of these, the person who raised a hand first.

// Heard holds the total speaking time and the head count of one constituency (stakeholder group) in a meeting.
type Heard struct {
	// Seconds is the total speaking time of the constituency's members.
	Seconds uint64
	// People is the number of the constituency's members who are present.
	People int
}

// Spoken holds the speaking times in a session so far.
type Spoken struct {
	// Perspective maps each participant to their constituency (stakeholder group), or to "" if they declared none.
	Perspective map[string]string
	// Seconds is the speaking time of each participant.
	Seconds map[string]uint64
	// Heard is the speaking time of each constituency, by constituency code.
	Heard map[string]Heard
}

// Because is a code for the reason why a person is suggested as the next speaker. The API fixes its values.
type Because string

const (
	OnlyHand             Because = "only_hand"              // no one else is waiting to speak
	PerspectiveHeardLess Because = "perspective_heard_less" // the person's constituency has spoken least
	PersonHeardLess      Because = "person_heard_less"      // the person has spoken least
	FirstToAsk           Because = "first_to_ask"           // the person raised a hand first
)

// SuggestSpeaker returns the participant who should speak next, and the reason. hands lists the people who are waiting,
// in the order in which they raised their hands. It returns empty values if hands is empty.
func SuggestSpeaker(hands []string, spoken Spoken) (participant string, reason Because) {
	switch len(hands) {
	case 0:
		return "", ""
	case 1:
		return hands[0], OnlyHand
	}

	// Prefer the stakeholder group ("perspective") with the least speaking time, then the person with the least.
	groupTime := func(person string) Heard { return spoken.Heard[spoken.Perspective[person]] }
	groupSpokeLess := func(a, b string) bool { return groupTime(a).less(groupTime(b)) }
	personSpokeLess := func(a, b string) bool { return spoken.Seconds[a] < spoken.Seconds[b] }
	fromQuietestGroups := minimalElements(hands, groupSpokeLess)
	quietestPeople := minimalElements(fromQuietestGroups, personSpokeLess)

	switch { // the reason is the first step that narrowed the choice
	case len(fromQuietestGroups) < len(hands):
		return quietestPeople[0], PerspectiveHeardLess
	case len(quietestPeople) < len(fromQuietestGroups):
		return quietestPeople[0], PersonHeardLess
	}
	return quietestPeople[0], FirstToAsk
}

// less reports whether h has less speaking time per person than other. It cross-multiplies to avoid fractions. A
// constituency with no one present counts as one person.
func (h Heard) less(other Heard) bool {
	return h.Seconds*uint64(max(other.People, 1)) < other.Seconds*uint64(max(h.People, 1))
}

// minimalElements returns the smallest elements according to less, including all ties, in their original order.
func minimalElements(elements []string, less func(a, b string) bool) []string {
	var minimal []string
	for _, element := range elements {
		if !slices.ContainsFunc(elements, func(other string) bool { return less(other, element) }) {
			minimal = append(minimal, element)
		}
	}
	return minimal
}
