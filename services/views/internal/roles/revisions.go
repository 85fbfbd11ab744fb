package views

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Changes of what the record knew: the same decisions read twice, from the tables at an earlier time and from later
// ones (known.go).

// decisionsAsKnown holds the decisions of a workspace as known at one time, by row id.
type decisionsAsKnown struct {
	*Views
	lines map[int64]*line
}

// listRevisions answers ListRevisions.
func (v *Views) listRevisions(ctx context.Context, q *apiv1.ListRevisionsRequest) (*apiv1.ListRevisionsResponse, error) {
	if q.Since == nil {
		return nil, decider.Refuse("evidence/since-missing")
	}
	if err := v.readyIn(ctx, q.Workspace, 0, q.Period.GetCaughtUp()); err != nil {
		return nil, err
	}

	ask := &apiv1.ListRolesRequest{Workspace: q.Workspace, Who: cmp.Or(q.Period.GetWho(), evidence.Strict), From: q.Period.GetFrom(), To: q.Period.GetTo()}
	if !evidence.UserView(ask.Who) {
		return nil, decider.Refuse("evidence/users-only")
	}

	asOf := q.Since.AsTime()
	if at := q.Period.GetAsOf(); at != nil {
		asOf = at.AsTime()
	}

	then, done, err := v.asKnownAt(ctx, q.Workspace, q.Since.AsTime())
	if err != nil {
		return nil, err
	}
	defer done()

	now := v
	if at := q.Period.GetKnownAt(); at != nil {
		var done func()
		if now, done, err = v.asKnownAt(ctx, q.Workspace, at.AsTime()); err != nil {
			return nil, err
		}
		defer done()
	}

	before, err := then.reading(ctx, ask, asOf)
	if err != nil {
		return nil, err
	}

	after, err := now.reading(ctx, ask, asOf)
	if err != nil {
		return nil, err
	}

	rules, err := now.rules(ctx, q.Workspace)
	if err != nil {
		return nil, err
	}

	out := &apiv1.ListRevisionsResponse{
		Rules: rules, AsOf: timestamppb.New(asOf), Since: then.knownAt(), KnownAt: now.knownAt(), Who: ask.Who,
	}
	all := maps.Clone(after.lines)
	maps.Copy(all, before.lines)

	for _, id := range slices.SortedFunc(maps.Keys(all), func(a, b int64) int {
		return cmp.Or(cmp.Compare(all[a].closedAt, all[b].closedAt), cmp.Compare(a, b))
	}) {
		r := &apiv1.RevisionView{Decision: all[id].in + ":" + all[id].own, Before: before.known(id), After: after.known(id)}
		if proto.Equal(r.Before, r.After) {
			continue
		}
		if r.Causes, err = now.since(ctx, q.Workspace, id, then.upTo[q.Workspace]); err != nil {
			return nil, err
		}
		out.Revisions = append(out.Revisions, r)
	}

	return out, nil
}

func (v *Views) reading(ctx context.Context, q *apiv1.ListRolesRequest, asOf time.Time) (*decisionsAsKnown, error) {
	r := &decisionsAsKnown{v, map[int64]*line{}}
	if v.present != nil && v.upTo[q.Workspace] == 0 {
		return r, nil // the workspace did not exist yet
	}

	lines, err := v.lines(ctx, q.Workspace, q, asOf)
	for _, l := range lines {
		r.lines[l.id] = l
	}

	return r, err
}

// known returns a decision as this reading knows it, or nil.
func (r *decisionsAsKnown) known(id int64) *apiv1.KnownDecision {
	l := r.lines[id]
	if l == nil || len(l.judgements) == 0 {
		return nil
	}
	return &apiv1.KnownDecision{ClosedAt: timestamppb.New(time.UnixMilli(l.closedAt)), Outcome: l.outcome, Role: l.judgements[0].Role, Reason: l.judgements[0].Reason}
}

// maxCauses is the maximum number of commits listed for a revision.
const maxCauses = 20

// since returns the commits about a decision after a sequence. If there are none, it returns those about its item
// and its session.
func (v *Views) since(ctx context.Context, ws string, id int64, seq uint64) ([]*apiv1.Proof, error) {
	for _, of := range []string{`SELECT ?1`, `SELECT item FROM decision WHERE aggregate = ?1 UNION SELECT a.id FROM decision d JOIN aggregate a ON a.kind = 'session' AND a.key = d.session WHERE d.aggregate = ?1`} {
		causes, err := v.proofs(
			ctx, ws, `SELECT seq, body FROM record WHERE aggregate IN (`+of+`) AND seq > ?2 ORDER BY seq LIMIT ?3`, id,
			int64(seq), maxCauses,
		)
		if err != nil || len(causes) > 0 {
			return causes, err
		}
	}

	return nil, nil
}
