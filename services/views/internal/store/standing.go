package store

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/privacy/audience"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/tables"
)

// This file gives outsiders the texts that stand now, whichever state of the record their query has read.

// standingTexts exchanges each outdated text of an outsider for its successor, which it adds to origins. isWithdrawn
// has the indexes of the outdated texts that have none.
func (d *Decrypter) standingTexts(
	ctx context.Context, texts []*peoplev1.SealedWords, origins origins,
) (standing []*peoplev1.SealedWords, isWithdrawn map[int]bool, err error) {
	if origins == nil || d.keepsOutdated {
		return texts, nil, nil
	}

	standing, isWithdrawn = slices.Clone(texts), map[int]bool{}
	for i, text := range texts {
		keys := origins[text.Commit]
		if len(keys) != 1 || keys[0].Kind == aggregate.Workspace || // a reused id could lead to another group's title
			d.reader.IsInside(audience.Group{Workspace: d.ws.ID, Initiative: tables.InitiativeID(keys[0].ID)}) {
			continue
		}

		facts, err := d.facts.of(ctx, keys[0], text)
		if err != nil {
			return nil, nil, err
		}

		switch successor := facts.successor; {
		case facts.isOutdated && successor.Sealed == nil:
			isWithdrawn[i] = true
		case facts.isOutdated:
			standing[i] = &peoplev1.SealedWords{Commit: successor.Commit, Field: successor.Field, Sealed: successor.Sealed}
			if origins[successor.Commit] == nil {
				origins[successor.Commit] = keys
			}
		}
	}

	return standing, isWithdrawn, nil
}
