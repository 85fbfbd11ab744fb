package roles

import (
	"context"
	"crypto/sha256"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/storage/lrucache"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file limits what previews of voting power cost, because any member can ask for any rule. Cheap previews run side
// by side, and the others one at a time.

const (
	// maxPreviewedSeats limits the electors of a preview with a row for each. Its response grows with their square.
	maxPreviewedSeats = 2000
	// cheapWork and cheapTableBytes allow about ten milliseconds, which is enough for 200 equal votes.
	cheapWork, cheapTableBytes = 1 << 21, 256 << 10
	// maxWaitForTurn is how long a costly preview waits for those before it.
	maxWaitForTurn = 750 * time.Millisecond
	// maxCachedPreviews is small, because the cache only has to serve the screens of the votes that are being prepared.
	maxCachedPreviews = 16
)

type previews struct {
	turn   chan struct{} // holds a token while a costly preview runs
	costly lrucache.Cache[previewKey, previewResult]
}

type previewKey struct {
	digest [sha256.Size]byte // of the rule and the electors
	rows   role.Rows
}

type previewResult struct {
	prospect *role.Prospect
	err      error
}

func newPreviews() *previews {
	return &previews{turn: make(chan struct{}, 1), costly: lrucache.New[previewKey, previewResult](maxCachedPreviews)}
}

// compute returns a preview that callers share and must not modify.
func (p *previews) compute(
	ctx context.Context, rule *eventv1.Rule, electors []*eventv1.Elector, rows role.Rows,
) (*role.Prospect, error) {
	if rows == role.AllRows && len(electors) > maxPreviewedSeats {
		return nil, decider.Refuse("query/too-many",
			"found", strconv.Itoa(len(electors)), "most", strconv.Itoa(maxPreviewedSeats))
	}

	if !decision.AmongOptions(rule.GetMethod()) { // a choice among options has its own limit, which is not cheap
		cheap := power.Budget{Work: cheapWork, TableBytes: cheapTableBytes, Stop: ctx.Done()}
		prospect, err := role.PreviewPowerWithin(rule, electors, rows, cheap)
		if decider.CodeOf(err) != role.CodePreviewTooLarge {
			return prospect, err
		}
	}

	return p.computeInTurn(ctx, rule, electors, rows)
}

func (p *previews) computeInTurn(
	ctx context.Context, rule *eventv1.Rule, electors []*eventv1.Elector, rows role.Rows,
) (*role.Prospect, error) {
	encoded, err := proto.Marshal(&apiv1.PowerRequest{Rule: rule, Electors: electors})
	if err != nil {
		return nil, err
	}
	key := previewKey{digest: sha256.Sum256(encoded), rows: rows}
	if result, isCached := p.costly.Get(key); isCached {
		return result.prospect, result.err
	}

	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-time.After(maxWaitForTurn):
		return nil, decider.Refuse("query/busy")
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	result, isCached := p.costly.Get(key) // the screens of one meeting ask for the same preview at once
	if !isCached {
		result.prospect, result.err = role.PreviewPowerWithin(rule, electors, rows, role.QueryBudget(ctx.Done()))
		if err := ctx.Err(); err != nil { // the result is incomplete
			return nil, err
		}
		p.costly.Add(key, result)
	}

	return result.prospect, result.err
}
