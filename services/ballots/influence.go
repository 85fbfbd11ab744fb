package ballots

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"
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

// Answers on perceived influence are in one box for the whole department and the whole period, one entry for each person
// and meeting. Its key belongs to the id of the department. At the end of the period this service counts the answers,
// compares them with the roles that the log proves, and begins the next period of the same length.

// influenceSize is the length in bytes to which all entries are padded.
var influenceSize = paddedSize([]string{string(make([]byte, 512))}) // ids of a session and a participant

var errNoPeriod = decider.Refuse("influence/not-asked-now")

// influencePeriod returns the open period of a department and its box. Both are nil if there is none.
func (s *Service) influencePeriod(ctx context.Context, ws string) (*workspace.InfluencePeriod, *box, error) {
	last, err := s.folds.last(ctx, ws)
	if err != nil {
		return nil, nil, err
	}

	a, err := s.folds.foldAt(ctx, ws, aggregate.Key{Kind: aggregate.Workspace, ID: ws}, last)
	if err != nil || a.Workspace.Influence() == nil {
		return nil, nil, err
	}

	period := a.Workspace.Influence()
	b, err := s.boxOf(ctx, period.Box, influenceSize)
	return period, b, err
}

// submitInfluence stores a participant's answers about a meeting, which replace the earlier ones.
func (s *Service) submitInfluence(
	ctx context.Context, ws string, in aggregate.Key, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	if _, err := s.folds.decide(ctx, ws, in, cmd, s.clock()); err != nil {
		return nil, err
	}

	period, b, err := s.influencePeriod(ctx, ws)
	if err == nil && period != nil && b == nil {
		if err = s.replaceLostBox(ctx, ws, period); err == nil {
			period, b, err = s.influencePeriod(ctx, ws)
		}
	}

	if err != nil {
		return nil, err
	}
	if b == nil { // closed at this moment
		return nil, errNoPeriod
	}

	c := cmd.GetSubmitInfluence()
	err = b.put(ctx, &ballotsv1.Paper{
		Participant: in.ID + " " + c.Participant, Influence: c, Receipt: ballotReceipt(period.Box, cmd.Id),
	})
	if errors.Is(err, errOver) {
		err = errNoPeriod
	}

	return &commandv1.Receipt{}, err
}

// replaceLostBox ends a period whose key is lost, for example after a restore, and begins another one with the same end.
func (s *Service) replaceLostBox(ctx context.Context, ws string, period *workspace.InfluencePeriod) error {
	id, err := uuid.NewV7()
	if err != nil {
		return err
	}

	v, err := s.keys.make(ctx, ws, ws, s.clock())
	if err != nil {
		return err
	}

	s.logger.Error(
		"ballots: the key of the answers on perceived influence is lost; the period begins again", "workspace", ws,
	)
	_, err = s.record(ctx, ws, &commandv1.Command{
		Id: id.String(), Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK},
		Box: &commandv1.BoxWork{KeyLost: true, Box: &eventv1.Box{Id: v.box, Key: v.secret.public()}},
		Of: &commandv1.Command_CloseInfluencePeriod{
			CloseInfluencePeriod: &commandv1.CloseInfluencePeriod{Workspace: ws, NextClosesAt: timestamppb.New(period.ClosesAt)},
		},
	})

	return err
}

// reconcileInfluence closes a period at its end, completes an interrupted close, and discards the key of a period that is
// over or never began.
func (s *Service) reconcileInfluence(ctx context.Context, v *voteKey) error {
	period, b, err := s.influencePeriod(ctx, v.workspace)
	if err != nil {
		return err
	}

	now := s.clock()
	if period == nil || period.Box != v.box {
		if now.Sub(v.created) > pendingKeyTTL || s.wasUsed(ctx, v) {
			return s.discard(ctx, v.box)
		}
		return nil
	}

	if b == nil {
		return nil
	}

	if shut, err := b.isClosed(ctx); err != nil {
		return err
	} else if !shut {
		if now.Before(period.ClosesAt) {
			return nil
		}

		id, err := uuid.NewV7()
		if err != nil {
			return err
		}

		if err := b.writeMarker(ctx, &commandv1.Command{
			Id: id.String(), Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK},
			Of: &commandv1.Command_CloseInfluencePeriod{CloseInfluencePeriod: &commandv1.CloseInfluencePeriod{
				Workspace: v.workspace, NextClosesAt: timestamppb.New(nextEnd(period, now)),
			}},
		}); err != nil {
			return err
		}

		crashPoint("marker")
	}

	return s.finishInfluence(ctx, v, b)
}

