package evaluation

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

// Counts and rows give the same results for every request and period.
func TestCountsMatchLedgerRows(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	queries, ctx, round, comparedLines := New(server.Store, nil), t.Context(), 0, 0

	rapid.Check(t, func(t *rapid.T) {
		round++
		ws := rapid.SampledFrom([]string{"dsm-a", "dsm-b", "dsm-c", "dsm-d", "random"}).Draw(t, "workspace")
		if ws == "random" {
			ws = fmt.Sprintf("random-%d", round)
			viewstest.RecordRandom(t, server.Log, ws)
		}

		moment := func(name string) *timestamppb.Timestamp {
			if day := rapid.IntRange(-1, 364).Draw(t, name); day >= 0 {
				return timestamppb.New(time.Date(2026, 1, 1, 16, 0, 0, 0, time.UTC).AddDate(0, 0, day))
			}
			return nil
		}

		draw := func(name string, values ...string) string { return rapid.SampledFrom(values).Draw(t, name) }
		req := &apiv1.ListRoleLedgerRequest{
			Workspace: ws, Initiative: draw("initiative", "", "", "", "i", "csm", "nowhere"),
			Scope: rapid.SampledFrom([]eventv1.Scope{0, 0, 0, 1}).Draw(t, "scope"),
			Kind:  rapid.SampledFrom([]eventv1.SessionKind{0, 0, 0, 1, 4}).Draw(t, "kind"),
			Period: &apiv1.EvidencePeriod{
				CaughtUp: true, From: moment("from"), To: moment("to"), AsOf: moment("as of"),
				Who: draw("who", evidence.Strict, evidence.Broad, "constituency:professional"),
			},
		}

		s, err := queries.newSelection(ctx, server.Store.Current(), req)
		if err != nil {
			t.Fatal(err)
		}

		d := s.departments[0]
		lines, err := s.decisionRoles(ctx, d)
		if err != nil {
			t.Fatal(err)
		}

		got, ok, err := s.totalFromCounts(ctx, d)
		if err != nil {
			t.Fatal(err)
		}
		if !ok { // the record has changed since the requested instant, so the counts cannot answer
			return
		}

		if a, b := fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", evidence.Summarize(d.ID, lines)); a != b {
			t.Fatalf("%v\n got %s\nwant %s", req, a, b)
		}
		comparedLines += len(lines)
	})

	if comparedLines == 0 {
		t.Error("no request selected a decision, want some that do")
	}
}
