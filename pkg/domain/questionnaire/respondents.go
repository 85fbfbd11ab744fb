package questionnaire

import "time"

// Who counts as having answered a questionnaire with names.

// submission is how a respondent last sent their answers.
type submission struct {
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
