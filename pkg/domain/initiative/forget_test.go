package initiative_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// threeMembers is a group of three. The tests erase u1.
var threeMembers = []proto.Message{opened,
	&eventv1.ParticipantEnrolled{
		Participant: "u1", Ref: &eventv1.Sealed{KeyId: []byte("ref")}, Name: &eventv1.Sealed{KeyId: []byte("name")},
		Constituency: "user",
	},
	&eventv1.ParticipantEnrolled{Participant: "p1"}, &eventv1.ParticipantEnrolled{Participant: "p2"}}

func TestForgetNamesEachKeyOnce(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(threeMembers...)
	forget := &commandv1.ForgetParticipant{Participant: "u1", Keys: [][]byte{[]byte("said"), []byte("name")}}
	forgotten := &eventv1.ParticipantForgotten{Participant: "u1", DestroyedKeys: [][]byte{[]byte("ref"), []byte("name"), []byte("said")}}
	given.When(forget).Then(forgotten)
	after := given.Given(forgotten)
	after.When(forget).Then() // repeated after a crash
	after.When(&commandv1.ForgetParticipant{Participant: "u1", Keys: [][]byte{[]byte("typed meanwhile")}}).Then(&eventv1.ParticipantForgotten{Participant: "u1", DestroyedKeys: [][]byte{[]byte("typed meanwhile")}})
	given.When(&commandv1.ForgetParticipant{Participant: "x9"}).Refused("initiative/not-enrolled")
}

func TestErasedSeatStaysInTheEvidence(t *testing.T) {
	t.Parallel()

	after := scenario(t).Given(threeMembers...).Given(
		&eventv1.TutorChosen{Participant: "p1", Tutor: "u1"}, &eventv1.TaskTaken{Number: 1, Participant: "u1"},
		&eventv1.ParticipantForgotten{Participant: "u1"},
	)

	s := after.State()
	if m := s.Members[0]; !m.Forgotten || m.Name.Sealed != nil || m.Ref.Sealed != nil {
		t.Errorf("erased member = %+v, want no name and no short id", m)
	}
	if capacity, enrolled := s.LookUpMember("u1"); !enrolled || capacity.Constituency != "user" {
		t.Errorf("Roll(u1) = %+v, %v, want an enrolled user", capacity, enrolled)
	}
	if present := s.ActiveMembers(); len(present) != 2 || s.Tutor("p1") != "" || s.Tasks[0].Open() || !s.Refuses("u1", initiative.Research) || !s.SaysNo("u1", initiative.WordsInMinutes) {
		t.Errorf("got the members %v and the tasks %+v, want u1 without seat, tutee, task or consent", present, s.Tasks)
	}

	for _, cmd := range []proto.Message{
		&commandv1.NameParticipant{Participant: "u1"}, &commandv1.DeclareCapacity{Participant: "u1"}, &commandv1.TakeTask{Participant: "u1"},
		&commandv1.EnrolParticipants{Enrolments: []*commandv1.Enrolment{{Participant: "u1"}}},
	} {
		after.When(cmd).Refused("initiative/forgotten")
	}
}

func TestRefusalOutlastsTheErasureOfTheFirstSeat(t *testing.T) {
	t.Parallel()

	s := scenario(t).Given(opened, u1, u2,
		&eventv1.ConsentStated{Participant: "u2", Consent: initiative.WordsInMinutes, Given: true}, mergedTwo,
		&eventv1.ConsentStated{Participant: "u1", Consent: initiative.WordsInMinutes},
		&eventv1.ParticipantForgotten{Participant: "u1"},
	).State()
	if !s.SaysNo("u2", initiative.WordsInMinutes) {
		t.Error("the second seat's words may be quoted again, want the refusal kept")
	}
}

func TestForgetWordingNeedsTextsAndReason(t *testing.T) {
	t.Parallel()

	given, ids, keys := scenario(t).Given(opened), []string{"6b"}, [][]byte{[]byte("k")}
	given.When(&commandv1.ForgetWording{Wordings: ids, Keys: keys, Reason: words}).
		Then(&eventv1.WordingForgotten{Reason: sealed, DestroyedKeys: keys})
	given.When(&commandv1.ForgetWording{Wordings: ids, Reason: words}).Then()
	given.When(&commandv1.ForgetWording{Keys: keys, Reason: words}).Refused("initiative/wording-unknown")
	given.When(&commandv1.ForgetWording{Wordings: ids, Keys: keys}).Refused("initiative/wording-without-reason")
}
