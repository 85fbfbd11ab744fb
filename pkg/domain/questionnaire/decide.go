package questionnaire

import (
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Decide returns the events that a command causes, or refuses the command. It honours the command's OccurredAt only for
// imports, because other senders could use it to evade a deadline.
func Decide(s *State, cmd *commandv1.Command, group Group, now time.Time) ([]*eventv1.Event, error) {
	if cmd.OccurredAt != nil && cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT {
		now = cmd.OccurredAt.AsTime()
	}
	at := timestamppb.New(now)

	if c := cmd.GetOpenQuestionnaire(); c != nil {
		if s.Phase != Unknown {
			return nil, decider.Refuse("questionnaire/already-open")
		}
		payloads, err := open(c, cmd.Box.GetBox(), group, now)
		if err != nil {
			return nil, err
		}
		return decider.Events(at, payloads...), nil
	}
	if s.Phase == Unknown {
		return nil, decider.Refuse("questionnaire/unknown")
	}

	wrapInEvent := decider.Emitter(at)
	events, err := wrapInEvent(s.dispatch(cmd, group, now))
	if err != nil {
		return nil, err
	}

	// Submitting no answers withdraws the earlier ones. If the person also answered under a duplicate participant id,
	// withdraw those answers too, or they would count again.
	if c := cmd.GetSubmitAnswers(); c != nil && len(c.Answers) == 0 {
		for _, duplicateID := range s.duplicateRespondents(c.Respondent, group) {
			events = append(events, eventv1.NewEvent(at, s.withdrawal(duplicateID)))
		}
	}

	return events, nil
}

// dispatch passes a command for an existing questionnaire to its handler. It returns the payload of one event, or nil
// if nothing changes. The ballots service keeps anonymous answers in an encrypted store, called a box. cmd.Box holds
// the data that this service attached to the command.
func (s *State) dispatch(cmd *commandv1.Command, group Group, now time.Time) (proto.Message, error) {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_SubmitAnswers:
		return s.submit(c.SubmitAnswers, group, now)
	case *commandv1.Command_SubmitSecretAnswers: // only validated here; the ballots service stores the answers
		return nil, s.checkAnonymousAnswers(c.SubmitSecretAnswers, len(cmd.Box.GetCode()) > 0, group, now)
	case *commandv1.Command_AddRecipients:
		return s.addRecipients(c.AddRecipients, group, now)
	case *commandv1.Command_GiveAnswerCodes:
		return s.giveCodes(c.GiveAnswerCodes, group, now)
	case *commandv1.Command_MoveClosingTime:
		return s.moveClosingTime(c.MoveClosingTime.ClosesAt, now)
	case *commandv1.Command_CorrectWording:
		return s.correct(c.CorrectWording, now)
	case *commandv1.Command_RemindRespondents:
		return s.remind(now)
	case *commandv1.Command_CloseQuestionnaire:
		return s.close(cmd.Box, group)
	case *commandv1.Command_CancelQuestionnaire:
		return s.cancel(c.CancelQuestionnaire, cmd.Box)
	case *commandv1.Command_RecordThemes:
		return s.recordThemes(c.RecordThemes, s.HasEnded(now))
	case *commandv1.Command_DeleteAnswerText:
		return s.deleteText(c.DeleteAnswerText)
	case *commandv1.Command_ForgetAnswers:
		return s.forget(now)
	case *commandv1.Command_PublishReply:
		return s.publishReply(c.PublishReply, now)
	}

	return nil, decider.Refuse("questionnaire/not-its-command")
}

func (s *State) moveClosingTime(closesAt *timestamppb.Timestamp, now time.Time) (proto.Message, error) {
	switch {
	case !s.isOpen(now):
		return nil, decider.Refuse("questionnaire/not-open")
	case closesAt == nil || !closesAt.AsTime().After(now):
		return nil, decider.Refuse("questionnaire/closing-time")
	}
	if err := checkPeriod(s.OpenedAt, closesAt.AsTime()); err != nil {
		return nil, err
	}

	return &eventv1.ClosingTimeMoved{ClosesAt: closesAt}, nil
}

// close handles the CloseQuestionnaire command, and records the publishable result.
//
// The ballots service keeps anonymous answers in an encrypted store, called a box. The parameter box holds the
// contents of that box, without the respondents' ids. If they are missing, close fails with decision/box-closed, and
// bus.Record resends the command through the ballots service.
func (s *State) close(box *commandv1.BoxWork, group Group) (proto.Message, error) {
	anonymized := box.GetAnswers()
	switch {
	case s.Phase == Closed:
		return nil, nil
	case s.Phase != Open:
		return nil, decider.Refuse("questionnaire/not-open")
	case s.RecordsNames(): // not anonymous, so the answers are already in the state
		answersByPerson := s.OncePerPerson(group.Person).Answers
		return &eventv1.QuestionnaireClosed{Answered: uint32(len(answersByPerson))}, nil
	case anonymized.GetBox() != s.Terms.Box.GetId():
		return nil, decider.Refuse("decision/box-closed")
	}

	closed := &eventv1.QuestionnaireClosed{
		Answered: anonymized.Answered, WithCode: anonymized.WithCode, Results: s.Release(anonymized),
		Rows: anonymized.Rows.GetSealed(), Roles: anonymized.Roles, Areas: anonymized.Areas, LeftOut: anonymized.LeftOut,
		AfterRestore: box.KeyLost,
	}

	// Count again how many people were asked, because some may have been added since the opening.
	switch s.Terms.Respondents {
	case eventv1.Respondents_RESPONDENTS_PRESENT:
		closed.Asked = group.countByConstituency(group.Present)
	case eventv1.Respondents_RESPONDENTS_GROUP:
		closed.Asked = group.countByConstituency(group.Members)
	case eventv1.Respondents_RESPONDENTS_LISTED:
		recipients := &eventv1.RecipientsAdded{Participants: s.Participants, People: uint32(len(s.Outside))}
		closed.Asked = countRecipients(recipients, group)
	}

	return closed, nil
}

// cancel requires a reason, unless the encryption key of the answers was lost.
func (s *State) cancel(c *commandv1.CancelQuestionnaire, box *commandv1.BoxWork) (proto.Message, error) {
	switch {
	case s.Phase != Open:
		return nil, decider.Refuse("questionnaire/not-open")
	case !box.GetKeyLost() && c.Reason.GetSealed() == nil:
		return nil, decider.Refuse("questionnaire/reason-missing")
	}

	return &eventv1.QuestionnaireCancelled{
		Reason: c.Reason.GetSealed(), KeyLost: box.GetKeyLost(), MayHaveResult: box.GetMayHaveResult(),
	}, nil
}

func (s *State) publishReply(c *commandv1.PublishReply, now time.Time) (proto.Message, error) {
	switch {
	case !s.HasEnded(now):
		return nil, decider.Refuse("questionnaire/reply-too-early")
	case c.Reply == eventv1.AnswerReply_ANSWER_REPLY_UNSPECIFIED, c.Text.GetSealed() == nil:
		return nil, decider.Refuse("questionnaire/reply-incomplete")
	case !isOptionalDate(c.Due):
		return nil, decider.Refuse("command/malformed")
	}

	return &eventv1.ReplyPublished{Reply: c.Reply, Text: c.Text.GetSealed(), Due: c.Due}, nil
}

func isOptionalDate(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return text == "" || err == nil
}
