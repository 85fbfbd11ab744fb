package views

import (
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// replacements returns who replaced rules and votes after a vote, by the index of the finding. People are identified by
// their number on the roll.
func (v *Views) replacements(
	ctx context.Context, ws string, found []evidence.Finding,
) (map[int]*apiv1.Replacement, error) {
	out := map[int]*apiv1.Replacement{}
	for i, f := range found {
		r := f.Rewrite
		if r == nil {
			continue
		}

		m := &apiv1.Replacement{
			RecordedAt: timestamppb.New(r.RecordedAt), Capacity: r.Capacity, Rule: r.Rule, Votes: r.Votes,
			WithoutReason: r.Because.Sealed == nil,
		}

		for _, c := range r.Roles {
			m.Roles = append(m.Roles, &apiv1.RoleChange{Who: c.Who, Before: string(c.Before), After: string(c.After)})
		}

		if r.By != "" {
			home, err := v.today().foldOf(ctx, ws, aggregate.Key{Kind: aggregate.Initiative, ID: f.Initiative}, nil)
			if err != nil {
				return nil, err
			}
			if home != nil {
				m.By = uint32(1 + slices.IndexFunc(home.Initiative.Members, func(x initiative.Member) bool {
					return x.Participant == r.By
				}))
			}
		}

		out[i] = m
	}

	if len(out) == 0 {
		return out, nil
	}

	err := v.words(ws).twice(ctx, func(open func(decider.Words) string) {
		for i, m := range out {
			m.Reason = open(found[i].Rewrite.Because)
		}
	})

	return out, err
}
