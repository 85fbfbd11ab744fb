package questionnaire

import (
	"strconv"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Answer is a participant's answer to one question.
type Answer struct {
	// Question is the code of the question.
	Question string
	// Options holds the codes of the chosen options.
	Options []string
	Text    decider.Words
	// Number is the answer to a numeric question, or nil.
	Number *uint32
}

// submit records non-anonymous answers. A command without answers withdraws the earlier ones, which is also allowed
// after the close.
func (s *State) submit(c *commandv1.SubmitAnswers, group Group, now time.Time) (proto.Message, error) {
	isWithdrawal := len(c.Answers) == 0
	switch {
	case !s.RecordsNames():
		return nil, decider.Refuse("questionnaire/without-names")
	case s.Phase == Cancelled, !isWithdrawal && !s.isOpen(now):
		return nil, decider.Refuse("questionnaire/not-open")
	case !s.MayAnswer(c.Respondent, group):
		return nil, decider.Refuse("questionnaire/not-asked")
	case isWithdrawal && len(s.Answers[c.Respondent]) == 0:
		return nil, nil
	case isWithdrawal:
		return s.withdrawal(c.Respondent), nil
	}

	submitted := &eventv1.AnswersSubmitted{Respondent: c.Respondent, Unfinished: c.Unfinished}
	submitted.DestroyedKeys = s.textKeys(c.Respondent) // makes the respondent's previous free texts unreadable
	optionsByQuestion := map[string][]string{}
	for _, answer := range c.Answers {
		_, isRepeated := optionsByQuestion[answer.Question]
		encryptedText := answer.Text.GetSealed()
		isValid := s.isValidAnswer(answer.Question, answer.Options, encryptedText != nil, answer.Number)
		if answer.By != c.Respondent || isRepeated || !isValid {
			return nil, decider.Refuse("questionnaire/answer-malformed")
		}
		optionsByQuestion[answer.Question] = answer.Options
		submitted.Answers = append(submitted.Answers, &eventv1.NamedAnswer{
			Question: answer.Question, Options: answer.Options, Text: encryptedText,
			By: answer.By, Number: answer.Number,
		})
	}

	return submitted, s.checkConditions(optionsByQuestion)
}

func (s *State) withdrawal(respondent string) *eventv1.AnswersWithdrawn {
	return &eventv1.AnswersWithdrawn{Respondent: respondent, DestroyedKeys: s.textKeys(respondent)}
}

func (s *State) textKeys(respondent string) [][]byte {
	var texts []*eventv1.Sealed
	for _, a := range s.Answers[respondent] {
		texts = append(texts, a.Text.Sealed)
	}
	return decider.Keys(texts...)
}

// The ballots service has verified the code, if there is one.
func (s *State) checkAnonymousAnswers(
	c *commandv1.SubmitSecretAnswers, hasCode bool, group Group, now time.Time,
) error {
	switch {
	case s.RecordsNames():
		return decider.Refuse("questionnaire/with-names")
	case !s.isOpen(now):
		return decider.Refuse("questionnaire/not-open")
	case !s.MayAnswer(c.Respondent, group):
		return decider.Refuse("questionnaire/not-asked")
	case s.takesOnlyCodes() && !hasCode:
		return decider.Refuse("questionnaire/only-codes")
	}

	optionsByQuestion := map[string][]string{}
	for _, answer := range c.Answers {
		_, isRepeated := optionsByQuestion[answer.Question]
		if isRepeated || !s.isValidAnswer(answer.Question, answer.Options, answer.Words != "", answer.Number) {
			return decider.Refuse("questionnaire/answer-malformed")
		}
		optionsByQuestion[answer.Question] = answer.Options
	}
	if err := CheckTexts(c.Answers); err != nil {
		return err
	}

	return s.checkConditions(optionsByQuestion)
}

// CheckTexts checks the length of a respondent's anonymous free-text answers, both one by one and in total.
func CheckTexts(answers []*commandv1.SecretAnswer) error {
	totalBytes := 0
	for _, answer := range answers {
		totalBytes += len(answer.Words)
		if excess := utf8.RuneCountInString(answer.Words) - MostCharacters; excess > 0 {
			return decider.Refuse("questionnaire/text-too-long", "over", strconv.Itoa(excess))
		}
	}

	if excess := totalBytes - MostTextBytes; excess > 0 {
		return decider.Refuse("questionnaire/texts-too-long", "over", strconv.Itoa(excess))
	}

	return nil
}

// checkConditions returns an error if a respondent answered a follow-up question that should not have been shown to
// them. optionsByQuestion holds their chosen options, and must have an entry for every answered question.
func (s *State) checkConditions(optionsByQuestion map[string][]string) error {
	for _, q := range s.Questions {
		if _, answered := optionsByQuestion[q.Code]; answered && !q.IsAsked(optionsByQuestion) {
			return decider.Refuse("questionnaire/answer-malformed")
		}
	}
	return nil
}

func (s *State) isValidAnswer(questionCode string, chosenOptions []string, hasText bool, number *uint32) bool {
	i := s.questionIndex(questionCode)
	return i >= 0 && s.Questions[i].Accepts(chosenOptions, hasText, number)
}
