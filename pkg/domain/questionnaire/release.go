package questionnaire

import (
	"bytes"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// minAnswersToPublish is how many anonymous answers a question needs for its result to be published.
	minAnswersToPublish = 5
	// minAnswersForQuartiles is how many anonymous numbers are needed for quartiles. Among fewer, they are single answers.
	minAnswersForQuartiles = 10
	// minAnswersWithoutPrivacy is how many answers a published result needs if the answers need no privacy protection.
	minAnswersWithoutPrivacy = 1
)

// SealedAnswers holds one respondent's answers to an anonymous questionnaire, in plain text. They were stored encrypted
// ("sealed") until the ballots service decrypted them to close the questionnaire.
type SealedAnswers struct {
	Respondent string
	// Constituency is the respondent's current stakeholder group, or empty.
	Constituency string
	// WithCode is true if the respondent used a printed access code to submit the answers.
	WithCode bool
	Answers  []*commandv1.SecretAnswer
	// Evidenced is a role code, such as "consultative". It is the role that service users have in the responding
	// department, as shown by the department's event log. AddRoles sets it. It is empty for other respondents.
	Evidenced string
}

// AnonymizeAnswers separates the answers from their respondents when an anonymous questionnaire closes. It sorts each
// resulting list by content, so that the order does not link the answers of one person. It omits the free texts of
// questions with too few answers.
//
// isIncluded must return false for a respondent who was erased. That respondent's answers are skipped.
func (s *State) AnonymizeAnswers(
	submissions []SealedAnswers, isIncluded func(respondent string) bool,
) *commandv1.DrawnAnswers {
	anonymized := &commandv1.DrawnAnswers{Box: s.Terms.GetBox().GetId()}
	submissions = slices.DeleteFunc(slices.Clone(submissions), func(submission SealedAnswers) bool {
		return len(submission.Answers) == 0 || !isIncluded(submission.Respondent)
	})

	var respondents []string
	for _, submission := range submissions {
		anonymized.Answered++
		respondents = append(respondents, submission.Respondent)
		if submission.WithCode {
			anonymized.WithCode++
		}
	}

	if !s.OfOrganisations() {
		submissions, anonymized.LeftOut = withoutExposedAnswers(submissions)
	}
	hasNoSides := questionsExposedInASide(submissions)

	var rows []Row
	answersByConstituency := map[string][]*commandv1.SecretAnswer{}
	for _, submission := range submissions {
		row, answers, texts := splitSubmission(submission)
		rows = append(rows, row)
		anonymized.Answers = append(anonymized.Answers, answers...)
		anonymized.Texts = append(anonymized.Texts, texts...)
		if answers = withoutQuestions(answers, hasNoSides); len(answers) > 0 {
			answersByConstituency[row.Constituency] = append(answersByConstituency[row.Constituency], answers...)
		}
	}

	anonymized.Roles = s.countRoles(rows)
	anonymized.Areas = s.countAreas(respondents)
	anonymized.Texts = dropRareTexts(anonymized.Texts, s.minAnswers())
	slices.SortFunc(anonymized.Answers, compareMessages)
	slices.SortFunc(anonymized.Texts, compareMessages)

	if s.Terms.GetBreakdown() != eventv1.Breakdown_BREAKDOWN_UNSPECIFIED {
		for _, code := range slices.Sorted(maps.Keys(answersByConstituency)) {
			constituency := &commandv1.ConstituencyAnswers{Constituency: code, Answers: answersByConstituency[code]}
			slices.SortFunc(constituency.Answers, compareMessages)
			anonymized.Constituencies = append(anonymized.Constituencies, constituency)
		}
	}

	keepsIndividualResponses := s.Terms.GetAnonymity() == eventv1.Anonymity_ANONYMITY_ANONYMOUS
	if keepsIndividualResponses && len(rows) >= s.minAnswers() {
		anonymized.Rows = plaintext(s.responsesCSV(rows))
	}

	return anonymized
}

// splitSubmission splits one respondent's answers into three results, none of which has the respondent's id. row has
// the choices and numbers, for the table of individual responses. answers has the same choices and numbers, for the
// totals. texts has the free texts.
func splitSubmission(s SealedAnswers) (row Row, answers []*commandv1.SecretAnswer, texts []*commandv1.DrawnText) {
	row = Row{Constituency: s.Constituency, Answers: map[string]Given{}, serviceUserRole: s.Evidenced}
	for _, a := range s.Answers {
		if freeText := a.Words; freeText != "" {
			texts = append(texts, &commandv1.DrawnText{Question: a.Question, Text: plaintext(freeText)})
			continue
		}

		options := slices.Sorted(slices.Values(a.Options))
		row.Answers[a.Question] = Given{Options: options, Number: a.Number}
		answers = append(answers, &commandv1.SecretAnswer{Question: a.Question, Options: options, Number: a.Number})
	}
	return row, answers, texts
}

func plaintext(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}

func dropRareTexts(texts []*commandv1.DrawnText, minAnswers int) []*commandv1.DrawnText {
	countByQuestion := map[string]int{}
	for _, t := range texts {
		countByQuestion[t.Question]++
	}
	return slices.DeleteFunc(texts, func(t *commandv1.DrawnText) bool { return countByQuestion[t.Question] < minAnswers })
}

