package evaluation

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	"tavolo/pkg/readmodel/itempaths"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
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
			record, timeline, err := referenceRecord(ctx, ws, initiativeID, asOf)
			if err != nil {
				t.Fatal(err)
			}
			want := figuresAndFindings(record.Reading(timeline), asOf)

			s := &selection{ListRoleLedgerRequest: &apiv1.ListRoleLedgerRequest{}, queries: queries, asOf: asOf}
			for range 2 {
				reading, err := s.departmentFacts(ctx, department{Workspace: ws})
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, figuresAndFindings(reading, asOf), everyField); diff != "" {
					t.Fatalf("reading of %s as of %s (-fresh +cached):\n%s", ws.ID, asOf, diff)
				}
			}
		}
	})

	if queries.initiativeCache.Len() == 0 {
		t.Error("got no cached reading, want some")
	}
}

func figuresAndFindings(reading *evidence.Reading, asOf time.Time) []any {
	return []any{
		reading.PeriodData(evidence.Strict, time.Time{}, time.Time{}, asOf),
		reading.PeriodData(evidence.Broad, time.Time{}, time.Time{}, asOf),
		reading.Findings(time.Time{}, time.Time{}, asOf),
	}
}

var everyField = cmp.Options{cmp.Exporter(func(reflect.Type) bool { return true }), cmpopts.EquateEmpty()}

func TestWarmUpCachesEveryReading(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t)
	server.CatchUp("dsm")
	queries := New(server.Store, nil)
	queries.WarmUp(t.Context(), func() {})
	viewstest.Equal(t, "cached readings of 4 departments with an initiative each", queries.initiativeCache.Len(), 4)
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

// Findings, headlines and roles use the same filters as the ledger. Disjoint filters add up to the total.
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
			headline := viewstest.Call(server, query.ListHeadlines, &apiv1.ListHeadlinesRequest{
				Workspace: ws, Initiative: req.Initiative, Scope: req.Scope, Area: req.Area, Stage: req.Stage, Kind: req.Kind,
			}).Headlines[0]

			got.decisions += int(headline.Basis.Decisions)
			got.items += int(itempaths.Raised(headline.Path.All))

			found := viewstest.Call(server, query.ListFindings,
				&apiv1.ListFindingsRequest{Workspace: ws, Initiative: "nowhere", Scope: req.Scope, Kind: req.Kind})
			viewstest.Equal(t, "findings of an unknown initiative", found.Findings, nil)
		}

		return got
	}

	total := count(&apiv1.ListRoleLedgerRequest{})
	if total.roles == 0 || total.decisions == 0 || total.items == 0 {
		t.Fatalf("without a filter: got %v, want roles, decisions and items", total)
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

// referenceRecord folds an initiative from its commits, without the stored parts.
func referenceRecord(
	ctx context.Context, ws *store.Workspace, id string, asOf time.Time,
) (*evidencetest.Record, *evidencetest.Timeline, error) {
	aggregates, err := replayInitiative(ctx, ws, id, asOf)
	if err != nil {
		return nil, nil, err
	}

	timeline := &evidencetest.Timeline{}
	for _, agg := range aggregates {
		query := sqlq.On(ctx, ws.DB).Query(`SELECT r.seq, r.body FROM aggregate a JOIN record r ON r.aggregate = a.id
			WHERE a.kind = ? AND a.key = ? ORDER BY r.seq`, agg.Kind, agg.ID)
		replayed := aggregate.NewReadOnly(agg.Key)
		var seq uint64
		var body []byte
		err = errors.Join(err, query.EachInto([]any{&seq, &body}, func() error {
			commit, err := tables.Apply(replayed, seq, body, tables.Until(asOf))
			for _, fact := range decider.FactsOf(seq, commit) {
				timeline.Note(agg.Key, fact)
			}
			return err
		}))
	}
	return evidencetest.NewRecord(ws.ID, asOf, aggregates), timeline, err
}

// replayInitiative returns the states of an initiative's aggregates. It uses no precomputed data.
func replayInitiative(ctx context.Context, ws *store.Workspace, id string, asOf time.Time) ([]*aggregate.Aggregate, error) {
	// The key range selects the keys with the prefix "<id>:", because ';' follows ':' in ASCII.
	query := sqlq.On(ctx, ws.DB).Query(`SELECT a.kind, a.key, r.seq, r.body
		FROM aggregate a JOIN record r ON r.aggregate = a.id WHERE a.kind = 'initiative' AND a.key = ?1
			OR a.kind IN ('session', 'item', 'decision') AND a.key > ?1 || ':' AND a.key < ?1 || ';'
		ORDER BY r.aggregate, r.seq`, id)

	var aggregates []*aggregate.Aggregate
	var key aggregate.Key
	var seq uint64
	var body []byte
	err := query.EachInto([]any{&key.Kind, &key.ID, &seq, &body}, func() error {
		if len(aggregates) == 0 || aggregates[len(aggregates)-1].Key != key {
			aggregates = append(aggregates, aggregate.NewReadOnly(key))
		}

		_, err := tables.Apply(aggregates[len(aggregates)-1], seq, body, tables.Until(asOf))
		return err
	})

	return aggregates, err
}
