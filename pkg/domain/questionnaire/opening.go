package questionnaire

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/survey2025"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// open handles the OpenQuestionnaire command, which creates a questionnaire and opens it for answers.
//
// box is the encrypted store for anonymous answers. If it is needed but nil, open fails with decision/box-missing, and
// bus.Record resends the command through the ballots service, which creates the box.
func open(c *commandv1.OpenQuestionnaire, box *eventv1.Box, group Group, now time.Time) ([]proto.Message, error) {
	closesAt := c.ClosesAt.AsTime()
	switch {
	case c.Title.GetSealed() == nil:
		return nil, decider.Refuse("questionnaire/title-missing")
	case c.ClosesAt == nil || !closesAt.After(now):
		return nil, decider.Refuse("questionnaire/closing-time")
	}

	if err := checkPeriod(now, closesAt); err != nil {
		return nil, err
	}
	if err := checkCodesArePossible(c); err != nil {
		return nil, err
	}

	questionsSet, err := newQuestionsSet(c.Questions)
	if err != nil {
		return nil, err
	}

	created := &eventv1.QuestionnaireCreated{
		Title: c.Title.GetSealed(), Item: c.Item, Repeats: c.Repeats,
		Sender: c.Sender.GetSealed(), Purpose: c.Purpose.GetSealed(), ReplyTo: c.ReplyTo.GetSealed(),
	}
	opened := &eventv1.QuestionnaireOpened{
		Anonymity: c.Anonymity, Respondents: c.Respondents, ClosesAt: c.ClosesAt, Breakdown: c.Breakdown, Way: WayOf(c),
	}

	payloads := []proto.Message{created, questionsSet}
	switch c.Respondents {
	case eventv1.Respondents_RESPONDENTS_GROUP:
		opened.Asked = group.countByConstituency(group.Members)
	case eventv1.Respondents_RESPONDENTS_PRESENT:
		created.Session = c.Session
		opened.Asked = group.countByConstituency(group.Present)
	case eventv1.Respondents_RESPONDENTS_LISTED:
		recipients, err := new(State).recipientsAddedEvent(c.Recipients, group)
		if err != nil {
			return nil, err
		}
		payloads = append(payloads, recipients)
		opened.Asked = countRecipients(recipients, group)
	case eventv1.Respondents_RESPONDENTS_LINK:
		opened.Link = c.Link.GetSealed()
		if opened.Link == nil {
			return nil, decider.Refuse("command/malformed") // the gateway should have generated the link
		}
	default:
		return nil, decider.Refuse("command/malformed")
	}

	hasPublicLink := opened.Link != nil
	wantsResultsByConstituency := opened.Breakdown != eventv1.Breakdown_BREAKDOWN_UNSPECIFIED
	constituenciesUnknown := hasPublicLink || len(c.Recipients.GetOrganisations()) > 0
	if wantsResultsByConstituency && constituenciesUnknown {
		return nil, decider.Refuse("questionnaire/no-constituencies")
	}

	isAnonymous := c.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED
	hasUnidentifiedPeople := hasPublicLink || c.Recipients.GetPeople() > 0
	if isAnonymous {
		if err := setUpAnonymity(opened, c, box); err != nil {
			return nil, err
		}
	} else if hasUnidentifiedPeople {
		return nil, decider.Refuse("questionnaire/link-with-names")
	}

	return append(payloads, opened), nil
}

func setUpAnonymity(openingEvent *eventv1.QuestionnaireOpened, c *commandv1.OpenQuestionnaire, box *eventv1.Box) error {
	keepsIndividualResponses := c.Anonymity == eventv1.Anonymity_ANONYMITY_ANONYMOUS
	isFreeText := func(q *commandv1.NewQuestion) bool { return q.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT }
	minRecipients := FewestAsked
	if keepsIndividualResponses && slices.ContainsFunc(c.Questions, isFreeText) {
		minRecipients = FewestForTexts
	}

	audienceIsKnown := openingEvent.Link == nil // a public link reaches an unknown number of people
	switch {
	case c.Anonymity == eventv1.Anonymity_ANONYMITY_UNSPECIFIED:
		return decider.Refuse("command/malformed")
	case audienceIsKnown && totalPeople(openingEvent.Asked) < uint32(minRecipients):
		return decider.Refuse("questionnaire/too-few-asked", "fewest", strconv.Itoa(minRecipients))
	case box == nil:
		return decider.Refuse("decision/box-missing")
	}
	openingEvent.Box = box

	hasRoleQuestion := slices.ContainsFunc(c.Questions, func(q *commandv1.NewQuestion) bool {
		return q.SameAs == roleQuestionCode && q.Kind == eventv1.QuestionKind_QUESTION_KIND_ONE
	})
	// This flag warns the departments that their answers to that question will be compared with their event logs.
	openingEvent.EvidencedRoles = hasRoleQuestion && len(c.Recipients.GetOrganisations()) > 0

	return nil
}

