package questionnaire

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// AddPerson counts a person in the constituency for which they sit.
func AddPerson(all []*eventv1.ConstituencyCount, capacity decision.Capacity) []*eventv1.ConstituencyCount {
	i := slices.IndexFunc(all, func(c *eventv1.ConstituencyCount) bool { return c.Constituency == capacity.Constituency })
	if i < 0 {
		i, all = len(all), append(all, &eventv1.ConstituencyCount{Constituency: capacity.Constituency})
	}

	all[i].People++
	if capacity.EmployedByDepartment {
		all[i].Employed++
	}

	return all
}

// Consulted returns who was asked, and what the result proves about who answered. It returns nil if everyone with the link
// could answer, because it is then unknown who was asked.
func (s *State) Consulted(group Group) *eventv1.ConsultedSource {
	if s.Terms.GetRespondents() == eventv1.Respondents_RESPONDENTS_LINK {
		return nil
	}

	source := &eventv1.ConsultedSource{Asked: s.AskedBy(), Answered: s.Closing.GetAnswered()}
	if s.Named() {
		source.Answered = uint32(len(s.Respondents))
		for _, respondent := range s.Respondents {
			if !IsOutside(respondent) {
				capacity, _ := group.Roll(respondent)
				source.Respondents = append(source.Respondents, respondent)
				source.AnsweredBy = AddPerson(source.AnsweredBy, capacity)
			}
		}
		return source
	}

	for _, r := range s.Closing.GetResults() { // the largest number of a constituency in any question
		for _, c := range r.Constituencies {
			i := slices.IndexFunc(source.AnsweredBy, func(a *eventv1.ConstituencyCount) bool {
				return a.Constituency == c.Constituency
			})
			if i < 0 {
				i = len(source.AnsweredBy)
				source.AnsweredBy = append(source.AnsweredBy, &eventv1.ConstituencyCount{Constituency: c.Constituency})
			}
			source.AnsweredBy[i].People = max(source.AnsweredBy[i].People, c.Answered)
		}
	}

	slices.SortFunc(source.AnsweredBy, func(a, b *eventv1.ConstituencyCount) int {
		return cmp.Compare(a.Constituency, b.Constituency)
	})

	return source
}
