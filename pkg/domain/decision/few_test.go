package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFewCanVote_CountsOnlyIdentities(t *testing.T) {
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
		"four phones and a code": {signedIn: four, events: []proto.Message{code("u1")}, want: true},
	} {
		vote := secretVote(t, eleven, test.events...).State()
		if got := vote.FewCanVote(test.signedIn, func(id string) string { return id }); got != test.want {
			t.Errorf("%s: FewCanVote = %v, want %v", name, got, test.want)
		}
	}
}

func TestFewCanVote_IgnoresThoseWithoutAVote(t *testing.T) {
	t.Parallel()

	people := append(voters(eleven[1:]...), voter(eleven[0], recused))
	vote := given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Electors: people, Box: box})
	if !vote.State().FewCanVote(eleven[:5], sameID) {
		t.Error("four voters and a recused member have a phone: no warning, want one")
	}
	if given(t, charter(simple), open(people...)).State().FewCanVote(nil, sameID) {
		t.Error("an open vote warns that ballots can be guessed, want no warning")
	}
}
