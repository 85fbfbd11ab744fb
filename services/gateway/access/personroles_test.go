package access

import (
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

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
