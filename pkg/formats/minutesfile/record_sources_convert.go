package minutesfile

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (f *File) exportSource(record SourceRecord, shortIDs map[string]string, decrypt Open) Source {
	consultation := record.People
	source := Source{
		ID: localIDOf(decision.SourceID(consultation)), Kind: SourceQuestionnaire, Title: decrypt(record.Title),
	}
	if consultation.Session != "" { // the event log treats a focus group as a session
		source.Kind = SourceFocusGroup
	}
	// Omit a date after the session's last day, which Parse would reject. It can occur while the session is still open.
	if closedOn := toDay(record.ClosedAt); closedOn <= toDay(f.sessionEnd()) {
		source.ClosedOn = closedOn
	}

	source.setParticipation(consultation)
	// List only the respondents who took part in the meeting. Other respondents would have to be added as participants,
	// and an audit would then count them as involved in its decisions.
	for _, pseudonym := range consultation.Respondents {
		if slices.ContainsFunc(f.Participants, func(p Participant) bool { return p.ID == shortIDs[pseudonym] }) {
			source.Respondents = append(source.Respondents, shortIDs[pseudonym])
		}
	}

	if record.Result != nil {
		source.Questions = exportQuestions(record.Result, source.Answered.Total, decrypt)
		source.Reply = exportReply(record.Result, decrypt)
	}
	return source
}

// exportQuestions skips informational notes and questions whose text was erased. respondents is the number of people
// who had answered when the group voted on the related agenda item.
func exportQuestions(state *questionnaire.State, respondents int64, decrypt Open) (questions []SourceQuestion) {
	for _, recorded := range state.Questions {
		isMultipleChoice := recorded.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL
		question := SourceQuestion{Text: decrypt(recorded.Text), Several: isMultipleChoice}
		for _, option := range recorded.Options {
			hasTitle := option.Title.Sealed != nil // false for the points of a scale and for "none of these"
			if hasTitle {
				question.Options = append(question.Options, SourceOption{Title: decrypt(option.Title)})
			}
		}

		isErased := question.Text == "" ||
			slices.ContainsFunc(question.Options, func(o SourceOption) bool { return o.Title == "" })
		if isErased || recorded.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE {
			continue
		}

		// Omit counts that exceed the respondents, which happens if more people answered after the vote.
		if total := state.Total(&recorded); total != nil && int64(total.Answered) <= respondents {
			question.setCounts(&recorded, total)
		}
		questions = append(questions, question)
	}

	return questions
}

func exportReply(result *questionnaire.State, decrypt Open) *SourceReply {
	for outcome, storedValue := range protoByReply {
		if result.Reply.GetReply() == storedValue {
			return &SourceReply{
				Outcome: outcome, Text: decrypt(result.ReplyText), Due: Day(result.Reply.Due), GivenOn: toDay(result.RepliedAt),
			}
		}
	}
	return nil
}

// setParticipation copies into s how many people were asked and how many answered, by constituency. People can join or
// leave a group while a questionnaire is open, so more may have answered than were asked. A file forbids that, so the
// number asked is raised. People who fit no constituency are counted under unknownConstituency.
func (s *Source) setParticipation(recorded *eventv1.ConsultedSource) {
	invitedCounts := recorded.Asked
	if !recorded.FromMinutes && len(invitedCounts) > 0 {
		invitedCounts = decision.AskedIn(recorded) // for each constituency, the larger of "asked" and "answered"
	}

	invited, employeesInvited := exportConstituencyCounts(invitedCounts)
	answered, employedAnswered := exportConstituencyCounts(recorded.AnsweredBy)
	s.Answered.Total = int64(recorded.Answered)
	if employeesInvited > 0 {
		s.EmployedUsers = &EmployedUsers{Asked: employeesInvited}
	}

	switch {
	case decision.IsComplete(recorded):
		if uncounted := s.Answered.Total - answered.sum(); uncounted > 0 { // organisations have no constituency
			answered[unknownConstituency] += uncounted
		}
		if len(invited) > 0 && answered[unknownConstituency] > invited[unknownConstituency] {
			invited[unknownConstituency] = answered[unknownConstituency]
		}
		s.Answered.By = answered
		if employeesInvited+employedAnswered > 0 {
			s.EmployedUsers = &EmployedUsers{Asked: employeesInvited, Answered: &employedAnswered}
		}
	case len(answered) > 0: // the counts by constituency are only lower bounds
		s.AnsweredAtLeast = &answered
	}

	if len(invited) > 0 {
		s.Asked = &invited
		if shortfall := s.Answered.Total - invited.sum(); shortfall > 0 {
			invited[unknownConstituency] += shortfall
		}
	}
}

func exportConstituencyCounts(counts []*eventv1.ConstituencyCount) (headCount HeadCount, employedUsers int64) {
	headCount = HeadCount{}
	for _, entry := range counts {
		headCount[Constituency(entry.Constituency)] = int64(entry.People)
		if Constituency(entry.Constituency) == ConstituencyUser {
			employedUsers = int64(entry.Employed)
		}
	}
	return headCount, employedUsers
}

// setCounts copies the answer counts of a recorded question into q. q.Options must already list the options that the
// question's author wrote. The remaining recorded options are built in: "none of these", or the points of a scale.
func (q *SourceQuestion) setCounts(recorded *questionnaire.Question, total *eventv1.QuestionResult) {
	q.Answered = int64(total.Answered)

	for i, option := range recorded.Options {
		count := publishedCount(total, i, option.Code)
		isAuthorsOption := i < len(q.Options)
		switch {
		case isAuthorsOption:
			q.Options[i].People = count
		case q.Several:
			q.NoneOfThese = count
		default:
			q.Ratings = append(q.Ratings, count)
		}
	}
}

// publishedCount returns AlmostAll or FewOrNone if the exact count is masked to protect respondents.
func publishedCount(total *eventv1.QuestionResult, index int, code string) Count {
	if index < len(total.Counts) {
		switch count := total.Counts[index]; count.Bound {
		case eventv1.CountBound_COUNT_BOUND_UNSPECIFIED:
			return Count(count.People)
		case eventv1.CountBound_COUNT_BOUND_ALMOST_ALL:
			return AlmostAll
		}
	}

	// A result without counts may still name the option that almost everyone chose.
	if code == total.AlmostAll {
		return AlmostAll
	}
	return FewOrNone
}
