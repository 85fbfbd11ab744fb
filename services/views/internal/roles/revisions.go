package roles

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

// maxCauses is the maximum number of commits that are listed as the causes of one changed decision.
const maxCauses = 20

func (q *Queries) listRevisions(
	ctx context.Context, req *apiv1.ListRevisionsRequest,
) (*apiv1.ListRevisionsResponse, error) {
	if req.Since == nil {
		return nil, decider.Refuse("evidence/since-missing")
	}

	period := cmp.Or(req.Period, &apiv1.EvidencePeriod{})
	// Check that the workspace exists, and wait for its projection if the request asks for that.
	freshness := store.Freshness{WaitForLogEnd: period.CaughtUp}
	if _, err := q.store.Current().Workspace(ctx, req.Workspace, freshness); err != nil {
		return nil, err
	}

	filter := &apiv1.ListRolesRequest{
		Workspace: req.Workspace, Who: cmp.Or(period.Who, evidence.Strict), From: period.From, To: period.To,
		AsOf: timestamppb.New(cmp.Or(period.AsOf, req.Since).AsTime()), Origin: period.Origin,
	}
	if isServiceUsers := evidence.IsUserGroup(filter.Who); !isServiceUsers {
		return nil, decider.Refuse("evidence/users-only")
	}

	oldLogReader, releaseOld, err := q.store.AsKnownAt(ctx, req.Workspace, req.Since)
	if err != nil {
		return nil, err
	}
	defer releaseOld()

	newLogReader, releaseNew, err := q.store.AsKnownAt(ctx, req.Workspace, period.KnownAt)
	if err != nil {
		return nil, err
	}
	defer releaseNew()

	before, beforeErr := q.readSnapshot(ctx, oldLogReader, filter)
	after, afterErr := q.readSnapshot(ctx, newLogReader, filter)
	if err := cmp.Or(beforeErr, afterErr); err != nil {
		return nil, err
	}
	if after.ws == nil {
		_, err := newLogReader.Workspace(ctx, req.Workspace, store.Freshness{})
		return nil, err
	}

	resp := &apiv1.ListRevisionsResponse{
		Rules: role.Version, AsOf: filter.AsOf, Since: oldLogReader.KnownAt(), KnownAt: newLogReader.KnownAt(), Who: filter.Who,
	}

	resp.Revisions, err = changedDecisions(ctx, before, after)
	return resp, err
}

// decisionsSnapshot is a snapshot of the closed decisions of a workspace. The zero value means that the workspace did
// not exist yet.
type decisionsSnapshot struct {
	ws               *store.Workspace
	seq              uint64 // the last log sequence that the snapshot includes
	stakeholderGroup string
	decisionsByRowID map[int64]*decisionWithRoles
}

// readSnapshot returns the closed decisions that match filter, with the role of the stakeholder group filter.Who in
// each. reader may see a past version of the event log. If the workspace did not exist then, the snapshot is empty.
func (q *Queries) readSnapshot(
	ctx context.Context, reader *store.Reader, filter *apiv1.ListRolesRequest,
) (decisionsSnapshot, error) {
	ws, err := reader.Workspace(ctx, filter.Workspace, store.Freshness{})
	if decider.CodeOf(err) == store.CodeWorkspaceNotYetCreated {
		return decisionsSnapshot{}, nil
	}
	if err != nil {
		return decisionsSnapshot{}, err
	}

	snapshot := decisionsSnapshot{
		ws: ws, seq: ws.Sequence(), stakeholderGroup: filter.Who, decisionsByRowID: map[int64]*decisionWithRoles{},
	}
	decisions, err := q.readDecisions(ctx, ws, filter, filter.AsOf.AsTime(), powerWaitDeadline(filter))
	for _, d := range decisions {
		snapshot.decisionsByRowID[d.rowID] = d
	}

	return snapshot, err
}

func (s decisionsSnapshot) outcomeAndRole(rowID int64) *apiv1.KnownDecision {
	d := s.decisionsByRowID[rowID]
	if d == nil {
		return nil
	}

	decisionState := &apiv1.KnownDecision{ClosedAt: d.ClosedAt, Outcome: d.Outcome, Kind: d.Summary.GetKind()}
	for _, judgement := range d.Roles {
		if judgement.Who == s.stakeholderGroup {
			decisionState.Role, decisionState.Reason = judgement.Role, judgement.Reason
		}
	}

	return decisionState
}

func changedDecisions(ctx context.Context, before, after decisionsSnapshot) (views []*apiv1.RevisionView, err error) {
	allDecisionsByRowID := maps.Clone(after.decisionsByRowID)
	maps.Copy(allDecisionsByRowID, before.decisionsByRowID)
	decisions := slices.SortedFunc(maps.Values(allDecisionsByRowID), func(a, b *decisionWithRoles) int {
		return cmp.Or(a.ClosedAt.AsTime().Compare(b.ClosedAt.AsTime()), cmp.Compare(a.rowID, b.rowID))
	})

	for _, d := range decisions {
		revision := &apiv1.RevisionView{Decision: d.fullID,
			Before: before.outcomeAndRole(d.rowID), After: after.outcomeAndRole(d.rowID)}
		if proto.Equal(revision.Before, revision.After) {
			continue
		}
		if revision.Causes, err = readLaterCommits(ctx, after.ws, d.rowID, before.seq); err != nil {
			return nil, err
		}
		views = append(views, revision)
	}

	return views, nil
}

// readLaterCommits returns the decision's own commits. If there are none, it returns the commits of the decision's
// agenda item and session.
func readLaterCommits(ctx context.Context, ws *store.Workspace, rowID int64, afterSeq uint64) ([]*apiv1.Proof, error) {
	const decisionItself = `SELECT ?1`
	const itemAndSession = `SELECT item FROM decision WHERE aggregate = ?1
		UNION SELECT a.id FROM decision d JOIN aggregate a ON a.kind = 'session' AND a.key = d.session WHERE d.aggregate = ?1`

	for _, aggregates := range []string{decisionItself, itemAndSession} {
		condition := `aggregate IN (` + aggregates + `) AND seq > ?2 ORDER BY seq LIMIT ?3`
		commits, err := readCommitSummaries(ctx, ws, condition, rowID, int64(afterSeq), maxCauses)
		if err != nil || len(commits) > 0 {
			return commits, err
		}
	}

	return nil, nil
}
