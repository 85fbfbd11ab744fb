package questionnaire

import (
	"slices"
	"time"
)

// Who counts as having answered a questionnaire with names.

// submission is how a respondent last sent their answers.
type submission struct {
	// seq is the sequence of the commit.
	seq uint64
	// unfinished reports that they stopped, to continue later.
	unfinished bool
}

// HasBegun reports whether a respondent stopped to continue later, and has not finished.
func (s *State) HasBegun(respondent string) bool { return s.submissions[respondent].unfinished }

// HasAnswered reports whether a respondent has answered with their name. One who has only begun is still awaited until
// the close; then their answers count like the others.
func (s *State) HasAnswered(respondent string, now time.Time) bool {
	return len(s.Answers[respondent]) > 0 && (s.Over(now) || !s.HasBegun(respondent))
}

// Turnout returns for how many respondents HasAnswered and HasBegun report true.
func (s *State) Turnout(now time.Time) (answered, begun uint32) {
	for _, respondent := range s.Respondents {
		if s.HasAnswered(respondent, now) {
			answered++
		}
		if s.HasBegun(respondent) {
			begun++
		}
	}
	return answered, begun
}

// OncePerPerson returns the state to read, in which a person with several seats is one respondent with their latest
// answers. person returns the first seat of a person. The record keeps all answers, because a merge can be undone.
func (s *State) OncePerPerson(person func(participant string) string) *State {
	if !slices.ContainsFunc(s.Respondents, func(respondent string) bool { return person(respondent) != respondent }) {
		return s
	}

	counted := *s
	counted.Respondents, counted.Answers, counted.submissions = nil, map[string][]Answer{}, map[string]submission{}
	for _, respondent := range s.Respondents {
		first := person(respondent)
		other, isSeen := counted.submissions[first]
		if !isSeen {
			counted.Respondents = append(counted.Respondents, first)
		}
		if own := s.submissions[respondent]; own.seq >= other.seq {
			counted.Answers[first], counted.submissions[first] = s.Answers[respondent], own
		}
	}

	return &counted
}

// otherSeats returns the other respondents who are the same person.
func (s *State) otherSeats(respondent string, group Group) []string {
	return slices.DeleteFunc(slices.Clone(s.Respondents), func(other string) bool {
		return other == respondent || group.Person(other) != group.Person(respondent)
	})
}
