package aggregate

import (
	"testing"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOfOne_CopiesOnlyWhatIsThePersons(t *testing.T) {
	t.Parallel()

	const yes = eventv1.Choice_CHOICE_FOR
	own := &eventv1.Elector{Participant: "me", Constituency: "user", Weight: 1}
	for _, test := range []struct{ event, want proto.Message }{
		{
			&eventv1.ParticipantSeated{Participant: "other", Constituency: "family", EmployedByDepartment: true},
			&eventv1.ParticipantSeated{},
		},
		{
			&eventv1.ParticipantSeated{Participant: "me", Constituency: "user", Elsewhere: true},
			&eventv1.ParticipantSeated{Participant: "me", Constituency: "user", Elsewhere: true},
		},
		{
			&eventv1.VotingOpened{Unnamed: map[string]uint32{"user": 1}, Electors: []*eventv1.Elector{
				own, {Participant: "third", Constituency: "psw"},
				{Participant: "other", Constituency: "family", Proxy: &eventv1.Proxy{To: "me", Constituency: "user"}},
			}},
			&eventv1.VotingOpened{Electors: []*eventv1.Elector{own, {Proxy: &eventv1.Proxy{To: "me", Constituency: "user"}}}},
		},
		{
			&eventv1.ProxyGiven{Elector: &eventv1.Elector{
				Participant: "me", Proxy: &eventv1.Proxy{To: "other", Instructed: true, Constituency: "family"},
			}},
			&eventv1.ProxyGiven{Elector: &eventv1.Elector{Participant: "me", Proxy: &eventv1.Proxy{Instructed: true}}},
		},
		{&eventv1.BallotCast{Participant: "other", Choice: yes, EnteredBy: "me"}, &eventv1.BallotCast{EnteredBy: "me"}},
		{
			&eventv1.SourcesConsulted{Sources: []*eventv1.ConsultedSource{
				{Questionnaire: "g:q", Asked: []*eventv1.ConstituencyCount{{Constituency: "user", People: 1}}},
			}},
			&eventv1.SourcesConsulted{Sources: []*eventv1.ConsultedSource{{Questionnaire: "g:q"}}},
		},
	} {
		commit := &eventv1.Commit{Actor: &eventv1.Actor{Participant: "me"}}
		got, _, _ := PersonalEvent("me", commit, eventv1.NewEvent(nil, test.event), nil,
			map[string]bool{"other": true, "third": true})
		if !proto.Equal(got, test.want) {
			t.Errorf("OfOne(%T{%v}) = {%v}, want {%v}", test.event, test.event, got, test.want)
		}
	}
}

func TestOfOne_OmitsVotesAfterARemoval(t *testing.T) {
	t.Parallel()

	opened := eventv1.NewEvent(nil, &eventv1.VotingOpened{
		Electors: []*eventv1.Elector{{Participant: "voter"}}, Removed: []string{"removed"},
	})
	for participant, want := range map[string]bool{"voter": true, "removed": false} {
		if _, _, got := PersonalEvent(participant, &eventv1.Commit{}, opened, nil, nil); got != want {
			t.Errorf("the vote is in the download of %q: %v, want %v", participant, got, want)
		}
	}
}
