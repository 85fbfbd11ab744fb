package sideroles

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// publicOf returns what the public reads of a meeting with five of the staff. users says of each service user whether she came.
func publicOf(charter *eventv1.Charter, users ...bool) Public {
	vote, meeting := &decision.State{Phase: decision.Closed, Charter: charter}, &session.State{}
	seat := func(id, side string, came bool) {
		meeting.Seats = append(meeting.Seats, session.Seat{Participant: id, Capacity: decision.Capacity{Constituency: side}, Absent: !came})
	}
	for n := range 5 {
		seat(fmt.Sprint("p", n), "professional", true)
	}
	for n, came := range users {
		seat(fmt.Sprint("u", n), "user", came)
	}
	return NewPublic(role.NewCase(vote, nil, meeting, time.Time{}), meeting)
}

func sidesRead(public Public) []string {
	return slices.DeleteFunc([]string{role.StrictUsers, "users:broad", "constituency:user", "constituency:professional", "p0"},
		func(who string) bool { return !public.Reads(who) })
}

func TestPublic_ReadsNoRoleOfOnePerson(t *testing.T) {
	t.Parallel()

	staff, withUsers := []string{"constituency:professional"}, []string{role.StrictUsers, "users:broad", "constituency:professional"}
	for name, test := range map[string]struct {
		users []bool
		want  []string
	}{
		"none is listed":        {nil, withUsers},
		"none of two came":      {[]bool{false, false}, withUsers},
		"two came":              {[]bool{true, true}, withUsers},
		"the only one came":     {[]bool{true}, staff},
		"the only one was away": {[]bool{false}, staff},
		"one of five came":      {[]bool{true, false, false, false, false}, staff},
	} {
		if got := sidesRead(publicOf(nil, test.users...)); !slices.Equal(got, test.want) {
			t.Errorf("%s: the public reads %v, want %v", name, got, test.want)
		}
	}
}

func TestPublic_CountsWhomOrganisationsSpeakFor(t *testing.T) {
	t.Parallel()

	for speaksFor, want := range map[string]bool{"user": true, "family": false} {
		vote := &decision.State{Electors: []*eventv1.Elector{
			{Participant: "u1", Constituency: "user", Present: true},
			{Participant: "a1", Constituency: "association", SpeaksFor: []string{speaksFor}, Present: true},
		}}
		if got := NewPublic(role.NewCase(vote, nil, nil, time.Time{}), nil).Reads(role.StrictUsers); got != want {
			t.Errorf("beside a user, an association speaks for %s: role is public = %v, want %v", speaksFor, got, want)
		}
	}
}

func TestPublic_ReadsNoSideOfASoleDecider(t *testing.T) {
	t.Parallel()

	for holder, want := range map[string][]string{"p0": {role.StrictUsers}, "u0": nil} {
		charter := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: holder}}
		if got := sidesRead(publicOf(charter, true, true)); !slices.Equal(got, want) {
			t.Errorf("%s decides: the public reads %v, want %v", holder, got, want)
		}
	}
}
