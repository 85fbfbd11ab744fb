package views

import (
	"context"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// listWorkingGroups answers ListWorkingGroups.
func (v *Views) listWorkingGroups(
	ctx context.Context, q *apiv1.ListWorkingGroupsRequest,
) (*apiv1.ListWorkingGroupsResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	plenary, err := v.mustFold(ctx, q.Workspace, aggregate.Session, q.Session)
	if err != nil {
		return nil, err
	}

	key, _ := plenary.InitiativeKey()
	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, key.ID)
	if err != nil {
		return nil, err
	}

	sessions, err := v.folds(ctx, q.Workspace, aggregate.Session, key.ID+":")
	if err != nil {
		return nil, err
	}

	items, err := v.folds(ctx, q.Workspace, aggregate.Item, key.ID+":")
	if err != nil {
		return nil, err
	}

	out, now := &apiv1.ListWorkingGroupsResponse{}, v.clock()
	words := v.words(q.Workspace).withConsents(home.Initiative).forGroup()

	return out, words.twice(ctx, func(open func(decider.Words) string) {
		out.Groups = nil
		for _, a := range sessions {
			if a.Session.PartOf != q.Session {
				continue
			}

			group := &apiv1.WorkingGroupView{Session: sessionOf(a, open, now), Speaker: a.Session.Speaker()}
			for _, m := range home.Initiative.Members {
				if plenary.Session.Groups[m.Participant] == a.ID && !m.Forgotten {
					group.Participants = append(group.Participants, m.Participant)
				}
			}

			for _, i := range items {
				for _, c := range i.Item.In(q.Session) {
					if c.ReportsOn == a.ID && c.Words.Sealed != nil && !c.Hidden && !c.Withdrawn {
						group.Report = open(c.Words)
					}
				}
			}

			out.Groups = append(out.Groups, group)
		}
	})
}
