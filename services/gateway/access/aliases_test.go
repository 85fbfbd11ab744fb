package access

import (
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

var withAliases = strings.NewReplacer(
	`"ada"`, `"`+alias("ada")+`"`, `"bea"`, `"`+alias("bea")+`"`, `"carla"`, `"`+alias("carla")+`"`,
).Replace

func TestEvaluatorsGetAliasesInOrderOfNumbers(t *testing.T) {
	guard := newGuard(t)
	serve(t, guard, query.ResearchNumbers, `numbers: [{key: "ada" value: 9000}, {key: "bea"}, {key: "carla" value: 2000}]`)

	meeting := parse[*apiv1.SessionView](t, `seats: [{participant: "ada"}, {participant: "bea"}, {participant: "carla"}]
		items: {proposed_by: "ada" contributions: [{by: "ada"}, {by: "carla"}]
			decisions: {charter: {rule: {veto: ["ada", "bea", "carla"]}}}}`)
	checkRefusal(t, "LeaveOutPeople", guard.LeaveOutPeople(t.Context(), evaluator, aboutOurGroup(), meeting), "")
	checkMessage(t, "meeting", meeting, withAliases(`seats: [{participant: "carla"}, {participant: "ada"}]
		items: {proposed_by: "ada" contributions: [{by: "ada"}, {by: "carla"}]
			decisions: {charter: {rule: {veto: ["persona", "carla", "ada"]}}}}`))

	const ada, carla, side = `roles: {participant: "ada" number: 9000}`, `roles: {participant: "carla" number: 2000}`, `roles: {who: "users"}`
	roles := parse[*apiv1.ListRolesResponse](t, `decisions: {`+ada+carla+side+`}`)
	checkRefusal(t, "LeaveOutPeople", guard.LeaveOutPeople(t.Context(), evaluator, &apiv1.ListRolesRequest{Workspace: "dsm"}, roles), "")
	checkMessage(t, "roles of a department", roles, withAliases(`decisions: {`+carla+ada+side+`}`))
}

func TestEvaluatorsAskByAlias(t *testing.T) {
	guard := newGuard(t)
	serve(t, guard, query.ResearchNumbers, `numbers: {key: "ada" value: 9000}`)

	request := anEvaluator.request(nil, &apiv1.WhyRequest{Workspace: "dsm", Decision: "orari:s:d"})
	got, err := guard.ResolveAliases(t.Context(), request, alias("ada"), "users:strict")
	if want := []string{"ada", "users:strict"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("ResolveAliases = %v, %v, want %v", got, err, want)
	}
}
