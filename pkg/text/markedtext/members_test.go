package markedtext_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/markedtext"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestMembers_RankThoseWhoAttendFirst(t *testing.T) {
	b := newNotebook()
	b.record(&eventv1.InitiativeOpened{})
	for _, name := range []string{"Ada", "Ivo", "Left", "Guest", "Visitor", "Faro", "Erased", "Twice", "Duplicate"} {
		b.record(&eventv1.ParticipantEnrolled{Participant: name, Name: sealed(name).Sealed})
	}
	b.record(&eventv1.ParticipantForgotten{Participant: "Erased"})
	b.record(&eventv1.SeatsMerged{Participant: "Duplicate", Into: "Twice"})
	b.group.Members[2].Ending = initiative.Ending{How: eventv1.MembershipEnd_MEMBERSHIP_END_LEFT}
	b.group.Members[3].Guest, b.group.Members[4].Guest = true, true
	b.group.Members[5].Body = "association"
	b.meeting.Seats = []session.Seat{{Participant: "Ada"}, {Participant: "Ivo", Absent: true}, {Participant: "Duplicate"}}
	b.meeting.Guests = []session.Seat{{Participant: "Visitor"}}

	type ranked struct {
		ID, Name string
		Distance int
	}
	var got []ranked
	for _, person := range markedtext.Members(&b.group, &b.meeting, decrypt) {
		got = append(got, ranked{person.ID, person.Name, person.Distance})
	}

	want := []ranked{
		{"Twice", "Duplicate", 0}, {"Twice", "Twice", 0}, {"Visitor", "Visitor", 0}, {"Guest", "Guest", 2}, {"Left", "Left", 2},
		{"Ivo", "Ivo", 1}, {"Ada", "Ada", 0},
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("Members (-want +got):\n%s", d)
	}
}

func (b *notebook) record(fact proto.Message) {
	initiative.Evolve(&b.group, decider.Fact{Event: decidertest.At(decidertest.Now, fact)})
}
