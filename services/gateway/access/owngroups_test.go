package access

import (
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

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
		"refused proposals": {&apiv1.GetFiguresResponse{}, `refused_items: ["own:a", "other:a"]`, `refused_items: "other:a"`},
		"cautions": {
			&apiv1.Headline{},
			`cautions: [{items: "own:a" decisions: "own:s:d" wordings: {key: "own:a"}}, {subject: "all" items: "own:a"}, {decisions: "own:s:d"}]`,
			`cautions: [{}, {subject: "all" items: "own:a"}, {decisions: "own:s:d"}]`,
		},
		"unanswered advice": {
			&apiv1.ListFindingsResponse{},
			`findings: [{code: "advice_unanswered" item: "own:a"}, {code: "rerun" item: "own:a"}]`, `findings: {code: "rerun" item: "own:a"}`,
		},
	} {
		got, want := proto.Clone(test.response), proto.Clone(test.response)
		for text, message := range map[string]proto.Message{test.given: got, test.want: want} {
			if err := prototext.Unmarshal([]byte(text), message); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}

		request := &apiv1.ListHeadlinesRequest{Workspace: "dsm"}
		NewRequest(evaluatorWithSeats, nil, request).Reader().LeaveOutOwnGroups(request, got)
		if !proto.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestCitedRolesKeepTheirFlags(t *testing.T) {
	t.Parallel()

	request := &apiv1.ListRolesRequest{Workspace: "dsm", UsersOnly: true, KnownAt: &timestamppb.Timestamp{Seconds: 1}}
	decision := &apiv1.DecisionRoles{Initiative: "own", Roles: []*apiv1.Judgement{{Flags: []string{"agenda_others"}}}}

	NewRequest(evaluatorWithSeats, nil, request).Reader().LeaveOutOwnGroups(request, decision)
	if got := decision.Roles[0].Flags; len(got) != 1 {
		t.Errorf("flags = %v, want agenda_others, which the checksum covers", got)
	}
}
