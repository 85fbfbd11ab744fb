package minutes

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// exportSource converts a recorded questionnaire or focus group to a Source of f. shortIDs maps pseudonyms to the
// participant ids of f.
func (f *File) exportSource(record SourceRecord, shortIDs map[string]string, decrypt Open) Source {
	participation := record.People // the source's id, and who was asked and who answered
	source := Source{
		ID: localIDOf(decision.SourceID(participation)), Kind: SourceQuestionnaire, Title: decrypt(record.Title),
	}
	if participation.Session != "" { // the event log treats a focus group as a session
		source.Kind = SourceFocusGroup
	}
	// Omit a date after the session's last day, which Parse would reject. It can occur while the session is still open.
	if closedOn := toDay(record.ClosedAt); closedOn <= toDay(f.sessionEnd()) {
		source.ClosedOn = closedOn
	}

	source.setParticipation(participation)
	// List only respondents who are participants of the session. Adding the others to the file would give them a role.
	for _, pseudonym := range participation.Respondents {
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

// exportQuestions converts the questions of a questionnaire, with their answer counts. respondents is the number of
// people who had answered at the time of the vote. It skips informational notes and questions whose text was erased.
func exportQuestions(result *questionnaire.State, respondents int64, decrypt Open) (questions []SourceQuestion) {
	for _, recorded := range result.Questions {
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
		if total := result.Total(&recorded); total != nil && int64(total.Answered) <= respondents {
			question.setCounts(&recorded, total)
		}
		questions = append(questions, question)
	}

	return questions
}

// exportReply returns the group's reply to the respondents of a questionnaire, or nil if there is no reply.
func exportReply(result *questionnaire.State, decrypt Open) *SourceReply {
	for outcome, storedValue := range storedReplies { // reverse lookup
		if result.Reply.GetReply() == storedValue {
			return &SourceReply{
				Outcome: outcome, Text: decrypt(result.ReplyText), Due: Day(result.Reply.Due), GivenOn: toDay(result.RepliedAt),
			}
		}
	}
	return nil
}

// setParticipation copies into s how many people were asked and how many answered. The number asked is raised to at
// least the number who answered, because people can join or leave a group while a questionnaire is open.
func (s *Source) setParticipation(recorded *eventv1.ConsultedSource) {
	askedCounts := recorded.Asked
	if !recorded.FromMinutes && len(askedCounts) > 0 {
		askedCounts = decision.AskedIn(recorded) // for each constituency, the larger of "asked" and "answered"
	}

	asked, employedAsked := exportConstituencyCounts(askedCounts)
	answered, employedAnswered := exportConstituencyCounts(recorded.AnsweredBy)
	s.Answered.Total = int64(recorded.Answered)
	if employedAsked > 0 { // service users who are also employees of the department
		s.EmployedUsers = &EmployedUsers{Asked: employedAsked}
	}

	switch {
	case decision.IsComplete(recorded): // the counts by constituency are exact
		if uncounted := s.Answered.Total - answered.sum(); uncounted > 0 { // organisations have no constituency
			answered[unknownConstituency] += uncounted
		}
		if len(asked) > 0 && answered[unknownConstituency] > asked[unknownConstituency] {
			asked[unknownConstituency] = answered[unknownConstituency]
		}
		s.Answered.By = answered
		if employedAsked+employedAnswered > 0 {
			s.EmployedUsers = &EmployedUsers{Asked: employedAsked, Answered: &employedAnswered}
		}
	case len(answered) > 0: // the counts by constituency are only lower bounds
		s.AnsweredAtLeast = &answered
	}

	if len(asked) > 0 {
		s.Asked = &asked
		if shortfall := s.Answered.Total - asked.sum(); shortfall > 0 {
			asked[unknownConstituency] += shortfall
		}
	}
}

// exportConstituencyCounts converts recorded counts to a HeadCount. It also returns how many of the service users are
// employed by the department.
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

// setCounts copies the answer counts of a recorded question into q. q.Options must already list the options that have a
// title.
func (q *SourceQuestion) setCounts(recorded *questionnaire.Question, total *eventv1.QuestionResult) {
	q.Answered = int64(total.Answered)

	for i, option := range recorded.Options {
		count := publishedCount(total, i, option.Code)
		hasTitle := i < len(q.Options)
		switch {
		case hasTitle:
			q.Options[i].People = count
		case q.Several: // in multiple choice, the option without a title is "none of these"
			q.NoneOfThese = count
		default: // the points of a rating scale have no titles
			q.Ratings = append(q.Ratings, count)
		}
	}
}

// publishedCount returns the published count of one answer option, which has the given index and code. If the exact
// count is masked to protect respondents, it returns the placeholder AlmostAll or FewOrNone.
func publishedCount(total *eventv1.QuestionResult, index int, code string) Count {
	if index < len(total.Counts) {
		switch count := total.Counts[index]; count.Bound {
		case eventv1.CountBound_COUNT_BOUND_UNSPECIFIED: // the count is exact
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
