package questionnaire

import (
	"strconv"
	"time"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles questionnaires and focus groups that are known only from imported minutes.

// MostSources is the maximum number of questionnaires and focus groups that the imported minutes of one meeting can
// report for one agenda item.
const MostSources = 100

// Stated is a questionnaire or focus group that was held outside Tavolo. Imported minutes state its results.
type Stated struct {
	// In is the full id of the meeting whose minutes report the questionnaire or focus group.
	In string
	// At is the time of the meeting whose minutes report the questionnaire or focus group.
	At time.Time
	// People holds the turnout (who was asked and who answered), and identifies the questionnaire or focus group.
	People *eventv1.ConsultedSource
	// Result presents the results as a closed anonymous questionnaire. Times that the minutes omit are zero.
	Result *State
}

// NewStated validates a questionnaire or focus group that imported minutes report, and converts it for storage in an
// event. It removes the counts that could reveal an individual's answer.
func NewStated(c *commandv1.NewSource) (*eventv1.StatedSource, error) {
	source := &eventv1.StatedSource{People: c.People, Title: c.Title.GetSealed(), ClosedAt: c.ClosedAt}
	if len(c.Questions) > 0 {
		set, err := newQuestionsSet(c.Questions)
		if err != nil {
			return nil, err
		}
		source.Questions = set.Questions
	}

	for _, q := range source.Questions {
		question := &Question{Code: q.Code, Kind: q.Kind, Options: optionsWithoutTitles(q)}
		if result := question.findPublishableTotal(c.Results); result != nil {
			source.Results = append(source.Results, result)
		}
	}

	if reply := c.Reply; reply != nil { // the group's reply to the respondents
		if !isOptionalDate(reply.Due) || reply.Reply == eventv1.AnswerReply_ANSWER_REPLY_UNSPECIFIED {
			return nil, decider.Refuse("command/malformed")
		}
		source.Reply = &eventv1.ReplyPublished{Reply: reply.Reply, Text: reply.Text.GetSealed(), Due: reply.Due}
		source.RepliedAt = reply.At
	}

	return source, nil
}

// FoldStated returns the questionnaires and focus groups that imported minutes report. f must be a SourcesStated event.
func FoldStated(f decider.Fact) (sources []Stated) {
	e := f.Event.GetSourcesStated()
	for _, source := range e.Sources {
		// Represent the source as a closed anonymous questionnaire that has totals only.
		turnout := source.People
		result := &State{
			Phase:     Closed,
			ClosedSeq: f.Seq,
			Title:     f.Words("title", source.Title),
			Questions: foldQuestions(f, source.Questions),
			Terms:     &eventv1.QuestionnaireOpened{Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Asked: turnout.Asked},
			Closing:   &eventv1.QuestionnaireClosed{Answered: turnout.Answered, Results: source.Results},
			Reply:     source.Reply,
			ReplyText: f.Words("text", source.Reply.GetText()),
		}
		if source.ClosedAt != nil {
			result.ClosesAt = source.ClosedAt.AsTime()
		}
		if source.RepliedAt != nil {
			result.RepliedAt = source.RepliedAt.AsTime()
		}

		sources = append(sources, Stated{In: e.Session, At: f.Event.OccurredAt.AsTime(), People: turnout, Result: result})
	}

	return sources
}

// ReleaseTotal makes a result that was counted elsewhere safe to publish: it hides the counts that could reveal a
// person's answer. It returns nil if there are fewer than five answers. A result that is already safe stays the same.
// For a numeric question, only the number of answers is kept.
func (q *Question) ReleaseTotal(total *eventv1.QuestionResult) *eventv1.QuestionResult {
	respondents := total.GetAnswered()
	if respondents < minAnswersToPublish {
		return nil
	}

	// total may already say that "almost all" chose an option, without a number. Count such an option as chosen by
	// everyone, so that a small sample is published as "almost all" again.
	countByOption := map[string]uint32{total.AlmostAll: respondents}
	for _, count := range total.Counts {
		countByOption[count.Option] = min(count.People, respondents)
		if count.Bound == eventv1.CountBound_COUNT_BOUND_ALMOST_ALL {
			countByOption[count.Option] = respondents
		}
	}

	return q.publishableResult(tally{respondents: respondents, byOption: countByOption}, minAnswersToPublish)
}

// findPublishableTotal finds the question's result in totals and makes it safe to publish (see ReleaseTotal). It
// returns nil if totals has no result for the question.
func (q *Question) findPublishableTotal(totals []*eventv1.QuestionResult) *eventv1.QuestionResult {
	if i := indexOfResult(totals, q.Code); i >= 0 {
		return q.ReleaseTotal(totals[i])
	}
	return nil
}

// Total returns the overall result of a question of a closed questionnaire. It hides the counts that could reveal a
// person's answer, even if the questionnaire is not anonymous.
func (s *State) Total(q *Question) *eventv1.QuestionResult {
	if !s.Named() { // anonymous, so the answers were counted at the close
		return q.findPublishableTotal(s.Results())
	}

	var answers []*commandv1.SecretAnswer // without their respondents, as tally expects
	for _, respondentAnswers := range s.Answers {
		for _, a := range respondentAnswers {
			answers = append(answers, &commandv1.SecretAnswer{Question: a.Question, Options: a.Options})
		}
	}

	exactResult := q.publishableResult(q.tally(answers), noPrivacyMinimum)
	return q.ReleaseTotal(exactResult) // hides the revealing counts
}

// Outline returns a question that has codes but no wording. index is its position in the questionnaire, counted from 0.
// optionCount excludes the built-in options, such as "none of these".
func Outline(index int, kind eventv1.QuestionKind, optionCount int) *Question {
	q := &eventv1.Question{Kind: kind}
	for i := range optionCount {
		q.Options = append(q.Options, &eventv1.AnswerOption{Code: strconv.Itoa(i + 1)})
	}
	return &Question{Code: "q" + strconv.Itoa(index+1), Kind: kind, Options: optionsWithoutTitles(q)}
}

// optionsWithoutTitles returns all options of a question, including the built-in ones, with no readable titles.
func optionsWithoutTitles(q *eventv1.Question) []Option { return foldOptions(decider.Fact{}, q) }
