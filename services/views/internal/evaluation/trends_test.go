package evaluation

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/internal/transport/call/query"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

// A cached reading equals a fresh one after any commit and for any instant.
func TestCachedReadingMatchesAFreshOne(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	queries, ctx, round := New(server.Store, nil), t.Context(), 0
	decidertest.Few(t, 25, func(t *rapid.T) {
		round++
		randomID := fmt.Sprintf("random-%d", round)
		viewstest.RecordRandom(t, server.Log, randomID)

		for _, ids := range [][2]string{{"dsm-a", "csm"}, {"dsm-c", "csm"}, {randomID, "i"}} {
			ws, initiativeID := server.CatchUp(ids[0]), ids[1]
			asOf := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).AddDate(0, 0, rapid.IntRange(0, 700).Draw(t, "as of"))
			record, timeline, err := replayInitiative(ctx, ws, initiativeID, asOf)
			if err != nil {
				t.Fatal(err)
			}
			want := formatReading(record.Reading(timeline), asOf)

			s := &selection{ListRoleLedgerRequest: &apiv1.ListRoleLedgerRequest{}, queries: queries, asOf: asOf}
			for range 2 {
				reading, err := s.departmentFacts(ctx, department{Workspace: ws})
				if err != nil {
					t.Fatal(err)
				}
				if got := formatReading(reading, asOf); got != want {
					t.Fatalf("reading of %s as of %s\n got %s\nwant %s", ws.ID, asOf, got, want)
				}
			}
		}
	})

	if queries.initiativeCache.Len() == 0 {
		t.Error("got no cached reading, want some")
	}
}

func formatReading(reading *evidence.Reading, asOf time.Time) (text string) {
	for _, who := range []string{evidence.Strict, evidence.Broad} {
		text += fmt.Sprintf("%+v\n", reading.Figures(who, time.Time{}, time.Time{}, asOf))
	}
	for _, finding := range reading.Findings(time.Time{}, time.Time{}, asOf) {
		rewrite := finding.Rewrite
		finding.Rewrite = nil
		text += fmt.Sprintf("%v %+v\n", finding, rewrite)
	}

	return text
}

func TestWarmUpCachesEveryReading(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t)
	server.CatchUp("dsm")
	queries := New(server.Store, nil)
	queries.WarmUp(t.Context(), func() {})
	viewstest.Equal(t, "cached readings of 4 departments with an initiative each", queries.initiativeCache.Len(), 4)
}

func TestListTrends_AtEveryLevel(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	listTrends := func(req *apiv1.ListTrendsRequest) *apiv1.ListTrendsResponse {
		t.Helper()
		if req.Period == nil {
			req.Period = &apiv1.EvidencePeriod{}
		}
		req.Period.CaughtUp = true
		return viewstest.Call(server, query.ListTrends, req)
	}

	format := func(resp *apiv1.ListTrendsResponse) (lines []string) {
		for _, line := range resp.Series {
			for _, point := range line.Points {
				text := fmt.Sprintf("%s (%d) %s n=%d", line.Key, line.Departments, point.Key, point.Included)
				for _, share := range point.Shares {
					text += " " + share.Share.Percent
				}
				lines = append(lines, text+" "+point.Shares[0].Interval.Low)
			}
		}
		return lines
	}

	viewstest.Equal(t, "trend of a department", format(listTrends(&apiv1.ListTrendsRequest{Workspace: "dsm-a"})),
		[]string{"dsm-a (1) 2026-03 n=3 66.7 33.3 0.0 0.0 20.8"})

	regions := listTrends(&apiv1.ListTrendsRequest{
		Step: apiv1.TrendStep_TREND_STEP_QUARTER, Level: apiv1.LedgerLevel_LEDGER_LEVEL_REGION,
	})
	viewstest.Equal(t, "trends of regions", format(regions), []string{
		"08 (2) 2026-Q1 n=7 28.6 57.1 14.3 0.0 8.2", "09 (1) 2026-Q1 n=3 0.0 66.7 33.3 0.0 0.0",
		"unknown (1) 2026-Q1 n=1 100.0 0.0 0.0 0.0 20.7",
	})

	nation := listTrends(&apiv1.ListTrendsRequest{Level: apiv1.LedgerLevel_LEDGER_LEVEL_NATION})
	viewstest.Equal(t, "trend of the nation", format(nation), []string{" (4) 2026-03 n=11 27.3 54.5 18.2 0.0 9.7"})
	viewstest.Equal(t, "deferred decisions of the nation", nation.Series[0].Points[0].Excluded["no_decision"], 2)

	for partition, want := range map[string]string{"": "macro5/1", "macro3": "macro3/1"} {
		resp := listTrends(&apiv1.ListTrendsRequest{Level: apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA, Partition: partition})
		if resp.Partition != want || len(resp.Series) < 2 {
			t.Errorf("got partition %s with %d series, want %s with at least 2", resp.Partition, len(resp.Series), want)
		}
	}

	// Before the reversals, only the rows can answer.
	before := listTrends(&apiv1.ListTrendsRequest{
		Workspace: "dsm-c",
		Period:    &apiv1.EvidencePeriod{AsOf: timestamppb.New(time.Date(2026, 3, 19, 0, 0, 0, 0, time.UTC))},
	})
	viewstest.Equal(t, "trend before the reversals", format(before), []string{
		"dsm-c (1) 2026-03 n=4 75.0 0.0 25.0 0.0 30.1",
	})

	viewstest.Refused(server, query.ListTrends, &apiv1.ListTrendsRequest{Level: apiv1.LedgerLevel_LEDGER_LEVEL_SESSION},
		"evidence/no-trend-at-level")
}

