package ballots

import (
	"cmp"
	"context"
	"errors"
	"strconv"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/privacy/sealing"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Questionnaires that are answered without names use the same ballot boxes as secret votes. The box keeps the latest
// answers of each respondent. At the close, one commit records the result, and the key is destroyed. This service, and
// not the clerk, closes such a questionnaire at its closing time, because only this service can decrypt the answers.

// errQuestionnaireOver refuses answers that arrive after the questionnaire has closed.
var errQuestionnaireOver = decider.Refuse("questionnaire/not-open")

// paddedAnswersSize returns the length in bytes to which every response to a questionnaire is padded. It is enough for
// the longest possible response.
func paddedAnswersSize(state *questionnaire.State) int {
	var possibleValues []string
	textBytes := 0
	for _, question := range state.Questions {
		possibleValues = append(possibleValues, question.Code)
		switch question.Kind {
		case eventv1.QuestionKind_QUESTION_KIND_TEXT:
			textBytes = questionnaire.MostTextBytes // one limit for all texts together
		case eventv1.QuestionKind_QUESTION_KIND_NUMBER:
			possibleValues = append(possibleValues, strconv.Itoa(questionnaire.MostNumber))
		}
		for _, option := range question.Options {
			possibleValues = append(possibleValues, option.Code)
		}
	}

	return paddedSize(possibleValues) + textBytes
}

// loadQuestionnaire first ends an open questionnaire whose key is lost. The box is nil if the questionnaire is not open
// or has none.
func (s *Service) loadQuestionnaire(ctx context.Context, ref aggregateRef) (*questionnaire.State, *ballotBox, error) {
	for {
		latestState, err := s.aggregates.latest(ctx, ref)
		if err != nil {
			return nil, nil, err
		}

		state := latestState.Questionnaire
		if state.Phase != questionnaire.Open || state.Terms.Box == nil {
			return state, nil, nil
		}
		if box, err := s.findBox(ctx, state.Terms.Box.Id, paddedAnswersSize(state)); err != nil || box != nil {
			return state, box, err
		}

		if err := s.endWithoutKey(ctx, ref); err != nil {
			return nil, nil, err
		}
	}
}

// The answers go into a ballot box, like secret ballots, and into a file, which backups include. Repeating the same
// command changes nothing.
func (s *Service) submitAnswers(
	ctx context.Context, ref aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	questionnaireState, answerBox, err := s.loadQuestionnaire(ctx, ref)
	if err != nil {
		return nil, err
	}

	submission := cmd.GetSubmitSecretAnswers()
	entry := &storedBallot{
		Participant: submission.Respondent, Answers: submission.Answers,
		Receipt: ballotReceipt(questionnaireState.Terms.GetBox().GetId(), cmd.Id),
	}
	if entry.Code, err = s.checkCode(ctx, ref, entry.Participant, cmd.Box.GetCode()); err != nil {
		return nil, err
	}
	// A respondent from outside the group needs a printed code.
	if entry.Code == nil && questionnaire.IsOutside(entry.Participant) {
		return nil, errCodeUnknown
	}

	if answerBox == nil { // the questionnaire is not open; the domain rules may give a more specific reason
		_, err := s.aggregates.decide(ctx, ref, cmd, s.clock())
		return nil, cmp.Or[error](err, errQuestionnaireOver)
	}
	if !questionnaireState.AnswersInBackups() {
		return &commandv1.Receipt{}, s.putAnswers(ctx, ref, answerBox, cmd, entry)
	}

	answerBox.answersMu.Lock()
	defer answerBox.answersMu.Unlock()
	if err := s.putAnswers(ctx, ref, answerBox, cmd, entry); err != nil {
		return nil, err
	}

	// Write the file for a repeated command too, because a crash may have prevented it the first time. Skip it only if
	// newer answers have replaced these.
	if isLatest, err := answerBox.isLatestReceipt(ctx, entry.Participant, entry.Receipt); err != nil || !isLatest {
		return &commandv1.Receipt{}, err
	}

	files, err := s.loadMirror(ctx, ref, answerBox)
	if err != nil {
		return nil, err
	}
	return &commandv1.Receipt{}, files.write(entry)
}

// putAnswers does nothing if the box already has answers with the same receipt.
func (s *Service) putAnswers(
	ctx context.Context, ref aggregateRef, box *ballotBox, cmd *commandv1.Command, entry *storedBallot,
) error {
	if isRetry, err := box.hasReceipt(ctx, entry.Participant, entry.Receipt); err != nil || isRetry {
		return err
	}
	if _, err := s.aggregates.decide(ctx, ref, cmd, s.clock()); err != nil {
		return err
	}

	err := box.put(ctx, entry)
	if errors.Is(err, errVoteOver) {
		return errQuestionnaireOver
	}
	if err == nil {
		s.announceTurnout(ref)
	}

	return err
}

// closeQuestionnaire writes a marker to the ballot box, after which the box accepts no answers, and then records the
// result. Without an open box, it just forwards cmd to the ledger.
func (s *Service) closeQuestionnaire(
	ctx context.Context, ref aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	_, box, err := s.loadQuestionnaire(ctx, ref)
	if err != nil {
		return nil, err
	}
	if box == nil {
		return s.sendToLedger(ctx, ref.workspace, cmd)
	}

	if err := box.writeMarker(ctx, cmd); err != nil {
		return nil, err
	}

	return s.finishQuestionnaire(ctx, ref, box)
}

// finishQuestionnaire counts the answers in a closed ballot box and records the result. It then destroys the key and
// the box. Overwriting the files takes longer, so it leaves them to reconcileAnswers.
func (s *Service) finishQuestionnaire(
	ctx context.Context, ref aggregateRef, box *ballotBox,
) (*commandv1.Receipt, error) {
	box.closeMu.Lock()
	defer box.closeMu.Unlock()

	answers, closeCmd, err := box.readClosed(ctx)
	if err != nil {
		return nil, err
	}
	state, err := s.aggregates.latest(ctx, ref)
	if err != nil {
		return nil, err
	}

	// Unless the result is already recorded, count the answers and encrypt their texts.
	if state.Questionnaire.Phase == questionnaire.Open {
		if closeCmd.Box, err = s.countAnswers(ctx, state, box, answers); err != nil {
			return nil, err
		}
		if err := sealing.Seal(ctx, s.conn, ref.workspace, closeCmd); err != nil {
			return nil, err
		}
	}

	receipt, err := s.sendToLedger(ctx, ref.workspace, closeCmd)
	if err != nil {
		return nil, err
	}
	crashPoint("recorded")

	if err := s.listAsEnded(ref); err != nil {
		s.logger.Error("ballots: failed to note the close for a restore; will retry", "error", err)
	}
	if err := s.destroyBox(ctx, box.key.boxID); err != nil {
		s.logger.Error("ballots: failed to destroy the key of a closed questionnaire; will retry", "error", err)
	}
	s.wake()

	return receipt, nil
}

func (s *Service) countAnswers(
	ctx context.Context, state loadedAggregate, box *ballotBox, entries []*storedBallot,
) (*commandv1.BoxWork, error) {
	files, err := s.loadMirror(ctx, aggregateRef{box.key.workspace, state.Key}, box)
	if err != nil {
		return nil, err
	}

	var answers []questionnaire.SealedAnswers
	for _, entry := range latestOfEachPerson(entries, files.group) {
		member, _ := files.group.LookUpMember(entry.Participant)
		answers = append(answers, questionnaire.SealedAnswers{
			Respondent: entry.Participant, Constituency: member.Constituency, WithCode: len(entry.Code) > 0,
			Answers: entry.Answers,
		})
	}

	// A survey may compare its answers with how much say service users really had in each department's decisions.
	rolesByDepartment, err := s.fetchRecordedRoles(ctx, state.Questionnaire, box)
	if err != nil {
		return nil, err
	}
	state.Questionnaire.AddRoles(answers, rolesByDepartment)

	ownerless, err := files.ownerless(ctx)
	if err != nil {
		return nil, err
	}
	restored, err := s.readOwnerless(ownerless)
	if err != nil {
		return nil, err
	}

	isIncluded := func(respondent string) bool { return !files.group.IsErased(respondent) }
	anonymized := state.Questionnaire.AnonymizeAnswers(append(answers, restored...), isIncluded)
	return &commandv1.BoxWork{Answers: anonymized}, nil
}

// reconcileQuestionnaire does the periodic upkeep for a key that encrypts a questionnaire's answers. It destroys the
// key if the questionnaire is over or does not use this key. It closes the questionnaire if its time is up, or if an
// earlier close was interrupted.
func (s *Service) reconcileQuestionnaire(ctx context.Context, key *ballotBoxKey) error {
	questionnaireRef := aggregateRefByID(key.workspace, key.ownerID)
	latestState, err := s.aggregates.latest(ctx, questionnaireRef)
	if err != nil {
		return err
	}

	state := latestState.Questionnaire
	isOver := state.Terms != nil && state.Phase != questionnaire.Open // Terms are set when the questionnaire opens
	isKeyOfCurrentBox := state.Terms.GetBox().GetId() == key.boxID
	if isOver {
		return s.destroyBox(ctx, key.boxID)
	}
	if !isKeyOfCurrentBox {
		if key.isPendingTooLong(s.clock()) {
			return s.destroyBox(ctx, key.boxID)
		}
		return nil // the command that opens or replaces the box may still be in progress
	}

	answerBox, err := s.findBox(ctx, key.boxID, paddedAnswersSize(state))
	if err != nil || answerBox == nil {
		return err
	}

	closed, err := answerBox.isClosed(ctx)
	switch {
	case err != nil:
		return err
	case closed:
		_, err = s.finishQuestionnaire(ctx, questionnaireRef, answerBox)
	case !s.clock().Before(state.ClosesAt):
		_, err = s.closeQuestionnaire(ctx, questionnaireRef, closeQuestionnaireCommand(questionnaireRef))
	case state.AnswersInBackups():
		err = s.repairAnswerFiles(ctx, questionnaireRef, answerBox)
	}

	return err
}

func closeQuestionnaireCommand(ref aggregateRef) *commandv1.Command {
	return asSystemCommand(commandv1.NewCommand(
		&commandv1.CloseQuestionnaire{Workspace: ref.workspace, Questionnaire: ref.ID}))
}
