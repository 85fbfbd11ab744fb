package ballots

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/sealing"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Questionnaires without names use the same boxes as secret votes: the last answers of each respondent, a close marker,
// one closing commit, and a key that is then destroyed. This service also closes them at their closing time, because
// only it can read the answers.

// errQuestionnaireOver is the refusal of answers after the close.
var errQuestionnaireOver = decider.Refuse("questionnaire/not-open")

// answersSize returns the length in bytes to which all answers to a questionnaire are padded.
func answersSize(form *questionnaire.State) int {
	var codes []string
	textBytes := 0
	for _, question := range form.Questions {
		codes = append(codes, question.Code)
		switch question.Kind {
		case eventv1.QuestionKind_QUESTION_KIND_TEXT:
			textBytes = questionnaire.MostTextBytes
		case eventv1.QuestionKind_QUESTION_KIND_NUMBER:
			codes = append(codes, strconv.Itoa(questionnaire.MostNumber))
		}
		for _, option := range question.Options {
			codes = append(codes, option.Code)
		}
	}

	return paddedSize(codes) + textBytes
}

// loadQuestionnaire returns a questionnaire and its open box, which is nil if the questionnaire is over. If the key of
// an open questionnaire is lost, it cancels the questionnaire, or replaces the box if the answers are also in files.
func (s *Service) loadQuestionnaire(ctx context.Context, ref aggregateRef) (*questionnaire.State, *box, error) {
	for attempt := 1; ; attempt++ {
		state, err := s.folds.current(ctx, ref)
		if err != nil {
			return nil, nil, err
		}

		form := state.Questionnaire
		if form.Phase != questionnaire.Open || form.Terms.Box == nil {
			return form, nil, nil
		}
		if box, err := s.findBox(ctx, form.Terms.Box.Id, answersSize(form)); err != nil || box != nil {
			return form, box, err
		}

		if attempt == 1 { // a key is destroyed only after the close is recorded, so read the event log again
			continue
		}
		if !storesWholeAnswers(form) {
			return nil, nil, s.cancelQuestionnaire(ctx, ref)
		}
		if err := s.replaceBox(ctx, ref); err != nil {
			return nil, nil, err
		}
	}
}

func (s *Service) cancelQuestionnaire(ctx context.Context, ref aggregateRef) error {
	s.logger.Error("ballots: the key of a questionnaire is lost; it is cancelled and has to be repeated",
		"questionnaire", ref.ID)
	return s.recordKeyLost(ctx, ref, &commandv1.Command{Of: &commandv1.Command_CancelQuestionnaire{
		CancelQuestionnaire: &commandv1.CancelQuestionnaire{Workspace: ref.workspace, Questionnaire: ref.ID},
	}})
}

// submitAnswers stores a respondent's answers, which replace the earlier ones. Answers sent again are stored once.
func (s *Service) submitAnswers(
	ctx context.Context, ref aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	form, box, err := s.loadQuestionnaire(ctx, ref)
	if err != nil {
		return nil, err
	}

	submission := cmd.GetSubmitSecretAnswers()
	paper := &ballotsv1.Paper{
		Participant: submission.Respondent, Answers: submission.Answers,
		Receipt: ballotReceipt(form.Terms.GetBox().GetId(), cmd.Id),
	}
	if paper.Code, err = s.checkCode(ctx, ref, paper.Participant, cmd.Box.GetCode()); err != nil {
		return nil, err
	}
	if paper.Code == nil && questionnaire.IsOutside(paper.Participant) {
		return nil, errCodeUnknown
	}

	if box == nil { // prefer the more specific refusal of the rules
		_, err := s.folds.decide(ctx, ref, cmd, s.clock())
		return nil, cmp.Or[error](err, errQuestionnaireOver)
	}
	if !storesWholeAnswers(form) {
		return &commandv1.Receipt{}, s.putAnswers(ctx, ref, box, cmd, paper)
	}

	box.storing.Lock()
	defer box.storing.Unlock()
	if err := s.putAnswers(ctx, ref, box, cmd, paper); err != nil {
		return nil, err
	}

	// Answers that are sent again are written again, because a crash may have prevented it the first time.
	if current, err := box.isCurrent(ctx, paper.Participant, paper.Receipt); err != nil || !current {
		return &commandv1.Receipt{}, err
	}

	return &commandv1.Receipt{}, s.writeAnswerFile(ctx, ref, box, paper)
}

// putAnswers checks answers against the rules and puts them into the box, unless it has them already.
func (s *Service) putAnswers(
	ctx context.Context, ref aggregateRef, box *box, cmd *commandv1.Command, paper *ballotsv1.Paper,
) error {
	if stored, err := box.hasReceipt(ctx, paper.Participant, paper.Receipt); err != nil || stored {
		return err
	}
	if _, err := s.folds.decide(ctx, ref, cmd, s.clock()); err != nil {
		return err
	}

	err := box.put(ctx, paper)
	if errors.Is(err, errVoteOver) {
		return errQuestionnaireOver
	}

	return err
}

