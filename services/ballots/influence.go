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

// Answers on perceived influence are in one box for the whole department and the whole period, one entry for each
// person and meeting. Its key belongs to the id of the department. At the end of the period this service counts the
// answers, compares them with the roles that the log proves, and begins the next period of the same length.

// influenceSize is the length in bytes to which all entries are padded.
var influenceSize = paddedSize([]string{string(make([]byte, 512))}) // ids of a session and a participant

var errNoPeriod = decider.Refuse("influence/not-asked-now")

func (s *Service) loadDepartment(ctx context.Context, id string) (snapshot, error) {
	return s.folds.current(ctx, aggregateRef{id, aggregate.Key{Kind: aggregate.Workspace, ID: id}})
}

// loadPeriod returns the open period of a department, or nil, and its box unless the key is missing.
func (s *Service) loadPeriod(ctx context.Context, workspaceID string) (*workspace.InfluencePeriod, *box, error) {
	department, err := s.loadDepartment(ctx, workspaceID)
	if err != nil || department.Workspace.Influence() == nil {
		return nil, nil, err
	}

	period := department.Workspace.Influence()
	box, err := s.findBox(ctx, period.Box, influenceSize)
	return period, box, err
}

// submitInfluence stores a participant's answers about a meeting, which replace the earlier ones.
func (s *Service) submitInfluence(
	ctx context.Context, session aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	if _, err := s.folds.decide(ctx, session, cmd, s.clock()); err != nil {
		return nil, err
	}

	period, box, err := s.loadPeriod(ctx, session.workspace)
	isKeyLost := err == nil && period != nil && box == nil
	if isKeyLost {
		if err := s.restartPeriod(ctx, session.workspace, period); err != nil {
			return nil, err
		}
		period, box, err = s.loadPeriod(ctx, session.workspace)
	}
	if err != nil || box == nil { // closed at this moment
		return nil, cmp.Or[error](err, errNoPeriod)
	}

	submission := cmd.GetSubmitInfluence()
	err = box.put(ctx, &ballotsv1.Paper{
		Participant: session.ID + " " + submission.Participant, Influence: submission,
		Receipt: ballotReceipt(period.Box, cmd.Id),
	})
	if errors.Is(err, errVoteOver) {
		err = errNoPeriod
	}

	return &commandv1.Receipt{}, err
}

// closePeriodCommand returns the command that closes a department's period and opens the next one.
func closePeriodCommand(workspaceID string, nextEnd time.Time) *commandv1.Command {
	return asClerk(&commandv1.Command{Of: &commandv1.Command_CloseInfluencePeriod{
		CloseInfluencePeriod: &commandv1.CloseInfluencePeriod{Workspace: workspaceID, NextClosesAt: timestamppb.New(nextEnd)},
	}})
}

// restartPeriod ends a period whose key is lost, for example after a restore, and begins another with the same end.
func (s *Service) restartPeriod(ctx context.Context, workspaceID string, period *workspace.InfluencePeriod) error {
	key, err := s.keys.create(ctx, workspaceID, workspaceID, s.clock())
	if err != nil {
		return err
	}

	s.logger.Error("ballots: the key of the answers on perceived influence is lost; the period begins again",
		"workspace", workspaceID)
	closing := closePeriodCommand(workspaceID, period.ClosesAt)
	closing.Box = &commandv1.BoxWork{KeyLost: true, Box: key.publicBox()}

	_, err = s.record(ctx, workspaceID, closing)
	return err
}

// reconcileInfluence closes a period at its end, completes an interrupted close, and discards the key of a period that
// is over or never began.
func (s *Service) reconcileInfluence(ctx context.Context, key *voteKey) error {
	period, box, err := s.loadPeriod(ctx, key.workspace)
	if err != nil {
		return err
	}

	now := s.clock()
	isCurrentKey := period != nil && period.Box == key.box
	if !isCurrentKey && (key.isOverdue(now) || s.hadPeriod(ctx, key)) {
		return s.discard(ctx, key.box)
	}
	if !isCurrentKey || box == nil {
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
		if err := box.writeMarker(ctx, closePeriodCommand(key.workspace, nextEnd(period, now))); err != nil {
			return err
		}
	}

	return s.finishPeriod(ctx, box)
}

