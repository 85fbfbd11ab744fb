package ballots

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/influence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/workspace"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// After a meeting, participants can say anonymously how much influence they felt they had ("perceived influence").
// These answers are collected over a period, such as half a year, in one ballot box for the whole department, with one
// entry for each person and meeting. The key of that box is stored under the department's workspace id. When the period
// ends, this service counts the answers, compares them with the roles that the recorded decisions show, and starts the
// next period of the same length.

// influenceSize is the length in bytes to which every answer to the influence survey is padded. The dummy option of 512
// bytes reserves room for the ids of a session and a participant.
var influenceSize = paddedSize([]string{string(make([]byte, 512))})

// errNoPeriod refuses an answer to the influence survey while that survey is not open.
var errNoPeriod = decider.Refuse("influence/not-asked-now")

// loadWorkspace returns the current state of the workspace aggregate with this id.
func (s *Service) loadWorkspace(ctx context.Context, id string) (snapshot, error) {
	return s.aggregates.latest(ctx, aggregateRef{id, aggregate.Key{Kind: aggregate.Workspace, ID: id}})
}

// loadPeriod returns the open period of the workspace's influence survey, and the ballot box with its answers. Both are
// nil if no period is open. Only the box is nil if its key is lost.
func (s *Service) loadPeriod(ctx context.Context, workspaceID string) (*workspace.InfluencePeriod, *box, error) {
	department, err := s.loadWorkspace(ctx, workspaceID)
	if err != nil || department.Workspace.Influence() == nil {
		return nil, nil, err
	}

	period := department.Workspace.Influence()
	box, err := s.findBox(ctx, period.Box, influenceSize)
	return period, box, err
}

// submitInfluence stores how much influence a participant felt they had in a meeting. It replaces their earlier answers
// about the same meeting.
func (s *Service) submitInfluence(
	ctx context.Context, session aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	if _, err := s.aggregates.decide(ctx, session, cmd, s.clock()); err != nil {
		return nil, err
	}

	period, box, err := s.loadPeriod(ctx, session.workspace)
	// Answers are collected in one ballot box per survey period. An open period without a box has lost its key.
	isKeyLost := err == nil && period != nil && box == nil
	if isKeyLost {
		if err := s.restartPeriod(ctx, session.workspace, period); err != nil {
			return nil, err
		}
		period, box, err = s.loadPeriod(ctx, session.workspace)
	}
	if err != nil || box == nil { // the period may have closed since the check above
		return nil, cmp.Or[error](err, errNoPeriod)
	}

	answer := cmd.GetSubmitInfluence()
	entryID := session.ID + " " + answer.Participant // one entry per meeting and participant
	err = box.put(ctx, &ballotsv1.Paper{
		Participant: entryID, Influence: answer, Receipt: ballotReceipt(period.Box, cmd.Id),
	})
	if errors.Is(err, errVoteOver) {
		err = errNoPeriod
	}

	return &commandv1.Receipt{}, err
}

// closePeriodCommand returns the command that closes the current period of a department's influence survey, and opens a
// new period that ends at nextEnd.
func closePeriodCommand(workspaceID string, nextEnd time.Time) *commandv1.Command {
	return asSystemCommand(&commandv1.Command{Of: &commandv1.Command_CloseInfluencePeriod{
		CloseInfluencePeriod: &commandv1.CloseInfluencePeriod{Workspace: workspaceID, NextClosesAt: timestamppb.New(nextEnd)},
	}})
}

// restartPeriod replaces a period of the influence survey whose key is lost, for example after a restore. It closes the
// period without a result, and opens a new one with a new key and the same end date.
func (s *Service) restartPeriod(ctx context.Context, workspaceID string, period *workspace.InfluencePeriod) error {
	newKey, err := s.keys.create(ctx, workspaceID, workspaceID, s.clock()) // the workspace itself owns the box
	if err != nil {
		return err
	}

	s.logger.Error("ballots: influence survey encryption key is missing; discarding its answers and restarting it",
		"workspace", workspaceID)
	closeCmd := closePeriodCommand(workspaceID, period.ClosesAt)
	closeCmd.Box = &commandv1.BoxWork{KeyLost: true, Box: newKey.publicBox()}

	_, err = s.sendToLedger(ctx, workspaceID, closeCmd)
	return err
}

// reconcileInfluence checks the key of a ballot box against the current period of the survey on perceived influence. It
// destroys the key if the key's period is over or was never opened. It closes a period that is half closed or whose
// time is up.
func (s *Service) reconcileInfluence(ctx context.Context, key *boxKey) error {
	period, box, err := s.loadPeriod(ctx, key.workspace)
	if err != nil {
		return err
	}

	now := s.clock()
	isCurrentKey := period != nil && period.Box == key.boxID
	if !isCurrentKey {
		if key.isPendingTooLong(now) || s.isKeyOfAnyPeriod(ctx, key) {
			return s.destroyBox(ctx, key.boxID)
		}
		return nil // the command that opens the key's period may still be in progress
	}
	if box == nil {
		return nil
	}

	closed, err := box.isClosed(ctx)
	if err != nil {
		return err
	}
	if !closed {
		if now.Before(period.ClosesAt) {
			return nil
		}
		closeCmd := closePeriodCommand(key.workspace, nextPeriodEnd(period, now))
		if err := box.writeMarker(ctx, closeCmd); err != nil {
			return err
		}
	}

	return s.finishPeriod(ctx, box)
}