// nextEnd returns the end of the next period: it has the same length, and begins where the last one was to end.
func nextEnd(period *workspace.InfluencePeriod, now time.Time) time.Time {
	next := oneLonger(period, period.ClosesAt)
	if !next.After(now) { // the server was off for a whole period
		next = oneLonger(period, now)
	}
	return next
}

// oneLonger returns the time one period after from. A period of whole months stays one, although months differ in length.
func oneLonger(period *workspace.InfluencePeriod, from time.Time) time.Time {
	const tolerance = 24 * time.Hour // a period begins when the last one was closed, which may be a little late
	for months := 1; months <= 12; months++ {
		if off := period.OpenedAt.AddDate(0, months, 0).Sub(period.ClosesAt); off.Abs() < tolerance {
			return from.AddDate(0, months, 0)
		}
	}

	length := period.ClosesAt.Sub(period.OpenedAt)
	return from.Add(max(length, length.Round(time.Hour)))
}

// wasUsed reports whether a period of the log had this box.
func (s *Service) wasUsed(ctx context.Context, v *voteKey) bool {
	last, err := s.folds.last(ctx, v.workspace)
	if err != nil {
		return false
	}

	a, err := s.folds.foldAt(ctx, v.workspace, aggregate.Key{Kind: aggregate.Workspace, ID: v.workspace}, last)
	if err != nil {
		return false
	}

	for _, p := range a.Workspace.InfluencePeriods {
		if p.Box == v.box {
			return true
		}
	}

	return false
}

// finishInfluence records the result of a closed box, begins the next period, and destroys the key and the answers.
func (s *Service) finishInfluence(ctx context.Context, v *voteKey, b *box) error {
	b.finishing.Lock()
	defer b.finishing.Unlock()

	papers, closing, err := b.readClosed(ctx)
	if err != nil {
		return err
	}

	result, err := s.countInfluence(ctx, v.workspace, papers)
	if err != nil {
		return err
	}

	next, err := s.keys.make(ctx, v.workspace, v.workspace, s.clock())
	if err != nil {
		return err
	}

	crashPoint("next key")
	closing.Box = &commandv1.BoxWork{
		Influence: &commandv1.DrawnInfluence{Box: v.box, Result: result},
		Box:       &eventv1.Box{Id: next.box, Key: next.secret.public()},
	}
	if _, err := s.record(ctx, v.workspace, closing); err != nil {
		return err
	}

	crashPoint("recorded")
	return s.discard(ctx, v.box)
}

// countInfluence counts the answers of a period. Those of erased people, and about meetings without a role in the log,
// count as far as they can be compared.
func (s *Service) countInfluence(
	ctx context.Context, ws string, papers []*ballotsv1.Paper,
) (*eventv1.InfluencePeriodClosed, error) {
	last, err := s.folds.last(ctx, ws)
	if err != nil {
		return nil, err
	}

	load := func(k aggregate.Key) (*aggregate.Aggregate, error) { return s.folds.foldAt(ctx, ws, k, last) }
	roles, answers := map[string]role.Role{}, make([]influence.Answer, 0, len(papers))
	for _, p := range papers {
		c := p.Influence
		in, err := load(aggregate.Key{Kind: aggregate.Session, ID: c.GetSession()})
		if err != nil {
			return nil, err
		}

		home, _ := in.InitiativeKey()
		group, err := load(home)
		if err != nil {
			return nil, err
		}

		if group.Initiative.Forgot(c.GetParticipant()) {
			continue
		}

		if _, known := roles[in.ID]; !known {
			if roles[in.ID], err = aggregate.EvidencedRole(in, load, s.clock()); err != nil {
				return nil, err
			}
		}

		capacity, _ := group.Initiative.Roll(c.Participant)
		answers = append(answers, influence.Answer{
			Person: home.ID + " " + group.Initiative.Person(c.Participant), Constituency: capacity.Constituency,
			Evidenced: roles[in.ID], Role: c.Role, Extent: c.Extent, Same: c.Same,
		})
	}

	department, err := load(aggregate.Key{Kind: aggregate.Workspace, ID: ws})
	if err != nil {
		return nil, err
	}

	return influence.Count(answers, department.Workspace.Threshold()), nil
}
