package questionnaire

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Evolve applies one event to the state. Texts in events are encrypted, so the state keeps references to them, which
// f.Words creates.
func Evolve(s *State, f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_QuestionnaireCreated:
		created := e.QuestionnaireCreated
		s.Item, s.Session, s.Repeats = created.Item, created.Session, created.Repeats
		s.Title, s.Purpose = f.SealedText("title", created.Title), f.SealedText("purpose", created.Purpose)
		s.Sender, s.ReplyTo = f.SealedText("sender", created.Sender), f.SealedText("reply_to", created.ReplyTo)
	case *eventv1.Event_QuestionsSet:
		s.Questions = questionsFromEvent(f, e.QuestionsSet.Questions)
	case *eventv1.Event_QuestionnaireOpened:
		s.Phase, s.Terms = Open, e.QuestionnaireOpened
		s.OpenedAt, s.ClosesAt = at, e.QuestionnaireOpened.ClosesAt.AsTime()
		s.Link = f.SealedText("link", e.QuestionnaireOpened.Link)
		s.ClosedSeq = f.Seq // provisional: a non-anonymous questionnaire can expire without a closing event
	case *eventv1.Event_AnswerBoxReplaced:
		s.BoxReplacedAt = at
		s.Terms = proto.CloneOf(s.Terms)
		s.Terms.Box = e.AnswerBoxReplaced.Box
	case *eventv1.Event_ThemesRecorded:
		if s.Themes == nil {
			s.Themes = map[string]*Themes{}
		}
		s.Themes[e.ThemesRecorded.Question] = FoldThemes(f)
	case *eventv1.Event_AnswersSubmitted:
		s.foldAnswers(e.AnswersSubmitted, f)
	case *eventv1.Event_AnswersWithdrawn:
		withdrawnID := e.AnswersWithdrawn.Respondent
		delete(s.Answers, withdrawnID)
		delete(s.submissions, withdrawnID)
		s.Respondents = slices.DeleteFunc(s.Respondents, func(respondent string) bool { return respondent == withdrawnID })
	case *eventv1.Event_AnswerTextDeleted:
		s.foldDeletedText(e.AnswerTextDeleted)
	case *eventv1.Event_AnswersForgotten:
		s.clearPersonalAnswers()
	case *eventv1.Event_RecipientsAdded:
		s.applyRecipientsAdded(e.RecipientsAdded, f)
	case *eventv1.Event_AnswerCodesGiven:
		if s.Codes == nil {
			s.Codes = map[string]uint64{}
		}
		for _, respondent := range e.AnswerCodesGiven.Respondents {
			s.Codes[respondent] = f.Seq
		}
	case *eventv1.Event_ClosingTimeMoved:
		s.ClosesAt = e.ClosingTimeMoved.ClosesAt.AsTime()
	case *eventv1.Event_WordingCorrected:
		s.foldCorrection(e.WordingCorrected, f)
	case *eventv1.Event_ReminderRequested:
		s.RemindedAt = append(slices.Clip(s.RemindedAt), at)
	case *eventv1.Event_QuestionnaireClosed:
		s.foldClosed(e.QuestionnaireClosed, f)
	case *eventv1.Event_QuestionnaireCancelled:
		s.Phase, s.KeyLost = Cancelled, e.QuestionnaireCancelled.KeyLost
		s.MayHaveResult = e.QuestionnaireCancelled.MayHaveResult
		s.CancelledBecause = f.SealedText("reason", e.QuestionnaireCancelled.Reason)
	case *eventv1.Event_ReplyPublished:
		s.Reply, s.ReplyText, s.RepliedAt = e.ReplyPublished, f.SealedText("text", e.ReplyPublished.Text), at
	}
}

func (s *State) foldAnswers(e *eventv1.AnswersSubmitted, f decider.Fact) {
	if s.Answers == nil {
		s.Answers = map[string][]Answer{}
	}
	if s.submissions == nil {
		s.submissions = map[string]submission{}
	}
	if _, ok := s.Answers[e.Respondent]; !ok {
		s.Respondents = append(s.Respondents, e.Respondent)
	}

	answers := make([]Answer, len(e.Answers))
	for i, a := range e.Answers {
		freeTextRef := f.SealedText("text", a.Text).By(e.Respondent)
		answers[i] = Answer{Question: a.Question, Options: a.Options, Text: freeTextRef, Number: a.Number}
	}
	s.Answers[e.Respondent] = answers
	s.submissions[e.Respondent] = submission{seq: f.Seq, unfinished: e.Unfinished}
}

func (s *State) foldClosed(e *eventv1.QuestionnaireClosed, f decider.Fact) {
	s.Phase, s.Closing, s.ClosedSeq = Closed, e, f.Seq
	s.Rows = f.SealedText("rows", e.Rows)

	if closedAt := f.Event.OccurredAt.AsTime(); closedAt.Before(s.ClosesAt) {
		s.ClosesAt = closedAt
	}

	s.Texts = map[string][]decider.Words{}
	for _, result := range e.Results {
		for _, answer := range result.Texts {
			s.Texts[result.Question] = append(s.Texts[result.Question], f.SealedText("text", answer.Text))
		}
	}
}