func checkPeriod(from, until time.Time) error {
	if until.After(from.Add(OpenFor)) {
		return decider.Refuse("questionnaire/open-too-long",
			"most", strconv.Itoa(wholeDays(OpenFor)), "found", strconv.Itoa(wholeDays(until.Sub(from))))
	}
	return nil
}

func newQuestionsSet(questions []*commandv1.NewQuestion) (*eventv1.QuestionsSet, error) {
	errQuestionCount := decider.Refuse("questionnaire/how-many-questions",
		"most", strconv.Itoa(MostQuestions), "found", strconv.Itoa(len(questions)))
	if len(questions) > MostQuestions {
		return nil, errQuestionCount
	}

	event := &eventv1.QuestionsSet{}
	for _, q := range questions {
		question, err := newQuestion(q, event.Questions)
		if err != nil {
			return nil, err
		}
		event.Questions = append(event.Questions, question)
	}

	isAnswerable := func(q *eventv1.Question) bool { return q.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE }
	if !slices.ContainsFunc(event.Questions, isAnswerable) {
		return nil, errQuestionCount
	}

	return event, nil
}

func newQuestion(q *commandv1.NewQuestion, earlier []*eventv1.Question) (*eventv1.Question, error) {
	number := strconv.Itoa(len(earlier) + 1)
	needsOptions := q.Kind == eventv1.QuestionKind_QUESTION_KIND_ONE ||
		q.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	optionCountIsValid := minOptions <= len(q.Options) && len(q.Options) <= MostOptions
	lacksTitle := func(o *commandv1.NewOption) bool { return o.Title.GetSealed() == nil }
	switch {
	case q.Kind == eventv1.QuestionKind_QUESTION_KIND_UNSPECIFIED, !needsOptions && len(q.Options) > 0:
		return nil, decider.Refuse("command/malformed")
	case q.Text.GetSealed() == nil:
		return nil, decider.Refuse("questionnaire/question-empty", "number", number)
	case needsOptions && !optionCountIsValid:
		return nil, decider.Refuse("questionnaire/how-many-options",
			"number", number, "fewest", strconv.Itoa(minOptions), "most", strconv.Itoa(MostOptions),
			"found", strconv.Itoa(len(q.Options)))
	case slices.ContainsFunc(q.Options, lacksTitle), !hasValidSurveyCodes(q):
		return nil, decider.Refuse("command/malformed")
	}

	question := &eventv1.Question{Code: "q" + number, Kind: q.Kind, Text: q.Text.GetSealed(), SameAs: q.SameAs}
	for i, o := range q.Options {
		question.Options = append(question.Options, &eventv1.AnswerOption{
			Code: strconv.Itoa(i + 1), Title: o.Title.GetSealed(), SameAs: o.SameAs,
		})
	}

	err := addFollowUpCondition(question, q, earlier)
	return question, err
}

// hasValidSurveyCodes checks the optional SameAs codes, which link a question and its options to their counterparts in
// the national survey of 2025. Each code must exist there: it is stored unencrypted, so it must not be free text.
func hasValidSurveyCodes(q *commandv1.NewQuestion) bool {
	surveyQuestion, found := survey2025.Find(q.SameAs)
	if q.SameAs != "" && !found {
		return false
	}
	for _, option := range q.Options {
		hasSameCode := func(o survey2025.Option) bool { return o.Code == option.SameAs }
		if option.SameAs != "" && !slices.ContainsFunc(surveyQuestion.Options, hasSameCode) {
			return false
		}
	}
	return true
}

// A question with a condition is asked only of respondents who chose one of the trigger options in an earlier question.
func addFollowUpCondition(question *eventv1.Question, input *commandv1.NewQuestion, earlier []*eventv1.Question) error {
	parentNumber, triggerOptions := input.AskedIf, input.AnyOf
	if parentNumber == 0 && len(triggerOptions) == 0 {
		return nil
	}
	if parentNumber == 0 || int(parentNumber) > len(earlier) || len(triggerOptions) == 0 {
		return decider.Refuse("command/malformed")
	}

	parentQuestion := earlier[parentNumber-1]
	for _, optionNumber := range triggerOptions {
		code := strconv.Itoa(int(optionNumber))
		if !hasOption(optionsWithoutTitles(parentQuestion), code) {
			return decider.Refuse("command/malformed")
		}
		question.AnyOf = append(question.AnyOf, code)
	}

	question.AskedIf = parentQuestion.Code
	return nil
}

func wholeDays(d time.Duration) int { return int((d + 24*time.Hour - 1) / (24 * time.Hour)) }
