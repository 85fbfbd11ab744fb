package store

import (
	"context"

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
	approved.approval = meeting.Session.Adoption
	return &approved, nil
}

// ApprovalSeq returns the log sequence at which a workspace from AsApproved stands, or 0 if it is the current one.
func (w *Workspace) ApprovalSeq() uint64 { return w.approval.Seq }

// foldAsApproved returns an aggregate without commits if it was created after the approval.
func (w *Workspace) foldAsApproved(ctx context.Context, rowID int64, key aggregate.Key) (*aggregate.Aggregate, error) {
	agg := aggregate.NewReadOnly(key)
	if err := tables.Fold(ctx, w.DB, rowID, agg, int64(w.approval.Seq), nil); err != nil || agg.Version == 0 {
		return agg, err
	}

	// The meeting that approves the minutes may have tapped a wrong answer just before, and undo it just after.
	approvedSeq, atApproval, belongs := agg.Seq, agg.Decision, aggregate.AsApproved(w.approval.Seq)
	err := tables.Fold(ctx, w.DB, rowID, agg, tables.NoSeqLimit, func(seq uint64, event *eventv1.Event) bool {
		return belongs(seq, event) || atApproval != nil && atApproval.TakesBackSlip(event)
	})
	agg.Seq = approvedSeq

	return agg, err
}
