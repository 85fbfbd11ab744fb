package views

import (
	"slices"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Participants who may be one person (docs/rules/ownership.md, 8), for the facilitator: their names are similar, and
// the group has neither merged them nor stated that they are two people.

// mergedInto returns the participant into whom this one was merged, or "".
func mergedInto(home *initiative.State, participant string) string {
	if first := home.Person(participant); first != participant {
		return first
	}
	return ""
}

// possibleDuplicates returns for each participant the others who may be the same person.
func possibleDuplicates(home *initiative.State, open opener) map[string][]string {
	names, alike := make([]string, len(home.Members)), map[string][]string{}
	for i := range home.Members {
		names[i] = open(home.Members[i].Name)
	}

	for i, others := range initiative.AlikeAmong(names) {
		for _, j := range others {
			if one, other := home.Members[i], home.Members[j]; maybeSamePerson(home, one, other) {
				alike[one.Participant] = append(alike[one.Participant], other.Participant)
			}
		}
	}

	return alike
}

func maybeSamePerson(home *initiative.State, a, b initiative.Member) bool {
	return !a.Forgotten && !b.Forgotten && a.Body == "" && b.Body == "" && mergedInto(home, a.Participant) == "" &&
		mergedInto(home, b.Participant) == "" &&
		!home.TwoPeople(a.Participant, b.Participant)
}

// duplicatesInRoom lists people in the room who may be the same person as an earlier arrival. People known only from
// old minutes have no vote here, so the facilitator is asked about them on the group's page.
func duplicatesInRoom(s *session.State, home *initiative.State, open opener) (list []*apiv1.Waiting) {
	if s.Phase != session.Open {
		return nil
	}

	came := func(who string) int {
		return slices.IndexFunc(s.Seats, func(x session.Seat) bool { return x.Participant == who && x.MovedSeq != 0 })
	}

	for second, others := range possibleDuplicates(home, open) {
		if i := came(second); i < 0 || s.Seats[i].Left {
			continue
		}
		for _, first := range others {
			if came(first) >= 0 && home.First(first, second) {
				list = append(list, &apiv1.Waiting{Kind: apiv1.WaitingKind_WAITING_KIND_TWICE, Participant: second, With: first})
				break
			}
		}
	}

	slices.SortFunc(list, func(a, b *apiv1.Waiting) int {
		if home.First(a.Participant, b.Participant) {
			return -1
		}
		return 1
	})

	return list
}
