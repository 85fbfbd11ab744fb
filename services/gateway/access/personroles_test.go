package access

import (
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestPeopleTable_OmitsAnEvaluatorsOwnGroup(t *testing.T) {
	t.Parallel()

	caller := Caller{Memberships: []*apiv1.Membership{
		{Workspace: "dsm", Grant: apiv1.Grant_GRANT_READ},
		{Workspace: "dsm", Initiative: "own", Participant: "ada", Grant: apiv1.Grant_GRANT_TAKE_PART},
	}}
	table := &apiv1.PeopleTable{Workspace: "dsm", Groups: []*apiv1.PeopleOfGroup{
		{Table: &apiv1.MarkTable{Initiative: "other"}}, {Table: &apiv1.MarkTable{Initiative: "own"}},
	}}

	NewRequest(caller, nil, &apiv1.GetPeopleTableRequest{Workspace: "dsm"}).Reader().RedactPeopleTable(table)
	if len(table.Groups) != 1 || table.Groups[0].Table.Initiative != "other" || !table.Withheld {
		t.Errorf("got %v, want only the other group, and withheld", table)
	}
}

func TestPersonsProof_HidesTheObjectionFromEvaluators(t *testing.T) {
	t.Parallel()

	explanation := &apiv1.WhyResponse{Judgement: &apiv1.Judgement{Participant: "ada"}, Proof: []*apiv1.Proof{
		{Events: []string{"ballot_cast", "act_recorded"}}, {Events: []string{"voting_closed"}}, {Events: []string{"act_recorded"}},
	}}
	Reader{Audience: Audience{IsEvaluator: true}}.RedactRoleExplanation(explanation)

	var got []string
	for _, commit := range explanation.Proof {
		got = append(got, commit.Events...)
	}
	if want := []string{"ballot_cast", "voting_closed", "act_recorded"}; !slices.Equal(got, want) {
		t.Errorf("events = %v, want %v", got, want)
	}
}
