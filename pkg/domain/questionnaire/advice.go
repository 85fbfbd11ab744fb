package questionnaire

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// AddPerson counts one more person in their constituency (stakeholder group), and returns the updated counts.
// membership gives the person's constituency and says whether the department employs them.
func AddPerson(counts []*eventv1.ConstituencyCount, membership decision.Capacity) []*eventv1.ConstituencyCount {
	counts, count := findOrAddCount(counts, membership.Constituency)
	count.People++
	if membership.EmployedByDepartment {
		count.Employed++
	}
	return counts
}

// constituencyCounts is a list with one number of people for each constituency.
type constituencyCounts = []*eventv1.ConstituencyCount

func findOrAddCount(counts constituencyCounts, constituency string) (constituencyCounts, *eventv1.ConstituencyCount) {
	for _, count := range counts {
		if count.Constituency == constituency {
			return counts, count
		}
	}
	count := &eventv1.ConstituencyCount{Constituency: constituency}
	return append(counts, count), count
}

func compareConstituencies(a, b *eventv1.ConstituencyCount) int {
	return cmp.Compare(a.Constituency, b.Constituency)
}

// Consulted returns a summary of who was consulted: how many people of each constituency (stakeholder group) were
// asked, and how many answered. It reveals no more than the published result. It returns nil if the questionnaire has a
// public link, because nobody then knows who was asked.
func (s *State) Consulted(group Group) *eventv1.ConsultedSource {
	if s.Terms.GetRespondents() == eventv1.Respondents_RESPONDENTS_LINK {
		return nil
	}

	turnout := &eventv1.ConsultedSource{Asked: s.AskedBy(), Answered: s.Closing.GetAnswered()}
	if s.RecordsNames() {
		respondents := s.OncePerPerson(group.Person).Respondents
		turnout.Answered = uint32(len(respondents))
		for _, respondent := range respondents {
			if !IsOutside(respondent) {
				membership, _ := group.LookUpMember(respondent)
				turnout.Respondents = append(turnout.Respondents, respondent)
				turnout.AnsweredBy = AddPerson(turnout.AnsweredBy, membership)
			}
		}
		return turnout
	}

	// Anonymous results have only counts per question, so take each constituency's largest count.
	for _, result := range s.Results() {
		for _, subtotal := range result.Constituencies {
			var count *eventv1.ConstituencyCount
			turnout.AnsweredBy, count = findOrAddCount(turnout.AnsweredBy, subtotal.Constituency)
			count.People = max(count.People, subtotal.Answered)
		}
	}

	slices.SortFunc(turnout.AnsweredBy, compareConstituencies)
	return turnout
}
