package access

import (
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// tests/privacy/admitted_test.go covers the secrets that one meeting produces.
func TestWithholdSecrets_SignalsMarksAndSupported(t *testing.T) {
	const workspace, group = "dsm", "orari"
	for _, test := range []struct{ request, response, want proto.Message }{
		{
			&apiv1.GetSignalsRequest{Workspace: workspace, Initiative: group, Participant: "me"},
			&apiv1.GetSignalsResponse{Signals: []*apiv1.SignalView{{Code: "little_voice"}}}, &apiv1.GetSignalsResponse{},
		},
		{
			&apiv1.GetOwnMarkRequest{Workspace: workspace, Item: "orari:i", Participant: "me"},
			&apiv1.GetOwnMarkResponse{Important: true}, &apiv1.GetOwnMarkResponse{},
		},
		{
			&apiv1.GetTutoringRequest{Workspace: workspace, Initiative: group, Participant: "me"},
			&apiv1.GetTutoringResponse{ChosenBy: []string{"a", "b"}, CalledBy: []string{"a"}},
			&apiv1.GetTutoringResponse{CalledBy: []string{"a"}},
		},
	} {
		for isWithheld, want := range map[bool]proto.Message{true: test.want, false: test.response} {
			caller := Caller{Memberships: []*apiv1.Membership{
				{Workspace: workspace, Initiative: group, Participant: "me", SecretsWithheld: isWithheld},
			}}
			got := proto.Clone(test.response)
			err := NewRequest(caller, nil, test.request).WithholdSecrets(got, nil, func(string) bool { return false })
			if err != nil || !proto.Equal(got, want) {
				t.Errorf("%T, withheld %t = %v, %v; want %v", got, isWithheld, got, err, want)
			}
		}
	}
}
