package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFewCanVote_CountsIdentitiesAndCodes(t *testing.T) {
	t.Parallel()

	code := func(who string) proto.Message { return &eventv1.PaperCodeGiven{Participant: who} }
	four := eleven[:4]
	for name, test := range map[string]struct {
		signedIn []string
		events   []proto.Message
		want     bool
	}{
		"five phones":            {signedIn: eleven[:5]},
		"four phones":            {signedIn: four, want: true},
		"a phone without a vote": {signedIn: append([]string{"guest"}, four...), want: true},
		"four phones and a code": {signedIn: four, events: []proto.Message{code("u1")}},
		"a code beside a phone":  {signedIn: four, events: []proto.Message{code("p1")}, want: true},
		"a code taken back": {
			signedIn: four, events: []proto.Message{code("u1"), &eventv1.PaperCodeTakenBack{Participant: "u1"}}, want: true,
		},
	} {
		vote := secretVote(t, eleven, test.events...).State()
		if got := vote.FewCanVote(test.signedIn, func(id string) string { return id }); got != test.want {
			t.Errorf("%s: FewCanVote = %v, want %v", name, got, test.want)
		}
	}
}
