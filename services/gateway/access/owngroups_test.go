package access

import (
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// evaluatorWithSeats evaluates a department, is a member of its group "own", and facilitates its group "led".
var evaluatorWithSeats = Caller{Memberships: []*apiv1.Membership{
	{Workspace: "dsm", Grant: apiv1.Grant_GRANT_READ},
	{Workspace: "dsm", Initiative: "own", Participant: "ada", Grant: apiv1.Grant_GRANT_TAKE_PART},
	{Workspace: "dsm", Initiative: "led", Participant: "ada", Grant: apiv1.Grant_GRANT_FACILITATE},
}}

func TestEvaluatorGetsNoListOfHerOwnGroup(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		response    proto.Message
		given, want string
	}{
		"people's roles": {
			&apiv1.ListPersonRolesResponse{},
			`people: [{initiative: "own"}, {initiative: "led"}] users: [{initiative: "own"}, {initiative: "other"}]`,
			`people: {initiative: "led"} users: {initiative: "other"} withheld: true`,
		},
		"table of people": {
			&apiv1.PeopleTable{},
			`groups: [{table: {initiative: "own"}}, {table: {initiative: "other"}}]`,
			`groups: {table: {initiative: "other"}} withheld: true incomplete: true`,
		},
		"roles in a decision": {
			&apiv1.LedgerRow{},
			`roles: {initiative: "own" roles: [{participant: "bea"}, {flags: ["weak", "agenda_others"]}]}`,
			`roles: {initiative: "own" roles: {flags: "weak"}}`,
		},
		"deciders, and a namesake in another department": {
			&apiv1.ListEvaluatedDecisionsResponse{},
			`decisions: [{decision: {initiative: "own"} deciders: {}}, {decision: {workspace: "b" initiative: "own"} deciders: {}}]`,
			`decisions: [{decision: {initiative: "own"}}, {decision: {workspace: "b" initiative: "own"} deciders: {}}]`,
		},
		"proposals lose their ids and their order": {
			&apiv1.Headline{},
			`proposals: [{item: "own:a" result: "open"}, {item: "other:a"}, {item: "own:b" by_user: true result: "open"},
				{item: "own:c" result: "failed"}]`,
			`proposals: [{item: "other:a"}, {result: "failed"}, {by_user: true result: "open"}, {result: "open"}]`,
		},
		"quoted proposals": {
			&apiv1.FirstPage{},
			`proposals: {raised: 2 listed: [{item: "own:a"}, {item: "other:a"}]}`, `proposals: {raised: 2 listed: {item: "other:a"}}`,
		},
		"another department's table of people": {
			&apiv1.PeopleTable{},
			`workspace: "b" groups: {table: {initiative: "own"}}`, `workspace: "b" groups: {table: {initiative: "own"}}`,
		},
		"a table that was incomplete": {&apiv1.PeopleTable{}, `workspace: "b" incomplete: true`, `workspace: "b" incomplete: true`},
		"another group's roles": {
			&apiv1.LedgerRow{},
			`roles: {initiative: "other" roles: {participant: "bea" flags: "agenda_others"}}`,
			`roles: {initiative: "other" roles: {participant: "bea" flags: "agenda_others"}}`,
		},
		"another group's unanswered advice": {
			&apiv1.ListFindingsResponse{},
			`findings: {code: "advice_unanswered" item: "other:a"}`, `findings: {code: "advice_unanswered" item: "other:a"}`,
		},
		"unanswered advice": {
			&apiv1.ListFindingsResponse{},
			`findings: [{code: "advice_unanswered" item: "own:a"}, {code: "rerun" item: "own:a"}]`, `findings: {code: "rerun" item: "own:a"}`,
		},
	} {
		got := parseLike(t, test.response, test.given)
		request := &apiv1.ListHeadlinesRequest{Workspace: "dsm"}
		NewRequest(evaluatorWithSeats, nil, request).Reader().LeaveOutOwnGroups(request, got)
		checkMessage(t, name, got, test.want)
	}
}

func TestOnlyCitedRolesKeepWhoProposed(t *testing.T) {
	t.Parallel()

	const whole, bare = `initiative: "own" roles: {flags: "agenda_others"}`, `initiative: "own" roles: {}`
	memberOnly := personWith(evaluatorWithSeats.Memberships[1])
	for _, test := range []struct {
		name          string
		caller        Caller
		request, want string
	}{
		{"a citation, whose checksum covers the flag", evaluatorWithSeats, `users_only: true known_at: {}`, whole},
		{"today's roles", evaluatorWithSeats, `users_only: true`, bare},
		{"everyone's roles", evaluatorWithSeats, `known_at: {}`, bare},
		{"one person's roles", evaluatorWithSeats, `users_only: true known_at: {} who: "bea"`, bare},
		{"a member is left to the method's redaction", memberOnly, `initiative: "own"`, whole},
	} {
		request := parse[*apiv1.ListRolesRequest](t, `workspace: "dsm" `+test.request)
		decision := parse[*apiv1.DecisionRoles](t, whole)
		NewRequest(test.caller, nil, request).Reader().LeaveOutOwnGroups(request, decision)
		checkMessage(t, test.name, decision, test.want)
	}
}

func TestEvaluatorWithoutASeatGetsTheWholeTable(t *testing.T) {
	t.Parallel()

	const whole = `groups: {table: {initiative: "orari"}}`
	table := parse[*apiv1.PeopleTable](t, whole)
	anEvaluator.reader().LeaveOutOwnGroups(aboutOurGroup(), table)
	checkMessage(t, "table", table, whole)
}
