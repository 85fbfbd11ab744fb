package session_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func assigned(group string, people ...string) *eventv1.WorkingGroupsAssigned {
	return &eventv1.WorkingGroupsAssigned{Groups: []*eventv1.WorkingGroup{{Session: group, Participants: people}}}
}

// The conference of 2021 had 80 users, 9 family members and 31 professionals in four working groups.
func TestWorkingGroupsAreDealtOutByConstituency(t *testing.T) {
	t.Parallel()

	var people []string
	for _, c := range []struct {
		constituency string
		n            int
	}{{"user", 80}, {"family", 9}, {"professional", 31}} {
		for i := range c.n {
			people = append(people, fmt.Sprint(c.constituency, i))
		}
	}

	assign := &commandv1.AssignWorkingGroups{Groups: []string{"g1", "g2", "g3", "g4"}, People: people}
	given := scenario(t).Given(&eventv1.SessionPrepared{})
	fact := &eventv1.WorkingGroupsAssigned{}
	for i := range 4 {
		fact.Groups = append(fact.Groups, &eventv1.WorkingGroup{Session: assign.Groups[i]})
	}

	for i, who := range people {
		group := fact.Groups[i%4]
		group.Participants = append(group.Participants, who)
	}

	given.When(assign).Then(fact)
	var sizes []string
	for _, group := range fact.Groups {
		members := strings.Join(group.Participants, " ")
		sizes = append(sizes, fmt.Sprint(
			strings.Count(members, "user"), "/", strings.Count(members, "family"), "/", strings.Count(members, "professional"),
		))
	}

	if got := strings.Join(sizes, ", "); got != "20/3/7, 20/2/8, 20/2/8, 20/2/8" {
		t.Errorf("users/family/professionals by group = %s, want 20/3/7 and three times 20/2/8", got)
	}

	given.When(&commandv1.AssignWorkingGroups{People: people}).Refused("session/no-working-groups")
}

func TestParticipantsKeepTheGroupTheyChose(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(&eventv1.SessionPrepared{})
	choose := &commandv1.ChooseWorkingGroup{Participant: "u1", Group: "g2"}
	given.When(choose).Then(assigned("g2", "u1"))
	given.When(&commandv1.ChooseWorkingGroup{Participant: "nobody", Group: "g2"}).Refused("session/not-enrolled")
	given = given.Given(assigned("g2", "u1"))
	given.When(choose).Then()
	deal := &commandv1.AssignWorkingGroups{Groups: []string{"g1", "g2"}, People: []string{"u1", "u2"}}
	given.When(deal).Then(assigned("g1", "u2"))
	given.Given(assigned("g1", "u2")).When(proto.CloneOf(deal)).Then()

	if s := given.Given(assigned("g1", "u1")).State(); s.Groups["u1"] != "g1" {
		t.Errorf("group of u1 after changing it = %s, want g1", s.Groups["u1"])
	}
}

func TestSpeakerIsWhoLeadsTheWorkingGroup(t *testing.T) {
	t.Parallel()
	chosen := &eventv1.LeadGiven{Participant: "u1", Agreed: 2, Present: 3}
	if who := scenario(t).Given(&eventv1.SessionPrepared{PartOf: "s1"}, chosen).State().Speaker(); who != "u1" {
		t.Errorf("Speaker = %q, want u1", who)
	}
	if who := scenario(t).Given(&eventv1.SessionPrepared{}, chosen).State().Speaker(); who != "" {
		t.Errorf("Speaker of a session that is no working group = %q, want none", who)
	}
}
