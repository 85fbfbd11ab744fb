package erasure

import (
	"log/slog"
	"testing"
	"time"

	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// A person can cancel a due erasure after begin has read its plan, and before begin marks it as begun.
func TestErasureCancelledAtTheLastMomentDoesNotBegin(t *testing.T) {
	ctx, account := t.Context(), accountdb.NewID()
	db, err := accountdb.Open(t.TempDir(), accountdb.Env{Log: slog.New(slog.DiscardHandler), Now: time.Now})
	if err != nil {
		t.Fatalf("open accounts: %v", err)
	}
	defer db.Close()

	eraser := &Eraser{db: db}
	plan := erasurePlan{id: accountdb.NewID(), account: account}
	err = db.ChangeAccess(ctx, func(tx *accountdb.Tx) error { return eraser.insert(tx, plan, nil) })
	if err != nil {
		t.Fatalf("plan erasure: %v", err)
	}
	plans, err := readScheduledErasures(db.Read(ctx), `TRUE`)
	if err != nil || len(plans) != 1 {
		t.Fatalf("read plans: got %d and error %v, want 1", len(plans), err)
	}

	if _, err := eraser.cancelErasure(ctx, &peoplev1.StayRequest{Account: account}); err != nil {
		t.Fatalf("cancel erasure: %v", err)
	}

	begun, err := eraser.beginErasures(ctx, plans)
	if err != nil || len(begun.People) != 0 {
		t.Errorf("people to erase: got %d and error %v, want none", len(begun.People), err)
	}
}
