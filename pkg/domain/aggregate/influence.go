package aggregate

import (
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/influence"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// checkInfluence refuses answers about a meeting whose participants are not asked, and answers of others.
func checkInfluence(in *Aggregate, c *commandv1.SubmitInfluence, load Load, now time.Time) error {
	w, err := load(Key{Workspace, c.Workspace})
	if err != nil {
		return err
	}

	decisions, err := ClosedDecisions(in, load)
	if err != nil {
		return err
	}

	if open := w.Workspace.Influence(); open == nil || !now.Before(open.ClosesAt) {
		return decider.Refuse("influence/not-asked-now")
	}

	return influence.Check(c, in.Session, len(decisions) > 0, now)
}

// ClosedDecisions returns the decisions that a meeting took.
func ClosedDecisions(in *Aggregate, load Load) (all []*Aggregate, err error) {
	for _, id := range in.Session.Votes {
		d, err := load(Key{Decision, id})
		if err != nil {
			return nil, err
		}
		if d.Decision.Phase == decision.Closed {
			all = append(all, d)
		}
	}

	return all, nil
}

// EvidencedRole returns the role that the record proves for the people who use the services, in the decisions of a meeting.
func EvidencedRole(in *Aggregate, load Load, now time.Time) (role.Role, error) {
	decisions, err := ClosedDecisions(in, load)
	if err != nil {
		return "", err
	}

	var roles []role.Role
	for _, d := range decisions {
		var x *item.State
		if d.Decision.Item != "" {
			a, err := load(Key{Item, d.Decision.Item})
			if err != nil {
				return "", err
			}
			x = a.Item
		}

		if j, known := role.JudgeOf(role.NewCase(d.Decision, x, in.Session, now), role.StrictUsers); known {
			roles = append(roles, j.Role)
		}
	}

	return influence.MeetingRole(roles), nil
}
