package rpc

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestIsLastFacilitator(t *testing.T) {
	t.Parallel()

	const facilitate, administer = apiv1.Grant_GRANT_FACILITATE, apiv1.Grant_GRANT_ADMINISTER
	group := &apiv1.InitiativeView{Initiative: &apiv1.InitiativeSummary{}, Participants: []*apiv1.ParticipantView{
		{Participant: "marta"}, {Participant: "ada"}, {Participant: "twin", MergedInto: "marta"},
		{Participant: "left", MembershipEnd: &apiv1.MembershipEndView{}},
	}}
	marta := &apiv1.GrantLine{Participant: "marta", Grant: administer, WholeWorkspace: true}

	for name, c := range map[string]struct {
		other *apiv1.GrantLine
		want  bool
	}{
		"a member":                        {&apiv1.GrantLine{Participant: "ada", Grant: apiv1.Grant_GRANT_TAKE_PART}, true},
		"her own second account":          {&apiv1.GrantLine{Participant: "twin", Grant: facilitate}, true},
		"an administrator without a seat": {&apiv1.GrantLine{Grant: administer, WholeWorkspace: true}, true},
		"an administrator who left":       {&apiv1.GrantLine{Participant: "left", Grant: administer, WholeWorkspace: true}, true},
		"a facilitator":                   {&apiv1.GrantLine{Participant: "ada", Grant: facilitate}, false},
		"a facilitator without a seat":    {&apiv1.GrantLine{Grant: facilitate}, false},
	} {
		if got := IsLastFacilitator(group, []*apiv1.GrantLine{marta, c.other}, AccountsOf(group, "marta")); got != c.want {
			t.Errorf("beside %s: got %v, want %v", name, got, c.want)
		}
	}

	group.Initiative.EndedAt = timestamppb.New(testclock.Now())
	if IsLastFacilitator(group, []*apiv1.GrantLine{marta}, AccountsOf(group, "marta")) {
		t.Error("the last facilitator cannot leave an ended group")
	}
}
