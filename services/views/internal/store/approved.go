package store

import (
	"context"
	"strings"

	"tavolo/pkg/domain/aggregate"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// AsApproved returns the workspace as the minutes of a session show it (docs/rules/ownership.md, section 10). If they
// are approved, its aggregates and its clock stand at the approval; links between aggregates stay the current ones.
func (w *Workspace) AsApproved(ctx context.Context, sessionID string) (*Workspace, error) {
	meeting, err := w.Find(ctx, aggregate.Session, sessionID)
	if err != nil || meeting == nil {
		return w, err
	}

	approved := *w
	approved.approval, approved.approvedSessionID = meeting.Session.Adoption, sessionID
	return &approved, nil
}

// ApprovalSeq returns the log sequence at which a workspace from AsApproved stands, or 0 if it is the current one.
func (w *Workspace) ApprovalSeq() uint64 { return w.approval.Seq }

// ChangedSinceApproval returns a group's aggregates of a kind that existed at the approval and have changed since, so
// that they may have lost links. It returns none for the current workspace.
func (w *Workspace) ChangedSinceApproval(
	ctx context.Context, kind aggregate.Kind, groupID string,
) ([]*aggregate.Aggregate, error) {
	if w.approval.Seq == 0 {
		return nil, nil
	}

	const condition = `kind = ?1 AND key > ?2 || ':' AND key < ?2 || ';' AND ` + lastSeqSQL + ` > ?3
		AND EXISTS (SELECT 1 FROM record WHERE record.aggregate = aggregate.id AND seq <= ?3)`
	return w.listWhere(ctx, condition, string(kind), groupID, int64(w.approval.Seq))
}

// foldAsApproved returns an aggregate without commits if it was created after the approval.
func (w *Workspace) foldAsApproved(ctx context.Context, rowID int64, key aggregate.Key) (*aggregate.Aggregate, error) {
	agg := aggregate.NewReadOnly(key)
	if err := tables.Fold(ctx, w.DB, rowID, agg, int64(w.approval.Seq), nil); err != nil || agg.Version == 0 {
		return agg, err
	}

	// Correcting or striking the outcome of another meeting does not end this approval, so it must change nothing here.
	belongs := aggregate.AsApproved(w.approval.Seq)
	if key.Kind == aggregate.Decision && !strings.HasPrefix(key.ID, w.approvedSessionID+":") {
		belongs = func(seq uint64, _ *eventv1.Event) bool { return seq <= w.approval.Seq }
	}

	// The meeting that approves the minutes may have tapped a wrong answer just before, and undo it just after.
	approvedSeq, atApproval := agg.Seq, agg.Decision
	err := tables.Fold(ctx, w.DB, rowID, agg, tables.NoSeqLimit, func(seq uint64, event *eventv1.Event) bool {
		return belongs(seq, event) || atApproval != nil && atApproval.TakesBackSlip(event)
	})
	agg.Seq = approvedSeq
	if err != nil || key.Kind != aggregate.Initiative {
		return agg, err
	}

	return agg, w.addRefusalsOfLaterMerges(ctx, agg)
}

// addRefusalsOfLaterMerges is needed because a merge after the approval is not part of the approved minutes, but the
// person's refusal outranks them.
func (w *Workspace) addRefusalsOfLaterMerges(ctx context.Context, approvedGroup *aggregate.Aggregate) error {
	latest := *w // not Current, which would wait for a second connection during a transaction
	latest.approval.Seq = 0
	today, err := latest.Get(ctx, aggregate.Initiative, approvedGroup.ID)
	if err != nil {
		return err
	}

	approvedGroup.Initiative.TakeRefusalsFrom(&today.Initiative.Directory)
	return nil
}
