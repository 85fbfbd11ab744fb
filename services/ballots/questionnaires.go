package ballots

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/sealing"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Questionnaires without names use the same boxes as secret votes: the last answers of each respondent, a close marker,
// one closing commit, and a key that is then destroyed. This service also closes them at their closing time, because
// only it can read the answers.

// errNotOpen is the refusal of answers after the close.
var errNotOpen = decider.Refuse("questionnaire/not-open")

// isQuestionnaire reports whether a box belongs to a questionnaire. Its id has two parts, that of a decision three.
func isQuestionnaire(id string) bool { return strings.Count(id, ":") == 1 }

// answersSize returns the length in bytes to which all answers to a questionnaire are padded.
func answersSize(q *questionnaire.State) int {
	var codes []string
	size := 0
	for _, question := range q.Questions {
		if question.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT {
			size = questionnaire.MostTextBytes
		}
		codes = append(codes, question.Code)
		if question.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
			codes = append(codes, strconv.Itoa(questionnaire.MostNumber))
		}
		for _, o := range question.Options {
			codes = append(codes, o.Code)
		}
	}

	return paddedSize(codes) + size
}

// openQuestionnaire returns a questionnaire and its open box. The box is nil if the questionnaire is over. If the key of
// an open questionnaire is missing, openQuestionnaire cancels it, or replaces the box if the answers are also in files.
func (s *Service) openQuestionnaire(
	ctx context.Context, ws string, of aggregate.Key,
) (*questionnaire.State, *box, error) {
	for again := false; ; again = true {
		last, err := s.folds.last(ctx, ws)
		if err != nil {
			return nil, nil, err
		}

		a, err := s.folds.foldAt(ctx, ws, of, last)
		if err != nil || a.Questionnaire.Phase != questionnaire.Open || a.Questionnaire.Terms.Box == nil {
			return a.Questionnaire, nil, err
		}

		b, err := s.boxOf(ctx, a.Questionnaire.Terms.Box.Id, answersSize(a.Questionnaire))
		if err != nil || b != nil {
			return a.Questionnaire, b, err
		}

		if !again { // the key was destroyed only after the log had the end, unless it is lost
			continue
		}
		if !storesWholeAnswers(a.Questionnaire) {
			return nil, nil, s.cancelQuestionnaire(ctx, ws, of)
		}
		if err := s.replaceBox(ctx, ws, of); err != nil {
			return nil, nil, err
		}
	}
}

func (s *Service) cancelQuestionnaire(ctx context.Context, ws string, of aggregate.Key) error {
	id, err := uuid.NewV7()
	if err != nil {
		return err
	}

	s.logger.Error(
		"ballots: the key of a questionnaire is lost; it is cancelled and has to be repeated", "questionnaire", of.ID,
	)
	_, err = s.record(ctx, ws, &commandv1.Command{
		Id: id.String(), Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}, Correlation: bus.Correlation(ctx),
		Box: &commandv1.BoxWork{KeyLost: true},
		Of: &commandv1.Command_CancelQuestionnaire{
			CancelQuestionnaire: &commandv1.CancelQuestionnaire{Workspace: ws, Questionnaire: of.ID},
		},
	})

	return firstError(err, errKeyLost)
}

// newCommandID returns an id for a command of this service.
func newCommandID() string { return uuid.Must(uuid.NewV7()).String() }

// submit stores a respondent's answers, which replace the earlier ones. Answers sent again are stored once.
func (s *Service) submit(
	ctx context.Context, ws string, of aggregate.Key, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	q, b, err := s.openQuestionnaire(ctx, ws, of)
	if err != nil {
		return nil, err
	}

	c, receipt := cmd.GetSubmitSecretAnswers(), ballotReceipt(q.Terms.GetBox().GetId(), cmd.Id)
	code, err := s.answerCode(ctx, ws, of, c.Respondent, cmd.Box.GetCode())
	if err != nil {
		return nil, err
	}

	paper := &ballotsv1.Paper{Participant: c.Respondent, Answers: c.Answers, Receipt: receipt, Code: code}
	if b != nil && storesWholeAnswers(q) {
		b.storing.Lock()
		defer b.storing.Unlock()
	}

	if b != nil {
		if there, err := b.has(ctx, c.Respondent, receipt); err != nil || there {
			return &commandv1.Receipt{}, firstError(err, s.storeAgain(ctx, ws, of, q, b, paper))
		}
	}

	if _, err := s.folds.decide(ctx, ws, of, cmd, s.clock()); err != nil {
		return nil, err
	}
	if b == nil {
		return nil, errNotOpen
	}

	err = b.put(ctx, paper)
	if errors.Is(err, errOver) {
		err = errNotOpen
	}

	if err == nil && storesWholeAnswers(q) {
		err = s.storeAnswers(ctx, ws, of, q, b, paper)
	}

	return &commandv1.Receipt{}, err
}

// storeAgain writes the file of answers that are sent again, because a crash may have prevented it the first time.
func (s *Service) storeAgain(
	ctx context.Context, ws string, of aggregate.Key, q *questionnaire.State, b *box, p *ballotsv1.Paper,
) error {
	if !storesWholeAnswers(q) {
		return nil
	}
	if current, err := b.isCurrent(ctx, p.Participant, p.Receipt); err != nil || !current {
		return err
	}
	return s.storeAnswers(ctx, ws, of, q, b, p)
}

