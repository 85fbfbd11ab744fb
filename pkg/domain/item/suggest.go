package item

import "slices"

// This file suggests the next speaker, so that all people and all perspectives (constituencies) get a similar amount of
// time. The facilitator need not follow the suggestion. The people who are waiting are narrowed down in three steps:
//
//	1. those whose constituency has had the least speaking time per person present;
//	2. of these, those who have spoken least themselves;
//	3. of these, the person who raised a hand first.

// Heard says how much one stakeholder group has been heard in a meeting: its total speaking time and its head count.
type Heard struct {
	// Seconds is the total speaking time of the constituency's members.
	Seconds uint64
	// People is the head count by which the group's speaking time is divided: the number of its members present.
	People int
}

// Spoken says how long each participant and each stakeholder group has spoken in a session so far.
type Spoken struct {
	// Perspective maps each participant id to the stakeholder group whose perspective they bring, such as service
	// users. The value is "" if they declared no group.
	Perspective map[string]string
	// Seconds is the speaking time of each participant.
	Seconds map[string]uint64
	// Heard says how much each stakeholder group has been heard (speaking time and head count), by the group's code.
	Heard map[string]Heard
}

// Because is a reason code that explains why a person is suggested as the next speaker, for example "only_hand" if no
// one else is waiting. The API fixes its values.
type Because string

const (
	OnlyHand             Because = "only_hand"              // no one else has raised a hand
	PerspectiveHeardLess Because = "perspective_heard_less" // their stakeholder group spoke less than others
	PersonHeardLess      Because = "person_heard_less"      // the person spoke less than others who wait
	FirstToAsk           Because = "first_to_ask"
)

// SuggestSpeaker returns the participant who should speak next, and the reason. It prefers the stakeholder group with
// the least speaking time, then the person with the least. waiting lists the people who want to speak, in the order in
// which they raised their hands. It returns empty values if no one is waiting.
func SuggestSpeaker(waiting []string, spoken Spoken) (participant string, reason Because) {
	switch len(waiting) {
	case 0:
		return "", ""
	case 1:
		return waiting[0], OnlyHand
	}

	groupTimeOf := func(person string) Heard { return spoken.Heard[spoken.Perspective[person]] }
	byGroupSpeakingTime := func(a, b string) bool { return groupTimeOf(a).less(groupTimeOf(b)) }
	byOwnSpeakingTime := func(a, b string) bool { return spoken.Seconds[a] < spoken.Seconds[b] }
	quietestGroupMembers := keepSmallest(waiting, byGroupSpeakingTime)
	quietestPeople := keepSmallest(quietestGroupMembers, byOwnSpeakingTime)

	switch {
	case len(quietestGroupMembers) < len(waiting):
		return quietestPeople[0], PerspectiveHeardLess
	case len(quietestPeople) < len(quietestGroupMembers):
		return quietestPeople[0], PersonHeardLess
	}
	return quietestPeople[0], FirstToAsk
}

// less reports whether the stakeholder group h has been heard less than other, measured in speaking time per person. It
// cross-multiplies to avoid fractions. A group with no one present counts as one person.
func (h Heard) less(other Heard) bool {
	return h.Seconds*uint64(max(other.People, 1)) < other.Seconds*uint64(max(h.People, 1))
}

func keepSmallest(elements []string, less func(a, b string) bool) []string {
	var smallestElements []string
	for _, element := range elements {
		if !slices.ContainsFunc(elements, func(other string) bool { return less(other, element) }) {
			smallestElements = append(smallestElements, element)
		}
	}
	return smallestElements
}