// nextEnd returns the end of the next period: it has the same length, and begins where the last one was to end.
func nextEnd(period *workspace.InfluencePeriod, now time.Time) time.Time {
	next := addPeriod(period, period.ClosesAt)
	if !next.After(now) { // the server was off for a whole period
		next = addPeriod(period, now)
	}
	return next
}

// addPeriod adds the period's length to from. A period of whole months is added as calendar months.
func addPeriod(period *workspace.InfluencePeriod, from time.Time) time.Time {
	const tolerance = 24 * time.Hour // a period begins when the last one was closed, which may be a little late
	for months := 1; months <= 12; months++ {
		if period.OpenedAt.AddDate(0, months, 0).Sub(period.ClosesAt).Abs() < tolerance {
			return from.AddDate(0, months, 0)
		}
	}

	length := period.ClosesAt.Sub(period.OpenedAt)
	return from.Add(max(length, length.Round(time.Hour)))
}

// hadPeriod reports whether a period in the log had this key. It returns false if the log cannot be read.
func (s *Service) hadPeriod(ctx context.Context, key *voteKey) bool {
	department, err := s.loadDepartment(ctx, key.workspace)
	return err == nil && slices.ContainsFunc(department.Workspace.InfluencePeriods,
		func(period workspace.InfluencePeriod) bool { return period.Box == key.box })
}

// finishPeriod records the result of a closed box, begins the next period, and destroys the key and the answers.
func (s *Service) finishPeriod(ctx context.Context, box *box) error {
	box.finishing.Lock()
	defer box.finishing.Unlock()

	workspaceID := box.key.workspace
	papers, closing, err := box.readClosed(ctx)
	if err != nil {
		return err
	}
	result, err := s.countInfluence(ctx, workspaceID, papers)
	if err != nil {
		return err
	}

	nextKey, err := s.keys.create(ctx, workspaceID, workspaceID, s.clock())
	if err != nil {
		return err
	}
	crashPoint("next key")

	closing.Box = &commandv1.BoxWork{
		Influence: &commandv1.DrawnInfluence{Box: box.key.box, Result: result}, Box: nextKey.publicBox(),
	}
	if _, err := s.record(ctx, workspaceID, closing); err != nil {
		return err
	}
	crashPoint("recorded")

	return s.discard(ctx, box.key.box)
}

// countInfluence counts the answers of a period, without those of erased people. An answer about a meeting without an
// evidenced role is left out only of the comparisons with that role.
func (s *Service) countInfluence(
	ctx context.Context, workspaceID string, papers []*ballotsv1.Paper,
) (*eventv1.InfluencePeriodClosed, error) {
	department, err := s.loadDepartment(ctx, workspaceID)
	if err != nil {
		return nil, err
	}

	var answers []influence.Answer
	roles := map[string]role.Role{} // by session
	for _, paper := range papers {
		submission := paper.Influence
		session, err := department.load(aggregate.Key{Kind: aggregate.Session, ID: submission.GetSession()})
		if err != nil {
			return nil, err
		}
		group, err := snapshot{session, department.load}.loadGroup()
		if err != nil {
			return nil, err
		}
		if group.Initiative.Forgot(submission.GetParticipant()) {
			continue
		}

		if _, cached := roles[session.ID]; !cached {
			if roles[session.ID], err = aggregate.EvidencedRole(session, department.load, s.clock()); err != nil {
				return nil, err
			}
		}

		capacity, _ := group.Initiative.Roll(submission.Participant)
		answers = append(answers, influence.Answer{
			Person: group.ID + " " + group.Initiative.Person(submission.Participant), Constituency: capacity.Constituency,
			Evidenced: roles[session.ID], Role: submission.Role, Extent: submission.Extent, Same: submission.Same,
		})
	}

	return influence.Count(answers, department.Workspace.Threshold()), nil
}