// answerCode returns what the box stores of a code on paper. It refuses a code of another respondent, and answers of a
// person outside the group without a code.
func (s *Service) answerCode(
	ctx context.Context, ws string, of aggregate.Key, respondent string, hash []byte,
) ([]byte, error) {
	if len(hash) == 0 {
		if questionnaire.IsOutside(respondent) {
			return nil, errCodeUnknown
		}
		return nil, nil
	}

	c, err := s.findCode(ctx, hash)
	if err != nil {
		return nil, err
	}

	if c.workspace != ws || c.decision != of.ID || c.participant != respondent {
		return nil, errCodeUnknown
	}

	return hash[:codeBytes], nil
}

// closeQuestionnaire writes the close marker, after which the box accepts no answers, and records the result.
func (s *Service) closeQuestionnaire(
	ctx context.Context, ws string, of aggregate.Key, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	_, b, err := s.openQuestionnaire(ctx, ws, of)
	if err != nil {
		return nil, err
	}

	if b == nil {
		return s.record(ctx, ws, cmd)
	}
	if err := b.writeMarker(ctx, cmd); err != nil {
		return nil, err
	}

	crashPoint("marker")
	return s.finishQuestionnaire(ctx, ws, of, b)
}

// finishQuestionnaire records the result of a closed box, and destroys the key and the answers.
func (s *Service) finishQuestionnaire(
	ctx context.Context, ws string, of aggregate.Key, b *box,
) (*commandv1.Receipt, error) {
	b.finishing.Lock()
	defer b.finishing.Unlock()

	papers, closing, err := b.readClosed(ctx)
	if err != nil {
		return nil, err
	}

	last, err := s.folds.last(ctx, ws)
	if err != nil {
		return nil, err
	}

	a, err := s.folds.foldAt(ctx, ws, of, last)
	if err != nil {
		return nil, err
	}

	if a.Questionnaire.Phase == questionnaire.Open {
		home, _ := of.InitiativeKey()
		group, err := s.folds.foldAt(ctx, ws, home, last)
		if err != nil {
			return nil, err
		}

		slices.Reverse(papers) // of a person with two participants, the last answers count
		sealed, counted := make([]questionnaire.SealedAnswers, len(papers)), map[string]bool{}
		for i, p := range papers {
			capacity, _ := group.Initiative.Roll(p.Participant)
			sealed[i] = questionnaire.SealedAnswers{
				Respondent: p.Participant, Constituency: capacity.Constituency, WithCode: len(p.Code) > 0, Answers: p.Answers,
			}
		}

		evidenced, err := s.evidencedRoles(ctx, a.Questionnaire, b)
		if err != nil {
			return nil, err
		}

		a.Questionnaire.AddRoles(sealed, evidenced)
		earlier, err := s.sealedEarlier(ctx, ws, of, a.Questionnaire, b)
		if err != nil {
			return nil, err
		}

		drawn := a.Questionnaire.Draw(append(sealed, earlier...), func(respondent string) bool {
			if respondent == "" { // from before a restore
				return true
			}
			person := group.Initiative.Person(respondent)
			again := counted[person]
			counted[person] = true
			return !again && !group.Initiative.Forgot(respondent)
		})

		closing.Box = &commandv1.BoxWork{Answers: drawn}
		if err := sealing.Seal(ctx, s.conn, ws, closing); err != nil {
			return nil, err
		}
	}

	receipt, err := s.record(ctx, ws, closing)
	if err != nil {
		return nil, err
	}

	crashPoint("recorded")
	if err := s.discard(ctx, b.vote.box); err != nil {
		s.logger.Error("ballots: the key of a questionnaire that is over is still there; it is tried again", "error", err)
	}
	if err := s.answers.remove(ws, of.ID); err != nil {
		s.logger.Error("ballots: the answers to a questionnaire that is over are still there; it is tried again", "error", err)
	}

	return receipt, nil
}

// reconcileQuestionnaire closes a questionnaire at its closing time, completes an interrupted close, and discards the
// key of a questionnaire that is over or never opened.
func (s *Service) reconcileQuestionnaire(ctx context.Context, v *voteKey) error {
	of := aggregate.Key{Kind: aggregate.Questionnaire, ID: v.decision}
	last, err := s.folds.last(ctx, v.workspace)
	if err != nil {
		return err
	}

	a, err := s.folds.foldAt(ctx, v.workspace, of, last)
	if err != nil {
		return err
	}

	q, now := a.Questionnaire, s.clock()
	mine := q.Terms.GetBox().GetId() == v.box

	over := q.Terms != nil && q.Phase != questionnaire.Open
	if !mine || over { // not its key, or not yet: replaceBox may be recording it
		if over || now.Sub(v.created) > pendingKeyTTL {
			return s.discard(ctx, v.box)
		}
		return nil
	}

	b, err := s.boxOf(ctx, v.box, answersSize(q))
	if err != nil || b == nil {
		return err
	}

	if shut, err := b.isClosed(ctx); err != nil {
		return err
	} else if shut {
		_, err = s.finishQuestionnaire(ctx, v.workspace, of, b)
		return err
	}

	if now.Before(q.ClosesAt) {
		return nil
	}

	id, err := uuid.NewV7()
	if err != nil {
		return err
	}

	_, err = s.closeQuestionnaire(ctx, v.workspace, of, &commandv1.Command{
		Id: id.String(), Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK},
		Of: &commandv1.Command_CloseQuestionnaire{
			CloseQuestionnaire: &commandv1.CloseQuestionnaire{Workspace: v.workspace, Questionnaire: of.ID},
		},
	})

	return err
}
