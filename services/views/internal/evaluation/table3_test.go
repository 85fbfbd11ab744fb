package evaluation

import (
	"fmt"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestGetTable3_DoesNotCountAbsentUsers(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)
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
}

func TestGetTable3_ReadsOnlyTheRowOfPlans(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)

	// A planning group settles four small matters itself, and is only asked about three plans.
	const small = "charter: {matter: group, "
	server.Import(strings.Replace(viewstest.Minutes("asked", "Umbria", "meeting", "DDDDCCC"), "charter: {", small, 4))
	server.Import(strings.ReplaceAll(viewstest.Minutes("small", "Umbria", "meeting", "DDD"), "charter: {", small))
	server.Import(viewstest.Minutes("unconfirmed", "Umbria", "meeting", "DDD"))

	roles := func(period *apiv1.EvidencePeriod) (rows []string) {
		for _, row := range viewstest.Call(server, query.GetTable3, &apiv1.GetTable3Request{Period: period}).Rows {
			if row.Item == "role" && row.Evidenced.N > 0 {
				rows = append(rows, fmt.Sprint(row.Option, row.Departments, row.NotConfirmed, " missing ", row.Missing))
			}
		}
		return rows
	}
	viewstest.Equal(t, "roles", strings.Join(roles(&apiv1.EvidencePeriod{CaughtUp: true}), "; "),
		"consultative[asked] 0 missing 1; decisive[unconfirmed] 1 missing 1")
}
