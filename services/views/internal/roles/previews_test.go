package roles

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func weightedVoters(count int, maxWeight uint64) (electors []*eventv1.Elector) {
	random := rand.New(rand.NewPCG(1, 2))
	for i := range count {
		voter := viewstest.Voter(fmt.Sprint("p", i), []string{"user", "family", "professional"}[i%3])
		voter.Weight = 1 + random.Uint64N(maxWeight)
		electors = append(electors, voter)
	}
	return electors
}

func TestPreview_GivesAFigureOrARefusal(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		voters    int
		maxWeight uint64
		rows      role.Rows
		wantCode  string
	}{
		{voters: 150, maxWeight: 10, rows: role.AllRows},
		{voters: 150, maxWeight: 1000, rows: role.AllRows},
		{voters: 150, maxWeight: 30_000, rows: role.AllRows, wantCode: role.CodePreviewTooLarge},
		{voters: 150, maxWeight: 1 << 30, rows: role.GroupRows, wantCode: role.CodePreviewTooLarge},
		{voters: 2001, maxWeight: 1, rows: role.AllRows, wantCode: "query/too-many"},
	} {
		_, err := newPreviews().compute(t.Context(), viewstest.Majority(), weightedVoters(c.voters, c.maxWeight), c.rows)
		if decider.CodeOf(err) != c.wantCode || (err == nil) != (c.wantCode == "") {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestPreview_OnlyCostlyOnesWaitForTheirTurn(t *testing.T) {
	t.Parallel()
	p := newPreviews()
	preview := func(voters int, maxWeight uint64) error {
		_, err := p.compute(t.Context(), viewstest.Majority(), weightedVoters(voters, maxWeight), role.AllRows)
		return err
	}
	if err := preview(150, 10); err != nil {
		t.Fatal(err)
	}

	p.turn <- struct{}{}

	if err := errors.Join(preview(200, 1), preview(150, 10)); err != nil {
		t.Errorf("a cheap and a cached preview: got %v, want their figures", err)
	}
	if err := preview(151, 10); decider.CodeOf(err) != "query/busy" {
		t.Errorf("a costly preview: got %v, want query/busy", err)
	}
}

func TestPreview_CancelledOneLeavesNoRefusalBehind(t *testing.T) {
	t.Parallel()
	p, voters := newPreviews(), weightedVoters(150, 10)
	gone, cancel := context.WithCancel(t.Context())
	cancel()

	for range 10 { // a free turn and an ended context are selected at random
		if _, err := p.compute(gone, viewstest.Majority(), voters, role.AllRows); !errors.Is(err, context.Canceled) {
			t.Fatalf("got %v, want %v", err, context.Canceled)
		}
	}

	if _, err := p.compute(t.Context(), viewstest.Majority(), voters, role.AllRows); err != nil {
		t.Errorf("the next caller got %v, want the figures", err)
	}
}
