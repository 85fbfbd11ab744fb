package access

import (
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Participants must not infer another person's side from figures or ids. Facilitators see everything.
func TestNarrow_FiguresAndIDsRevealNoSide(t *testing.T) {
	t.Parallel()

	session := func(users uint32) *apiv1.SessionView {
		return &apiv1.SessionView{Seats: []*apiv1.ParticipantView{
			{Participant: "a", Name: "Ada", Ref: "u4"}, {Participant: "b", Ref: "u5"},
			{Participant: "me", Name: "Io", Ref: "p1"},
		},
			Talk: []*apiv1.TalkTime{
				{Who: "a", Seconds: 100, Contributions: 2, People: 1},
				{Who: "constituency:user", Seconds: 100, Contributions: 2, People: users},
				{Who: "constituency:professional", Seconds: 20, Contributions: 1, People: 6},
			}}
	}

	few, many, whole := session(4), session(5), session(4)
	Narrow(Caller{}, Audience{}, "me", few)
	Narrow(Caller{}, Audience{}, "me", many)
	Narrow(Caller{}, Audience{Facilitates: true}, "me", whole)

	if len(few.Talk) != 1 || few.Talk[0].Who != "a" {
		t.Errorf("with a side of four: %v", few.Talk)
	}
	if len(many.Talk) != 3 || many.Talk[1].Seconds != 120 || many.Talk[1].Contributions != 0 ||
		many.Talk[0].Seconds != 100 {
		t.Errorf("with sides of five and more: %v", many.Talk)
	}
	if !proto.Equal(whole, session(4)) {
		t.Errorf("whoever facilitates reads %v", whole)
	}
	if s := few.Seats; s[0].Ref != "" || s[1].Ref != "u5" || s[2].Ref != "p1" {
		t.Errorf("an id stands beside a name, or is missing where there is none: %v", s)
	}

	asked := &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{
		{Participant: "a", Name: "Ada", Consents: []*eventv1.ConsentStated{{Consent: "name_in_minutes", Unasked: true}}},
		{Participant: "b", Name: "Bea", Consents: []*eventv1.ConsentStated{{Consent: "name_in_minutes"}}}}}
	Narrow(Caller{}, Audience{}, "me", asked)

	if p := asked.Participants; p[0].Name != "Ada" || p[1].Name != "" {
		t.Errorf("at the table people go by their name until they refuse it: %v", p)
	}

	roles := &apiv1.ListRolesResponse{Decisions: []*apiv1.DecisionRoles{{Roles: []*apiv1.Judgement{
		{Who: "u4", Participant: "a", Role: "decisive", Power: "1/2"}, {Who: "p1", Participant: "me", Power: "1/4"},
		{Who: "users:strict", Power: "1/2"},
	}}}}
	Narrow(Caller{}, Audience{}, "me", roles)

	if r := roles.Decisions[0].Roles; r[0].Who != "a" || r[0].Power != "" || r[0].Role != "decisive" ||
		r[1].Power != "1/4" || r[2].Power != "1/2" {
		t.Errorf("roles: %v", r)
	}
}

// The reader's own ballots show their own side, but not the side of a person whose proxy they hold.
func TestNarrow_OwnBallotsRevealNoOtherSide(t *testing.T) {
	t.Parallel()
	own := &apiv1.GetOwnBallotsResponse{Lines: []*apiv1.OwnLines{{Electors: []*eventv1.Elector{
		{Participant: "me", Constituency: "user"},
		{Participant: "a", Constituency: "family", Proxy: &eventv1.Proxy{To: "me", Constituency: "user"}},
	}}}}
	Narrow(Caller{}, Audience{}, "me", own)

	if e := own.Lines[0].Electors; e[0].Constituency != "user" || e[1].Constituency != "" ||
		e[1].Proxy.Constituency != "user" {
		t.Errorf("lines: %v", e)
	}
}

// If others saw how many people of a side are present, the number would reveal a person's side when they leave.
func TestNarrow_HidesPresencePerSide(t *testing.T) {
	t.Parallel()

	vote := func() *apiv1.DecisionView {
		return &apiv1.DecisionView{QuorumsNow: []*apiv1.QuorumNowView{
			{Needed: 3, Present: proto.Uint32(4)}, {Constituency: "user", Needed: 1, Present: proto.Uint32(2)},
		}}
	}

	others, lead := vote(), vote()
	Narrow(Caller{}, Audience{}, "me", others)
	Narrow(Caller{}, Audience{Facilitates: true}, "me", lead)

	if q := others.QuorumsNow; q[0].Present == nil || q[1].Present != nil || q[1].Needed != 1 {
		t.Errorf("others read %v", q)
	}
	if q := lead.QuorumsNow; q[1].GetPresent() != 2 {
		t.Errorf("the facilitator reads %v", q)
	}
}
