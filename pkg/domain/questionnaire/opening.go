package questionnaire

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/survey2025"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// open checks questions and terms. Without names it refuses a command without a box, and the ballots service then adds
// one (bus.Record).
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

	set, err := questionsSet(c.Questions)
	if err != nil {
		return nil, err
	}

	created := &eventv1.QuestionnaireCreated{Title: c.Title.GetSealed(), Item: c.Item, Repeats: c.Repeats}
	opened := &eventv1.QuestionnaireOpened{
		Anonymity: c.Anonymity, Respondents: c.Respondents, ClosesAt: c.ClosesAt, Breakdown: c.Breakdown,
	}
	facts := []proto.Message{created, set}

	switch c.Respondents {
	case eventv1.Respondents_RESPONDENTS_GROUP:
		opened.Asked = group.count(group.Members)
	case eventv1.Respondents_RESPONDENTS_PRESENT:
		created.Session, opened.Asked = c.Session, group.count(group.Present)
	case eventv1.Respondents_RESPONDENTS_LISTED:
		added, err := newRecipients(&State{}, c.Recipients, group)
		if err != nil {
			return nil, err
		}
		facts, opened.Asked = append(facts, added), countRecipients(added, group)
	case eventv1.Respondents_RESPONDENTS_LINK:
		if opened.Link = c.Link.GetSealed(); opened.Link == nil {
			return nil, decider.Refuse("command/malformed") // the gateway generates the link
		}
	default:
		return nil, decider.Refuse("command/malformed")
	}

	if opened.Breakdown != 0 && (opened.Link != nil || len(c.Recipients.GetOrganisations()) > 0) {
		return nil, decider.Refuse("questionnaire/no-constituencies")
	}

	if c.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED {
		if opened.Link != nil || c.Recipients.GetPeople() > 0 {
			return nil, decider.Refuse("questionnaire/link-with-names")
		}
		return append(facts, opened), nil
	}

	fewest, people := FewestAsked, sum(opened.Asked)
	if c.Anonymity == eventv1.Anonymity_ANONYMITY_ANONYMOUS && slices.ContainsFunc(c.Questions,
		func(q *commandv1.NewQuestion) bool {
			return q.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT
		}) {
		fewest = FewestForTexts
	}

	switch {
	case c.Anonymity == eventv1.Anonymity_ANONYMITY_UNSPECIFIED:
		return nil, decider.Refuse("command/malformed")
	case opened.Link == nil && people < uint32(fewest):
		return nil, decider.Refuse("questionnaire/too-few-asked", "fewest", strconv.Itoa(fewest))
	case box == nil:
		return nil, decider.Refuse("decision/box-missing")
	}

	opened.Box = box
	opened.EvidencedRoles = len(c.Recipients.GetOrganisations()) > 0 &&
		slices.ContainsFunc(c.Questions, func(q *commandv1.NewQuestion) bool {
			return q.SameAs == roleOfUsers && q.Kind == eventv1.QuestionKind_QUESTION_KIND_ONE
		})

	return append(facts, opened), nil
}

// checkPeriod refuses a questionnaire that would be open for too long.
func checkPeriod(from, until time.Time) error {
	if until.After(from.Add(OpenFor)) {
		return decider.Refuse("questionnaire/open-too-long",
			"most", strconv.Itoa(days(OpenFor)), "found", strconv.Itoa(days(until.Sub(from))))
	}
	return nil
}

// questionsSet checks the questions of a new questionnaire.
func questionsSet(questions []*commandv1.NewQuestion) (*eventv1.QuestionsSet, error) {
	set, answerable := &eventv1.QuestionsSet{}, 0
	howMany := decider.Refuse("questionnaire/how-many-questions",
		"most", strconv.Itoa(MostQuestions), "found", strconv.Itoa(len(questions)))
	if len(questions) > MostQuestions {
		return nil, howMany
	}

	for i, q := range questions {
		one := &eventv1.Question{Code: "q" + strconv.Itoa(i+1), Kind: q.Kind, Text: q.Text.GetSealed()}
		number, choice := strconv.Itoa(i+1), isChoice(q.Kind)
		switch {
		case q.Kind == eventv1.QuestionKind_QUESTION_KIND_UNSPECIFIED, !choice && len(q.Options) > 0:
			return nil, decider.Refuse("command/malformed")
		case one.Text == nil:
			return nil, decider.Refuse("questionnaire/question-empty", "number", number)
		case choice && (len(q.Options) < fewestOptions || len(q.Options) > MostOptions):
			return nil, decider.Refuse("questionnaire/how-many-options",
				"number", number, "fewest", strconv.Itoa(fewestOptions), "most", strconv.Itoa(MostOptions),
				"found", strconv.Itoa(len(q.Options)))
		}

		if q.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE {
			answerable++
		}

		for j, o := range q.Options {
			if o.Title.GetSealed() == nil {
				return nil, decider.Refuse("command/malformed")
			}
			one.Options = append(one.Options, &eventv1.AnswerOption{
				Code: strconv.Itoa(j + 1), Title: o.Title.GetSealed(), SameAs: o.SameAs,
			})
		}

		if !isPublished(q) {
			return nil, decider.Refuse("command/malformed")
		}

		one.SameAs = q.SameAs
		if err := addCondition(one, q, set.Questions); err != nil {
			return nil, err
		}

		set.Questions = append(set.Questions, one)
	}

	if answerable == 0 {
		return nil, howMany
	}

	return set, nil
}

// isPublished reports whether the survey of 2025 has the question and the options that a new question repeats. The log
// stores their codes in clear, so they must not be any text.
func isPublished(q *commandv1.NewQuestion) bool {
	same, ok := survey2025.Find(q.SameAs)
	return (ok || q.SameAs == "") && !slices.ContainsFunc(q.Options, func(o *commandv1.NewOption) bool {
		return o.SameAs != "" && !slices.ContainsFunc(same.Options, func(x survey2025.Option) bool {
			return x.Code == o.SameAs
		})
	})
}

// isChoice reports whether a question has options of its own.
func isChoice(kind eventv1.QuestionKind) bool {
	return kind == eventv1.QuestionKind_QUESTION_KIND_ONE || kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL
}

// addCondition adds on which options of an earlier question a question depends.
func addCondition(one *eventv1.Question, q *commandv1.NewQuestion, earlier []*eventv1.Question) error {
	if q.AskedIf == 0 && len(q.AnyOf) == 0 {
		return nil
	}
	if q.AskedIf == 0 || int(q.AskedIf) > len(earlier) || len(q.AnyOf) == 0 {
		return decider.Refuse("command/malformed")
	}

	of := earlier[q.AskedIf-1]
	for _, n := range q.AnyOf {
		code := strconv.Itoa(int(n))
		if !slices.ContainsFunc(optionsOf(decider.Fact{}, of), func(o Option) bool { return o.Code == code }) {
			return decider.Refuse("command/malformed")
		}
		one.AnyOf = append(one.AnyOf, code)
	}

	one.AskedIf = of.Code
	return nil
}

// days returns a duration in days, rounded up.
func days(d time.Duration) int { return int((d + 24*time.Hour - 1) / (24 * time.Hour)) }