// closeQuestionnaire writes the close marker, after which the box accepts no answers, and records the result.
func (s *Service) closeQuestionnaire(
	ctx context.Context, ref aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	_, box, err := s.loadQuestionnaire(ctx, ref)
	if err != nil {
		return nil, err
	}
	if box == nil {
		return s.record(ctx, ref.workspace, cmd)
	}

	if err := box.writeMarker(ctx, cmd); err != nil {
		return nil, err
	}

	return s.finishQuestionnaire(ctx, ref, box)
}

// finishQuestionnaire records the result of a closed box, and destroys the key and the answers.
func (s *Service) finishQuestionnaire(ctx context.Context, ref aggregateRef, box *box) (*commandv1.Receipt, error) {
	box.finishing.Lock()
	defer box.finishing.Unlock()

	papers, closing, err := box.readClosed(ctx)
	if err != nil {
		return nil, err
	}
	state, err := s.folds.current(ctx, ref)
	if err != nil {
		return nil, err
	}

	if state.Questionnaire.Phase == questionnaire.Open {
		if closing.Box, err = s.countAnswers(ctx, state, box, papers); err != nil {
			return nil, err
		}
		if err := sealing.Seal(ctx, s.conn, ref.workspace, closing); err != nil {
			return nil, err
		}
	}

	receipt, err := s.record(ctx, ref.workspace, closing)
	if err != nil {
		return nil, err
	}
	crashPoint("recorded")

	if err := s.discard(ctx, box.key.box); err != nil {
		s.logger.Error("ballots: failed to destroy the key of a closed questionnaire; will retry", "error", err)
	}
	if err := s.answers.removeAll(ref); err != nil {
		s.logger.Error("ballots: failed to erase the answers to a closed questionnaire; will retry", "error", err)
	}

	return receipt, nil
}

// countAnswers returns the result of the answers in a box and of those from before a restore.
func (s *Service) countAnswers(
	ctx context.Context, state snapshot, box *box, papers []*ballotsv1.Paper,
) (*commandv1.BoxWork, error) {
	group, err := state.loadGroup()
	if err != nil {
		return nil, err
	}

	var answers []questionnaire.SealedAnswers
	for _, p := range slices.Backward(papers) { // if a person has two seats, their latest answers count
		capacity, _ := group.Initiative.Roll(p.Participant)
		answers = append(answers, questionnaire.SealedAnswers{
			Respondent: p.Participant, Constituency: capacity.Constituency, WithCode: len(p.Code) > 0, Answers: p.Answers,
		})
	}

	rolesByDepartment, err := s.evidencedRoles(ctx, state.Questionnaire, box)
	if err != nil {
		return nil, err
	}
	state.Questionnaire.AddRoles(answers, rolesByDepartment)

	restored, err := s.readRestoredAnswers(ctx, aggregateRef{box.key.workspace, state.Key}, box)
	if err != nil {
		return nil, err
	}

	counted := map[string]bool{}
	shouldCount := func(respondent string) bool {
		if respondent == "" { // from before a restore
			return true
		}
		person := group.Initiative.Person(respondent)
		isFirst := !counted[person]
		counted[person] = true
		return isFirst && !group.Initiative.Forgot(respondent)
	}

	return &commandv1.BoxWork{Answers: state.Questionnaire.Draw(append(answers, restored...), shouldCount)}, nil
}

// reconcileQuestionnaire closes a questionnaire at its closing time, completes an interrupted close, and discards the
// key of a questionnaire that is over or never opened.
func (s *Service) reconcileQuestionnaire(ctx context.Context, key *voteKey) error {
	ref := boxOwner(key.workspace, key.decision)
	state, err := s.folds.current(ctx, ref)
	if err != nil {
		return err
	}

	form := state.Questionnaire
	isOver := form.Terms != nil && form.Phase != questionnaire.Open
	isCurrentKey := form.Terms.GetBox().GetId() == key.box
	if isOver || (!isCurrentKey && key.isOverdue(s.clock())) {
		return s.discard(ctx, key.box)
	}
	if !isCurrentKey { // the opening, or the replacement of the box, may still be recorded
		return nil
	}

	box, err := s.findBox(ctx, key.box, answersSize(form))
	if err != nil || box == nil {
		return err
	}

	closed, err := box.isClosed(ctx)
	switch {
	case err != nil:
		return err
	case closed:
		_, err = s.finishQuestionnaire(ctx, ref, box)
	case !s.clock().Before(form.ClosesAt):
		_, err = s.closeQuestionnaire(ctx, ref, asClerk(&commandv1.Command{Of: &commandv1.Command_CloseQuestionnaire{
			CloseQuestionnaire: &commandv1.CloseQuestionnaire{Workspace: ref.workspace, Questionnaire: ref.ID},
		}}))
	}

	return err
}
