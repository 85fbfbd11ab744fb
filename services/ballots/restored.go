package ballots

import (
	"context"
	"errors"
	"fmt"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/privacy/sealing"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// No backup has the key of a box, so after a restore Tavolo cannot tell who has answered, and an open questionnaire
// ends. It may have one result at most, because two would differ by the answers of single people. The list of erasures,
// which outlasts a restore, says which questionnaires have ended.

// reconcileLogs finds the open questionnaires and periods whose key is lost, so that none waits for its next request. It
// also lists the questionnaires that an earlier version has ended.
func (s *Service) reconcileLogs(ctx context.Context) error {
	workspaces, err := s.aggregates.log.Workspaces(ctx)
	for _, workspace := range workspaces {
		ids, listErr := s.aggregates.log.AggregateIDs(ctx, workspace, string(aggregate.Questionnaire))
		err = errors.Join(err, listErr, s.restartPeriodIfLost(ctx, workspace))
		for _, id := range ids {
			err = errors.Join(err, s.reconcileAnswers(ctx, aggregateRefByID(workspace, id)))
		}
	}

	return err
}

// reconcileAnswers ends a questionnaire whose key is lost, and erases the files of one that is over.
func (s *Service) reconcileAnswers(ctx context.Context, ref aggregateRef) error {
	state, _, err := s.loadQuestionnaire(ctx, ref)
	if err != nil || state.Phase == questionnaire.Open {
		return err
	}

	// A lost key has released nothing, so a restore of a better backup may still give a result.
	if state.AnswersInBackups() && !state.KeyLost {
		if err := s.listAsEnded(ref); err != nil {
			return err
		}
	}
	return s.answers.removeAll(ref)
}

func (s *Service) listAsEnded(ref aggregateRef) error {
	if err := s.erased.Add(erasurelist.Withdrawal(erasurelist.Answers, ref.workspace, ref.ID)); err != nil {
		return fmt.Errorf("ballots: list the answers to a questionnaire as erased: %w", err)
	}
	return nil
}

// endWithoutKey closes or cancels a questionnaire whose key the caller did not find. A key is destroyed only after the
// end is in the log, so it is lost if the log still shows the questionnaire as open.
func (s *Service) endWithoutKey(ctx context.Context, ref aggregateRef) error {
	s.lostKeyMu.Lock()
	defer s.lostKeyMu.Unlock()

	latest, err := s.aggregates.latest(ctx, ref)
	if err != nil || latest.Questionnaire.Phase != questionnaire.Open {
		return err
	}
	state := latest.Questionnaire

	// The copy of the list may have been behind, but the original has closed at the closing time for certain.
	hasEnded := s.erased != nil && s.erased.HasAnswers(ref.workspace, ref.ID)
	if s.isTestCopy || hasEnded || !s.clock().Before(state.ClosesAt) {
		return s.cancelWithoutKey(ctx, ref, &commandv1.BoxWork{KeyLost: true, MayHaveResult: true})
	}

	files, err := s.answers.list(ref)
	if err != nil {
		return err
	}
	answers, err := s.readOwnerless(files)
	if err != nil {
		return err
	}
	if len(answers) == 0 {
		return s.cancelWithoutKey(ctx, ref, &commandv1.BoxWork{KeyLost: true})
	}

	return s.closeWithoutKey(ctx, ref, state.AnonymizeAnswers(answers, func(string) bool { return true }))
}

func (s *Service) closeWithoutKey(ctx context.Context, ref aggregateRef, answers *commandv1.DrawnAnswers) error {
	cmd := closeQuestionnaireCommand(ref)
	cmd.Box = &commandv1.BoxWork{KeyLost: true, Answers: answers}
	if err := sealing.Seal(ctx, s.conn, ref.workspace, cmd); err != nil {
		return err
	}
	if _, err := s.sendToLedger(ctx, ref.workspace, cmd); err != nil {
		return err
	}

	s.logger.Warn("ballots: the key of a questionnaire is lost, as after a restore; closed it with the stored answers",
		"workspace", ref.workspace, "questionnaire", ref.ID, "answers", answers.Answered)
	return s.listAsEnded(ref)
}

func (s *Service) cancelWithoutKey(ctx context.Context, ref aggregateRef, reason *commandv1.BoxWork) error {
	cmd := asSystemCommand(commandv1.NewCommand(
		&commandv1.CancelQuestionnaire{Workspace: ref.workspace, Questionnaire: ref.ID}))
	cmd.Box = reason
	if _, err := s.sendToLedger(ctx, ref.workspace, cmd); err != nil {
		return err
	}

	s.logger.Warn("ballots: the key of a questionnaire is lost, as after a restore; cancelled it",
		"workspace", ref.workspace, "questionnaire", ref.ID, "may_have_result", reason.MayHaveResult)
	return nil
}

// readOwnerless leaves out the files that do not open.
func (s *Service) readOwnerless(files []answerFile) (answers []questionnaire.SealedAnswers, err error) {
	opened, damaged, err := s.answers.readAll(files)
	if len(damaged) > 0 {
		s.logger.Warn("ballots: answers do not open, and the result leaves them out",
			"questionnaire", damaged[0].ID, "answers", len(damaged))
	}

	for _, stored := range opened {
		answers = append(answers, questionnaire.SealedAnswers{
			Constituency: stored.Constituency, WithCode: stored.WithCode, Answers: stored.Answers,
		})
	}
	return answers, err
}
