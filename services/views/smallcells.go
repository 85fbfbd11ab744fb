package views

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/disclosure"
)

// smallCells returns the threshold for small counts that applies to an initiative now, 0 for the usual one.
func (v *Views) smallCells(ctx context.Context, ws, initiative string) (uint32, error) {
	of, err := v.foldOf(ctx, ws, aggregate.Key{Kind: aggregate.Workspace, ID: ws}, nil)
	if err != nil || of == nil || len(of.Workspace.SmallCells) == 0 {
		return 0, err
	}

	home, err := v.mustFold(ctx, ws, aggregate.Initiative, initiative)
	if err != nil {
		return 0, err
	}

	threshold := of.Workspace.ThresholdsSince(home.Initiative.BegunSeq).Current()
	if threshold == disclosure.People {
		return 0, nil
	}

	return uint32(threshold), nil
}
