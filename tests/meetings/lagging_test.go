package meetings

import (
	"testing"
	"time"

	"tavolo/cmd/tavolo/node"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func TestLaggingViewsShowAChangeByItsReceipt(t *testing.T) {
	t.Parallel()

	const delay = 300 * time.Millisecond
	operator := StartServer(t, node.Options{ViewsDelay: delay}).Operator()
	operator.SendAll(
		&commandv1.FoundWorkspace{Workspace: DSM, Name: ClearText("Dipartimento")},
		&commandv1.OpenInitiative{Workspace: DSM, Initiative: Orari, Title: ClearText("Orari")})
	if got := operator.Initiative().GetInitiative().GetTitle(); got != "Orari" {
		t.Errorf("after the harness has waited, the group is called %q, want Orari", got)
	}

	began := time.Now()
	receipt := MustCallAs[commandv1.Receipt](operator.WithoutWaiting(),
		&commandv1.PrepareSession{Workspace: DSM, Session: Orari + ":primo"})
	group := MustCallAs[apiv1.InitiativeView](operator,
		&apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari, AtLeastSequence: receipt.Sequence})
	if len(group.Sessions) != 1 {
		t.Errorf("at the receipt's sequence the group has %d meetings, want 1", len(group.Sessions))
	}
	if took := time.Since(began); took < delay {
		t.Errorf("the views had the change after %v, want them to lag by at least %v", took, delay)
	}
}
