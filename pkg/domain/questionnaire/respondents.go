package questionnaire

import (
	"slices"
	"time"
)

// This file determines who counts as having answered a questionnaire with named answers.

// submission describes a respondent's most recent submission of answers.
type submission struct {
	// seq is the log sequence of the commit that stored the answers.
	seq uint64
	// unfinished is true if the respondent saved their answers to continue later.
	unfinished bool
}

// AnsweredAt returns the log sequence of a respondent's latest answers, or 0.
func (s *State) AnsweredAt(respondent string) uint64 { return s.submissions[respondent].seq }

// HasDraft reports whether a respondent saved incomplete answers to continue later, and has not finished since.
func (s *State) HasDraft(respondent string) bool { return s.submissions[respondent].unfinished }

// HasAnswered reports whether a respondent gave non-anonymous answers. A saved draft counts as an answer only after the
// questionnaire has ended.
func (s *State) HasAnswered(respondent string, now time.Time) bool {
	hasAnswers, isUnfinished := len(s.Answers[respondent]) > 0, s.HasDraft(respondent)
	return hasAnswers && (s.HasEnded(now) || !isUnfinished)
}

// Turnout returns the number of respondents who have answered, and the number who saved an unfinished draft. When the
// questionnaire ends, drafts are accepted as answers. From then on, a draft is included in both numbers.
func (s *State) Turnout(now time.Time) (answered, unfinished uint32) {
	for _, respondent := range s.Respondents {
		if s.HasAnswered(respondent, now) {
			answered++
		}
		if s.HasDraft(respondent) {
			unfinished++
		}
	}
	return answered, unfinished
}

// OncePerPerson returns a read-only view of the state in which each person is a single respondent. A person who
// answered under duplicate participant ids keeps only the latest answers. s keeps all answers, because a merge of
// duplicates can be undone. personOf maps a participant id to the id into which it was merged.
func (s *State) OncePerPerson(personOf func(participant string) string) *State {
	isDuplicate := func(respondent string) bool { return personOf(respondent) != respondent }
	if !slices.ContainsFunc(s.Respondents, isDuplicate) {
		return s
	}

	view := *s
	view.Respondents = nil
	view.Answers, view.submissions = map[string][]Answer{}, map[string]submission{}
	for _, respondent := range s.Respondents {
		person := personOf(respondent)
		latest, isSeen := view.submissions[person]
		if !isSeen {
			view.Respondents = append(view.Respondents, person)
		}
		if candidate := s.submissions[respondent]; candidate.seq >= latest.seq {
			view.Answers[person], view.submissions[person] = s.Answers[respondent], candidate
		}
	}

	return &view
}

// duplicateRespondents returns the same person's other respondent ids, which exist if participants were merged.
func (s *State) duplicateRespondents(respondent string, group Group) (duplicates []string) {
	for _, id := range s.Respondents {
		if id != respondent && group.Person(id) == group.Person(respondent) {
			duplicates = append(duplicates, id)
		}
	}
	return duplicates
}