func TestSignalsAreOfOneParticipant(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	server.CatchUp("dsm-b")

	resp := viewstest.Call(server, query.GetSignals, &apiv1.GetSignalsRequest{
		Workspace: "dsm-b", Initiative: "csm", Participant: "u1",
	})
	viewstest.Equal(t, "signals of u1", resp.Signals, nil)

	for want, req := range map[string]*apiv1.GetSignalsRequest{
		"evidence/signals-whose": {Workspace: "dsm-b", Initiative: "csm", Participant: "nobody"},
		"initiative/unknown":     {Workspace: "dsm-b", Initiative: "nowhere", Participant: "u1"},
		"workspace/unknown":      {Workspace: "nowhere", Initiative: "csm", Participant: "u1"},
	} {
		viewstest.Refused(server, query.GetSignals, req, want)
	}

	viewstest.Refused(server, query.GetSignals, &apiv1.GetSignalsRequest{Workspace: "dsm-b", Initiative: "csm"},
		"evidence/signals-whose")
}

// Findings, figures, trends and roles use the same filters as the ledger. Disjoint filters add up to the total.
func TestEvidenceQueriesFilterAlike(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	server.CatchUp("dsm")

	type totals struct{ decisions, items, roles int }

	count := func(req *apiv1.ListRoleLedgerRequest) (got totals) {
		t.Helper()

		for _, ws := range []string{"dsm-a", "dsm-b", "dsm-c"} {
			roles := viewstest.Call(server, query.ListRoles, &apiv1.ListRolesRequest{
				Workspace: ws, Who: evidence.Strict, Scope: req.Scope, Area: req.Area, Stage: req.Stage, Kind: req.Kind,
			})

			got.roles += len(roles.Decisions)
			figures := viewstest.Call(
				server, query.GetFigures,
				&apiv1.GetFiguresRequest{
					Workspace: ws, Initiative: req.Initiative, Scope: req.Scope, Area: req.Area, Stage: req.Stage, Kind: req.Kind,
				},
			)

			got.decisions += int(figures.Success.Of)
			got.items += int(figures.Turns.Of)

			found := viewstest.Call(server, query.ListFindings,
				&apiv1.ListFindingsRequest{Workspace: ws, Initiative: "nowhere", Scope: req.Scope, Kind: req.Kind})
			viewstest.Equal(t, "findings of an unknown initiative", found.Findings, nil)
		}

		return got
	}

	total := count(&apiv1.ListRoleLedgerRequest{})
	if total.roles == 0 || total.decisions == 0 {
		t.Fatalf("without a filter: got %v, want roles and decisions", total)
	}

	var kinds, scopes totals
	for kind := range eventv1.SessionKind_name {
		if kind != 0 {
			part := count(&apiv1.ListRoleLedgerRequest{Kind: eventv1.SessionKind(kind)})
			kinds = totals{kinds.decisions + part.decisions, kinds.items + part.items, kinds.roles + part.roles}
		}
	}

	for scope := range eventv1.Scope_name {
		if scope != 0 {
			part := count(&apiv1.ListRoleLedgerRequest{Scope: eventv1.Scope(scope)})
			scopes = totals{scopes.decisions + part.decisions, scopes.items + part.items, scopes.roles + part.roles}
		}
	}

	if kinds != total || scopes != total {
		t.Errorf("got sums %v by kind and %v by scope, want %v", kinds, scopes, total)
	}

	unusedArea := &apiv1.ListRoleLedgerRequest{Area: eventv1.Area_AREA_STAFF_TRAINING, Stage: eventv1.Stage_STAGE_ASSESS}
	if none := count(unusedArea); none != (totals{}) {
		t.Errorf("area without initiatives: got %v, want nothing", none)
	}
}
