package ballots

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/influence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// After a meeting, participants can say anonymously how much influence they felt they had ("perceived influence").
// These answers are collected over a period, such as half a year, in one ballot box for the whole department, with one
// entry for each person and meeting. The key of that box is stored under the department's workspace id. When the period
// ends, this service counts the answers, compares them with the roles that the recorded decisions show, and starts the
// next period of the same length.

// influenceAnswerBytes is the length to which every answer to the influence survey is padded. It is the size of a
// ballot plus 512 bytes for a session id and a participant id.
var influenceAnswerBytes = paddedSize([]string{string(make([]byte, 512))})

// errNoPeriod refuses an answer to the influence survey while that survey is not open.
var errNoPeriod = decider.Refuse("influence/not-asked-now")

func (s *Service) loadWorkspace(ctx context.Context, id string) (loadedAggregate, error) {
	return s.aggregates.latest(ctx, aggregateRef{id, aggregate.Key{Kind: aggregate.Workspace, ID: id}})
}

// loadPeriod returns the open period of the workspace's influence survey, and the ballot box with its answers. Both are
// nil if no period is open. Only the box is nil if its key is lost.
func (s *Service) loadPeriod(ctx context.Context, workspaceID string) (*workspace.InfluencePeriod, *ballotBox, error) {
	department, err := s.loadWorkspace(ctx, workspaceID)
	if err != nil || department.Workspace.Influence() == nil {
		return nil, nil, err
	}

	openPeriod := department.Workspace.Influence()
	answerBox, err := s.findBox(ctx, openPeriod.Box, influenceAnswerBytes)
	return openPeriod, answerBox, err
}

// submitInfluence replaces their earlier answers about the same meeting.
func (s *Service) submitInfluence(
	ctx context.Context, session aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	if _, err := s.aggregates.decide(ctx, session, cmd, s.clock()); err != nil {
		return nil, err
	}

	surveyPeriod, answerBox, err := s.loadPeriod(ctx, session.workspace)
	if err != nil || answerBox == nil { // the period may have closed since decide accepted the command
		return nil, cmp.Or[error](err, errNoPeriod)
	}

	answer := cmd.GetSubmitInfluence()
	entryID := session.ID + " " + answer.Participant // one entry per meeting and participant
	err = answerBox.put(ctx, &storedBallot{          // answers are stored like a ballot, with entryID as the voter
		Participant: entryID, Influence: answer, Receipt: ballotReceipt(surveyPeriod.Box, cmd.Id),
	})
	if errors.Is(err, errVoteOver) {
		err = errNoPeriod
	}

	return &commandv1.Receipt{}, err
}

func closePeriodCommand(workspaceID string, nextEnd time.Time) *commandv1.Command {
	return asSystemCommand(&commandv1.Command{Of: &commandv1.Command_CloseInfluencePeriod{
		CloseInfluencePeriod: &commandv1.CloseInfluencePeriod{Workspace: workspaceID, NextClosesAt: timestamppb.New(nextEnd)},
	}})
}

// restartPeriodIfLost closes a period whose key is lost, as in a restore, without a result. The next one has the full
// length, because the result of a short one could cover a single meeting.
func (s *Service) restartPeriodIfLost(ctx context.Context, workspaceID string) error {
	period, box, err := s.loadPeriod(ctx, workspaceID)
	if err != nil || period == nil || box != nil {
		return err
	}

	newKey, err := s.keys.create(ctx, workspaceID, workspaceID, s.clock()) // the second id is the key's owner
	if err != nil {
		return err
	}

	s.logger.Warn("ballots: key for survey answers is lost; discarding the answers and restarting the survey",
		"workspace", workspaceID)
	closeCmd := closePeriodCommand(workspaceID, addPeriod(period, s.clock()))
	closeCmd.Box = &commandv1.BoxWork{KeyLost: true, Box: newKey.idAndPublicKey()}

	_, err = s.sendToLedger(ctx, workspaceID, closeCmd)
	return err
}

// reconcileInfluence does the periodic upkeep for one encryption key of the survey that asks participants how much
// influence they had. The survey runs in periods, each with its own key. If the key's period is over or was never
// opened, the key is destroyed. If the period is due, or its close was interrupted, the period is closed.
func (s *Service) reconcileInfluence(ctx context.Context, key *ballotBoxKey) error {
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
		if err := box.writeMarker(ctx, closePeriodCommand(key.workspace, nextPeriodEnd(period, now))); err != nil {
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

// isKeyOfAnyPeriod reports whether the event log records a survey period, open or closed, whose answers this key
// encrypts. If the log cannot be read, it returns false, so that the caller does not destroy the key for this reason.
func (s *Service) isKeyOfAnyPeriod(ctx context.Context, key *ballotBoxKey) bool {
	department, err := s.loadWorkspace(ctx, key.workspace)
	return err == nil && slices.ContainsFunc(department.Workspace.InfluencePeriods,
		func(period workspace.InfluencePeriod) bool { return period.Box == key.boxID })
}

// finishPeriod ends a period of the influence survey after its ballot box was closed. It counts the answers, and
// records the result and the opening of the next period in one commit. It then destroys the old key and the answers.
func (s *Service) finishPeriod(ctx context.Context, box *ballotBox) error {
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

	nextKey, err := s.keys.create(ctx, workspaceID, workspaceID, s.clock())
	if err != nil {
		return err
	}
	crashPoint("next key")

	closeCommand.Box = &commandv1.BoxWork{
		Influence: &commandv1.DrawnInfluence{Box: box.key.boxID, Result: result},
		Box:       nextKey.idAndPublicKey(),
	}
	if _, err := s.sendToLedger(ctx, workspaceID, closeCommand); err != nil {
		return err
	}
	crashPoint("recorded")

	return s.destroyBox(ctx, box.key.boxID)
}

// countInfluence skips the answers of people whose data was erased.
func (s *Service) countInfluence(
	ctx context.Context, workspaceID string, entries []*storedBallot,
) (*eventv1.InfluencePeriodClosed, error) {
	workspaceState, err := s.loadWorkspace(ctx, workspaceID)
	if err != nil {
		return nil, err
	}

	var answers []influence.Answer
	rolesBySession := map[string]role.Role{}
	for _, entry := range entries {
		influenceAnswer := entry.Influence
		session, err := workspaceState.load(aggregate.Key{Kind: aggregate.Session, ID: influenceAnswer.GetSession()})
		if err != nil {
			return nil, err
		}
		loadedSession := loadedAggregate{Aggregate: session, load: workspaceState.load}
		initiative, err := loadedSession.loadInitiative()
		if err != nil {
			return nil, err
		}
		if initiative.Initiative.IsErased(influenceAnswer.GetParticipant()) {
			continue
		}

		// Look up how much say service users had in this meeting according to the log. If the log does not show that,
		// the answer still counts, but is not compared with the log.
		if _, cached := rolesBySession[session.ID]; !cached {
			if rolesBySession[session.ID], err = aggregate.EvidencedRole(session, workspaceState.load, s.clock()); err != nil {
				return nil, err
			}
		}

		member, _ := initiative.Initiative.LookUpMember(influenceAnswer.Participant)
		answers = append(answers, influence.Answer{
			Person:       initiative.ID + " " + initiative.Initiative.CanonicalID(influenceAnswer.Participant),
			Constituency: member.Constituency,
			Evidenced:    rolesBySession[session.ID],
			Role:         influenceAnswer.Role,
			Extent:       influenceAnswer.Extent,
			Same:         influenceAnswer.Same,
		})
	}

	return influence.Count(answers, workspaceState.Workspace.Threshold()), nil
}