func (s *State) minAnswers() int {
	if s.OfOrganisations() { // the answers of organisations are not personal data
		return minAnswersWithoutPrivacy
	}
	return minAnswersToPublish
}

// compareMessages orders protobuf messages by their encoding, so that the order reveals neither sender nor time.
func compareMessages[M proto.Message](a, b M) int {
	encode := func(m M) []byte {
		data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // cannot fail: no message has required fields
		return data
	}
	return bytes.Compare(encode(a), encode(b))
}

// tally summarizes the answers to one question.
type tally struct {
	respondents    uint32
	byOption       map[string]uint32
	numericAnswers []uint32
}

func (q *Question) tally(answers []*commandv1.SecretAnswer) tally {
	t := tally{byOption: map[string]uint32{}}
	for _, a := range answers {
		if a.Question != q.Code {
			continue
		}
		t.respondents++
		for _, code := range a.Options {
			t.byOption[code]++
		}
		if a.Number != nil {
			t.numericAnswers = append(t.numericAnswers, *a.Number)
		}
	}

	return t
}

// Release counts the anonymized answers, and returns the result of each question in a form that may be published. It
// hides the counts that could reveal an individual's answer (docs/rules/asking.md).
func (s *State) Release(anonymized *commandv1.DrawnAnswers) (results []*eventv1.QuestionResult) {
	for _, q := range s.Questions {
		if q.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE {
			results = append(results, s.questionResult(&q, anonymized))
		}
	}
	return s.protect(results, anonymized.Answered)
}

// questionResult has exact counts, which protect must still mask.
func (s *State) questionResult(q *Question, anonymized *commandv1.DrawnAnswers) *eventv1.QuestionResult {
	var freeTexts []*eventv1.ReleasedText
	for _, answer := range anonymized.Texts {
		if answer.Question == q.Code {
			freeTexts = append(freeTexts, &eventv1.ReleasedText{Text: answer.Text.GetSealed()})
		}
	}

	answerTally := q.tally(anonymized.Answers)
	answerTally.respondents += uint32(len(freeTexts))
	result := q.exactResult(answerTally, s.minAnswers())
	result.Texts = freeTexts

	constituencyResults, isComplete := q.resultsBySide(anonymized)
	switch s.Terms.GetBreakdown() {
	case eventv1.Breakdown_BREAKDOWN_TOTAL_FIRST:
		// A missing side could be found by subtraction, and a single one would only repeat the total.
		if isComplete && len(constituencyResults) > 1 {
			result.Constituencies = constituencyResults
		}
	case eventv1.Breakdown_BREAKDOWN_CONSTITUENCIES_ONLY:
		if len(freeTexts) > 0 { // free texts are never split by constituency
			return result
		}
		result = q.withheldResult()
		if len(constituencyResults) > 0 {
			result.Telling = eventv1.AnswerTelling_ANSWER_TELLING_COUNTS
			result.Constituencies = constituencyResults
		}
	}

	return result
}

func hasCounts(result *eventv1.QuestionResult) bool {
	return result.Disclosure() == eventv1.AnswerTelling_ANSWER_TELLING_COUNTS
}

func isInexact(count *eventv1.OptionCount) bool {
	return count.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED
}

func (q *Question) withheldResult() *eventv1.QuestionResult {
	return &eventv1.QuestionResult{Question: q.Code, Telling: eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW}
}

// exactResult withholds only a result with fewer than minAnswers answers, and the quartiles of few people.
func (q *Question) exactResult(t tally, minAnswers int) *eventv1.QuestionResult {
	if int(t.respondents) < minAnswers || t.respondents == 0 {
		return q.withheldResult()
	}

	result := &eventv1.QuestionResult{
		Question: q.Code, Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS, Answered: t.respondents,
	}
	if q.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
		result.Median = median(t.numericAnswers)
		if minAnswers == minAnswersWithoutPrivacy || t.respondents >= minAnswersForQuartiles {
			result.LowerQuartile, result.UpperQuartile = Quantile(t.numericAnswers, 1, 4), Quantile(t.numericAnswers, 3, 4)
		}
	}
	for _, option := range q.Options {
		result.Counts = append(result.Counts, &eventv1.OptionCount{Option: option.Code, People: t.byOption[option.Code]})
	}

	return result
}

// resultsBySide omits each side with too few answers. isComplete is false if such a side has any.
func (q *Question) resultsBySide(anonymized *commandv1.DrawnAnswers) (results []*eventv1.ConstituencyResult, isComplete bool) {
	isComplete = true
	for _, side := range anonymized.Constituencies {
		answers := q.tally(side.Answers)
		if answers.respondents < minAnswersToPublish {
			isComplete = isComplete && answers.respondents == 0
			continue
		}

		result := q.exactResult(answers, minAnswersToPublish)
		results = append(results, &eventv1.ConstituencyResult{
			Constituency: side.Constituency, Answered: result.Answered, Counts: result.Counts, Median: result.Median,
		})
	}

	return results, isComplete
}
