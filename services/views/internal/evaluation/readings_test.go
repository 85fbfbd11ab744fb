package evaluation

import (
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/roles"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

func TestDecisionsCountUnderTheScopeOfTheirTime(t *testing.T) {
	t.Parallel()

	const earlier, later = eventv1.Scope_SCOPE_AREA, eventv1.Scope_SCOPE_STRATEGIC_PLANNING
	voters := []*eventv1.Elector{viewstest.Voter("u1", "user"), viewstest.Voter("p1", "professional")}
	server := viewstest.MeetingWithVoters(t, voters, features...)
	server.UseLastCommitTime()

	server.Decide("d1", viewstest.Majority(), voters, nil)
	server.Do(&commandv1.DescribeInitiative{Workspace: "dsm", Initiative: "csm", Title: viewstest.Sealed("t"), Scope: later})
	server.Decide("d2", viewstest.Majority(), voters, nil)
	server.Decide("d3", viewstest.Majority(), voters, nil)

	for scope, want := range map[eventv1.Scope]uint32{earlier: 1, later: 2} {
		list := viewstest.Call(server, query.ListHeadlines, &apiv1.ListHeadlinesRequest{
			Workspace: "dsm", Scope: scope, Period: &apiv1.EvidencePeriod{CaughtUp: true},
		})
		viewstest.Equal(t, "decisions under "+scope.String(), list.Basis.Decisions, want)
	}
}

// The decision is reversed later, so its role depends on the day.
const usersAloneMinutes = `format: tavolo-minutes/1
department: {id: alone}
initiative: {id: csm}
session: {id: s1, opened_at: 2026-03-05T16:00:00Z, closed_at: 2026-03-05T18:00:00Z}
participants: [{id: u1, constituency: user}, {id: u2, constituency: user}]
items:
  - id: i1
    decision:
      id: d1
      charter: {rule: {method: consensus}}
      claimed_consensus: true
      claimed_outcome: adopted
      acts: [{kind: reversed, by: u1, at: 2026-03-20T10:00:00Z}]
      electorate: [{participant: u1, standing: consent}, {participant: u2, standing: consent}]
`

func day(year int, month time.Month, dayOfMonth int) *timestamppb.Timestamp {
	return timestamppb.New(time.Date(year, month, dayOfMonth, 0, 0, 0, 0, time.UTC))
}

func TestCachedFacts_AnswerOnlyTheirOwnRequest(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t)
	server.ServePeople("A bus on Saturdays")
	server.Import(usersAloneMinutes)
	server.Import(viewstest.Minutes("dsm-a", "Toscana", "meeting", "RRN"))
	server.Import(viewstest.Minutes("dsm-b", "Toscana", "meeting", "CCD"))
	beforeAgreement := timestamppb.New(server.Now)
	server.Do(agreeIn("csm:s1", "csm:i1"))
	server.CatchUp("dsm")
	now := server.Store.Now().AddDate(1, 0, 0)
	server.Store.Now = func() time.Time { return now }
	cited := timestamppb.New(now.Add(-time.Hour))

	periods := []*apiv1.EvidencePeriod{
		{}, {From: day(2026, 6, 1)}, {From: day(2026, 1, 1)}, {From: day(2025, 1, 1), To: day(2026, 1, 1)},
		{AsOf: day(2026, 3, 1)}, {AsOf: day(2026, 3, 10)}, {KnownAt: beforeAgreement},
		{KnownAt: cited},
		{KnownAt: cited, AsOf: day(2026, 3, 10)},
	}
	answer := func(q *Queries, workspace string, period *apiv1.EvidencePeriod) []proto.Message {
		ctx := t.Context()
		whole, wholeErr := store.WithReader(q.store, q.listHeadlines)(ctx,
			&apiv1.ListHeadlinesRequest{Workspace: workspace, Period: period})
		firstPage, firstPageErr := store.WithReader(q.store, q.listHeadlines)(ctx,
			&apiv1.ListHeadlinesRequest{Workspace: workspace, Period: period, FirstPageOnly: true})
		ledger, ledgerErr := store.WithReader(q.store, q.listRoleLedger)(ctx,
			&apiv1.ListRoleLedgerRequest{Workspace: workspace, Period: period})
		if err := errors.Join(wholeErr, firstPageErr, ledgerErr); err != nil {
			t.Fatalf("%s in %v: %v", workspace, period, err)
		}
		return []proto.Message{whole, firstPage, ledger}
	}

	roleQueries := roles.New(server.Store)
	shared := New(server.Store, roleQueries)
	for _, period := range periods {
		for _, workspace := range []string{"dsm", "alone", "dsm-a", "dsm-b"} {
			if period.KnownAt == beforeAgreement && workspace != "dsm" { // the others were imported later
				continue
			}
			got, want := answer(shared, workspace, period), answer(New(server.Store, roleQueries), workspace, period)
			for i := range want {
				if !proto.Equal(got[i], want[i]) {
					t.Errorf("%s in %v:\n got %v\nwant %v", workspace, period, got[i], want[i])
				}
			}
		}
	}
}

func TestCachedFacts_DoNotGrowWithPeriods(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t)
	server.CatchUp("dsm")
	q := New(server.Store, roles.New(server.Store))
	for n := 1; n < 20; n++ {
		for _, req := range []*apiv1.ListHeadlinesRequest{
			{Period: &apiv1.EvidencePeriod{From: day(2000+n, 1, 1), To: day(2027, 1, 1)}},
			{Period: &apiv1.EvidencePeriod{From: day(2026, 1, n)}, FirstPageOnly: true},
			{Period: &apiv1.EvidencePeriod{AsOf: day(2026, 3, n)}},
		} {
			req.Workspace = "dsm-c"
			if _, err := q.listHeadlines(t.Context(), server.Store.Current(), req); err != nil {
				t.Fatal(err)
			}
		}
	}

	viewstest.Equal(t, "entries for the whole record, an excerpt and a past day", q.initiativeCache.Len(), 3)
}
