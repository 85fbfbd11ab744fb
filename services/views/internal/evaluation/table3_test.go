package evaluation

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/viewstest"
)

// Version 1 of the figures counted absent service users, and its citations must keep their checksums.
func TestGetTable3_CountsAbsentUsersOnlyInEarlierCitations(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)
	afterImport := time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	server.Store.Now = func() time.Time { return afterImport.Add(time.Hour) }
	server.Import(`format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2026-03-05T16:00:00Z}
participants: [{id: u1, constituency: user, present: false}, {id: p1, constituency: professional}]
items: [{id: i1}]
`)
	server.CatchUp("dsm")

	engages := func(period *apiv1.EvidencePeriod) (answer string) {
		for _, row := range viewstest.Call(server, query.GetTable3, &apiv1.GetTable3Request{Period: period}).Rows {
			if row.Item == "engages" && row.Evidenced.GetN() == 1 {
				answer = row.Option
			}
		}
		return answer
	}
	viewstest.Equal(t, "answer", engages(&apiv1.EvidencePeriod{CaughtUp: true}), "no")

	citation := &apiv1.EvidencePeriod{KnownAt: timestamppb.New(afterImport), LatestLabels: true}
	viewstest.Equal(t, "answer in version 1", engages(citation), "yes")
}