// nextPeriodEnd returns the end of the survey period that follows current. The next period has the same length, and
// starts at the planned end of current. If such a period would be over already, it starts now instead.
func nextPeriodEnd(current *workspace.InfluencePeriod, now time.Time) time.Time {
	nextEnd := addPeriod(current, current.ClosesAt)
	if !nextEnd.After(now) { // the server was off for a whole period
		nextEnd = addPeriod(current, now)
	}
	return nextEnd
}

// addPeriod adds the length of a survey period to start. If the period lasted a whole number of months, it adds
// calendar months, so that the end dates do not drift.
func addPeriod(period *workspace.InfluencePeriod, start time.Time) time.Time {
	const tolerance = 24 * time.Hour // a period may open a little late, after the previous one has closed
	for months := 1; months <= 12; months++ {
		calendarEnd := period.OpenedAt.AddDate(0, months, 0)
		if calendarEnd.Sub(period.ClosesAt).Abs() < tolerance {
			return start.AddDate(0, months, 0)
		}
	}

	length := period.ClosesAt.Sub(period.OpenedAt)
	return start.Add(max(length, length.Round(time.Hour))) // rounds to the nearest hour, but never down
}

// isKeyOfAnyPeriod reports whether any period of the influence survey, open or closed, uses this key. It returns false
// if the log cannot be read.
func (s *Service) isKeyOfAnyPeriod(ctx context.Context, key *boxKey) bool {
	department, err := s.loadWorkspace(ctx, key.workspace)
	return err == nil && slices.ContainsFunc(department.Workspace.InfluencePeriods,
		func(period workspace.InfluencePeriod) bool { return period.Box == key.boxID })
}

// finishPeriod ends a period of the influence survey after its ballot box was closed. It counts the answers, and
// records the result and the opening of the next period in one commit. It then destroys the old key and the answers.
func (s *Service) finishPeriod(ctx context.Context, box *box) error {
	box.closeMu.Lock()
	defer box.closeMu.Unlock()

	workspaceID := box.key.workspace
	answers, closeCommand, err := box.readClosed(ctx)
	if err != nil {
		return err
	}
	result, err := s.countInfluence(ctx, workspaceID, answers)
	if err != nil {
		return err
	}

	nextKey, err := s.keys.create(ctx, workspaceID, workspaceID, s.clock()) // the workspace itself owns the box
	if err != nil {
		return err
	}
	crashPoint("next key")

	closeCommand.Box = &commandv1.BoxWork{
		Influence: &commandv1.DrawnInfluence{Box: box.key.boxID, Result: result}, // for the period that ends
		Box:       nextKey.publicBox(),                                           // for the next period
	}
	if _, err := s.sendToLedger(ctx, workspaceID, closeCommand); err != nil {
		return err
	}
	crashPoint("recorded")

	return s.destroyBox(ctx, box.key.boxID)
}

// countInfluence computes the result of a period of the influence survey, in which people say how much influence they
// felt they had in a meeting. It skips the answers of people whose data was erased.
func (s *Service) countInfluence(
	ctx context.Context, workspaceID string, entries []*ballotsv1.Paper,
) (*eventv1.InfluencePeriodClosed, error) {
	department, err := s.loadWorkspace(ctx, workspaceID)
	if err != nil {
		return nil, err
	}

	var answers []influence.Answer
	rolesBySession := map[string]role.Role{}
	for _, entry := range entries {
		influenceAnswer := entry.Influence
		session, err := department.load(aggregate.Key{Kind: aggregate.Session, ID: influenceAnswer.GetSession()})
		if err != nil {
			return nil, err
		}
		sessionSnapshot := snapshot{Aggregate: session, load: department.load}
		group, err := sessionSnapshot.loadInitiative()
		if err != nil {
			return nil, err
		}
		if group.Initiative.IsErased(influenceAnswer.GetParticipant()) {
			continue
		}

		// Look up how much say service users had in this meeting according to the log. If the log does not show that,
		// the answer still counts, but is not compared with the log.
		if _, cached := rolesBySession[session.ID]; !cached {
			if rolesBySession[session.ID], err = aggregate.EvidencedRole(session, department.load, s.clock()); err != nil {
				return nil, err
			}
		}

		enrolment, _ := group.Initiative.Roll(influenceAnswer.Participant)
		answers = append(answers, influence.Answer{
			Person:       group.ID + " " + group.Initiative.CanonicalID(influenceAnswer.Participant),
			Constituency: enrolment.Constituency,
			Evidenced:    rolesBySession[session.ID],
			Role:         influenceAnswer.Role,
			Extent:       influenceAnswer.Extent,
			Same:         influenceAnswer.Same, // would the outcome have been the same without service users?
		})
	}

	privacyThreshold := department.Workspace.Threshold()
	return influence.Count(answers, privacyThreshold), nil
}
