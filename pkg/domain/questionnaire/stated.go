package questionnaire

import (
	"strconv"
	"time"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles questionnaires and focus groups that are known only from imported minutes.

// MostSources is an upper limit for imported minutes. The minutes of one meeting can report at most this many
// questionnaires and focus groups ("sources" of opinion) for one agenda item.
const MostSources = 100

// Stated is an imported consultation: a questionnaire or focus group that was held outside Tavolo. Its results are
// known only as stated in the minutes of a meeting.
type Stated struct {
	// In is a full meeting id. The results of this imported consultation are stated in that meeting's minutes.
	In string
	// At is the time of a meeting. The results of this imported consultation are stated in that meeting's minutes.
	At time.Time
	// People says who was asked and who answered in this imported consultation. It also identifies the consultation.
	People *eventv1.ConsultedSource
	// Result holds the results of this imported consultation, in the form of a closed anonymous questionnaire. Times
	// that the imported minutes omit are zero.
	Result *State
}

// Consultation returns the id of the questionnaire or focus group, with who was asked and who answered.
func (s Stated) Consultation() *eventv1.ConsultedSource { return s.People }

// NewStated validates an imported consultation: a questionnaire or focus group whose results are stated in the minutes
// of a meeting. It returns the form that is stored in an event, without the counts that could reveal a person's answer.
func NewStated(c *commandv1.NewSource) (*eventv1.StatedSource, error) {
	consultation := &eventv1.StatedSource{People: c.People, Title: c.Title.GetSealed(), ClosedAt: c.ClosedAt}
	if len(c.Questions) > 0 {
		questionsEvent, err := newQuestionsSet(c.Questions)
		if err != nil {
			return nil, err
		}
		consultation.Questions = questionsEvent.Questions
	}

	for _, q := range consultation.Questions {
		question := &Question{Code: q.Code, Kind: q.Kind, Options: optionsWithoutTitles(q)}
		if result := question.findPublishableTotal(c.Results); result != nil {
			consultation.Results = append(consultation.Results, result)
		}
	}

	if reply := c.Reply; reply != nil {
		if !isOptionalDate(reply.Due) || reply.Reply == eventv1.AnswerReply_ANSWER_REPLY_UNSPECIFIED {
			return nil, decider.Refuse("command/malformed")
		}
		consultation.Reply = &eventv1.ReplyPublished{Reply: reply.Reply, Text: reply.Text.GetSealed(), Due: reply.Due}
		consultation.RepliedAt = reply.At
	}

	return consultation, nil
}

// FoldStated reads the imported consultations (type Stated) from f, which must be a SourcesStated event. Each is a
// questionnaire or focus group whose results are stated in the minutes of a meeting. Stated.In is that meeting's id.
func FoldStated(f decider.Fact) (sources []Stated) {
	e := f.Event.GetSourcesStated()
	for _, source := range e.Sources {
		turnout := source.People
		// Represent the source as a closed anonymous questionnaire that has totals only.
		result := &State{
			Phase:     Closed,
			ClosedSeq: f.Seq,
			Title:     f.SealedText("title", source.Title),
			Questions: questionsFromEvent(f, source.Questions),
			Terms:     &eventv1.QuestionnaireOpened{Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Asked: turnout.Asked},
			Closing:   &eventv1.QuestionnaireClosed{Answered: turnout.Answered, Results: source.Results},
			Reply:     source.Reply,
			ReplyText: f.SealedText("text", source.Reply.GetText()),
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

// ReleaseTotal takes the overall result of a question, for example from imported minutes, and returns a version that is
// safe to publish. It hides the counts that could reveal a person's answer. It returns nil if there are fewer than five
// answers. A result that is already safe stays the same. For a numeric question, only the number of answers is kept.
func (q *Question) ReleaseTotal(total *eventv1.QuestionResult) *eventv1.QuestionResult {
	respondents := total.GetAnswered()
	if respondents < minAnswersToPublish {
		return nil
	}

	// The input may say only that "almost all" chose an option. Give that option the full number of respondents,
	// which is published as "almost all" again.
	countByOption := map[string]uint32{total.AlmostAll: respondents}
	for _, count := range total.Counts {
		countByOption[count.Option] = min(count.People, respondents)
		if count.Bound == eventv1.CountBound_COUNT_BOUND_ALMOST_ALL {
			countByOption[count.Option] = respondents
		}
	}

	return q.masked(q.exactResult(tally{respondents: respondents, byOption: countByOption}, minAnswersToPublish))
}

func (q *Question) findPublishableTotal(totals []*eventv1.QuestionResult) *eventv1.QuestionResult {
	if i := indexOfResult(totals, q.Code); i >= 0 {
		return q.ReleaseTotal(totals[i])
	}
	return nil
}

// Total returns the overall result of a question of a closed questionnaire, for a minutes file. It is nil if there are
// fewer than five answers, which a file cannot state.
func (s *State) Total(q *Question) *eventv1.QuestionResult {
	if !s.RecordsNames() { // anonymous answers were already counted at the close
		results := s.Results()
		if i := indexOfResult(results, q.Code); i >= 0 && results[i].Answered >= minAnswersToPublish {
			return results[i]
		}
		return nil
	}

	var answers []*commandv1.SecretAnswer
	for _, respondentAnswers := range s.Answers {
		for _, a := range respondentAnswers {
			answers = append(answers, &commandv1.SecretAnswer{Question: a.Question, Options: a.Options})
		}
	}

	if result := q.exactResult(q.tally(answers), minAnswersToPublish); hasCounts(result) {
		return result
	}
	return nil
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

// optionsWithoutTitles returns all options of a question, including the built-in ones, for callers that need only the
// codes. It passes an empty event (Fact), so the encrypted titles in the result cannot be decrypted.
func optionsWithoutTitles(q *eventv1.Question) []Option { return optionsFromEvent(decider.Fact{}, q) }
