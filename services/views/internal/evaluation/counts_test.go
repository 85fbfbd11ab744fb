package evaluation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/evidence"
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
			Role:  draw("role", "", "", "decisive", "other", "counted", "left_out"),
			Level: apiv1.LedgerLevel_LEDGER_LEVEL_DECISION,
			Limit: rapid.Uint32Range(1, 4).Draw(t, "limit"), Skip: rapid.Uint32Range(0, 3).Draw(t, "skip"),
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

		for _, level := range []evidence.Level{evidence.ByWorkspace, evidence.ByInitiative, evidence.ByQuarter} {
			got, ok, err := s.totalsFromCounts(ctx, d, level)
			if err != nil {
				t.Fatal(err)
			}

			if !ok { // the record has changed since the requested instant, so the counts cannot answer
				return
			}

			want := evidence.SummarizeBy(level, lines)
			for i := range want {
				want[i].Decisions = nil
			}

			if a, b := fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want); a != b {
				t.Fatalf("%v by %s\n got %s\nwant %s", req, level, a, b)
			}
		}

		comparedLines += len(lines)
		resp := &apiv1.ListRoleLedgerResponse{}
		if ok, err := s.addPageFromCounts(ctx, resp); err != nil || !ok || int(resp.Decisions) != len(lines) {
			t.Fatalf("page from counts: got %d decisions, ok %v and error %v, want %d", resp.Decisions, ok, err, len(lines))
		}

		lines = slices.DeleteFunc(lines, func(line evidence.Line) bool {
			leftOut := line.Reason.Excludes()
			return !map[string]bool{"": true, "counted": !leftOut, "left_out": leftOut, string(line.Role): !leftOut}[req.Role]
		})

		if int(resp.Total) != len(lines) {
			t.Fatalf("total of matching rows: got %d, want %d", resp.Total, len(lines))
		}

		slices.SortStableFunc(lines, func(a, b evidence.Line) int { return b.ClosedAt.Compare(a.ClosedAt) })
		lines = lines[min(int(req.Skip), len(lines)):]
		var got, want []string
		for _, r := range resp.Rows {
			got = append(got, r.Key+" "+r.Role)
		}

		for _, line := range lines[:min(int(req.Limit), len(lines))] {
			want = append(want, line.Workspace+"/"+line.Decision+" "+string(line.Role))
		}

		if !slices.Equal(got, want) {
			t.Fatalf("%v\n got %q\nwant %q", req, got, want)
		}
	})

	if comparedLines == 0 {
		t.Error("no request selected a decision, want some that do")
	}
}
