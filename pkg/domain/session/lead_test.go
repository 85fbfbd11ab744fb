package session_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// allEnrolled returns a scenario in which everyone is enrolled, except "stranger".
func allEnrolled(t *testing.T) decidertest.Scenario[session.State] {
	everybody := func(p string) (decision.Capacity, bool) { return decision.Capacity{}, p != "" && p != "stranger" }
	return decidertest.For(t, decidertest.Rules[session.State]{
		Decide: func(s *session.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return session.Decide(s, cmd, everybody, decidertest.Now)
		},
		Evolve: session.Evolve,
	})
}

// openMeeting returns an open meeting with these people, in order of arrival.
func openMeeting(t *testing.T, people ...string) decidertest.Scenario[session.State] {
	facts := []proto.Message{prepared, opened}
	for _, p := range people {
		facts = append(facts, &eventv1.ParticipantSeated{Participant: p})
	}
	return allEnrolled(t).Given(facts...)
}

func asks(who string, canLead ...string) *commandv1.AskToLead {
	return &commandv1.AskToLead{Participant: who, CanLead: canLead}
}
func asked(who string, among ...string) *eventv1.LeadAsked {
	return &eventv1.LeadAsked{Participant: who, Among: among}
}
func agrees(who, with string) *commandv1.AgreeToLead {
	return &commandv1.AgreeToLead{Participant: who, With: with}
}
func agreed(who, with string) *eventv1.LeadAgreed {
	return &eventv1.LeadAgreed{Participant: who, With: with}
}
func handOver(to string) *commandv1.HandOverLead {
	return &commandv1.HandOverLead{Participant: to}
}
func given(to string, of ...uint32) *eventv1.LeadGiven {
	g := &eventv1.LeadGiven{Participant: to}
	if len(of) == 2 {
		g.Agreed, g.Present = of[0], of[1]
	}
	return g
}
func left(who string) *eventv1.ParticipantLeft { return &eventv1.ParticipantLeft{Participant: who} }
func leaves(who string) *commandv1.UnseatParticipant {
	return &commandv1.UnseatParticipant{Participant: who}
}

func TestTheLeadIsHandedToSomebodyInTheRoomAtOnce(t *testing.T) {
	t.Parallel()
	r := openMeeting(t, "anna", "bruno")
	r.When(handOver("bruno")).Then(given("bruno"))
	r.When(handOver("carla")).Refused("session/lead-not-here")
	r.When(handOver("stranger")).Refused("session/not-enrolled")
	r.Given(given("bruno")).When(handOver("bruno")).Then()
	r.Given(given("bruno")).When(handOver("")).Then(given(""))
	r.Given(closed).When(handOver("bruno")).Refused("session/closed")

	// A facilitator who is ill can hand over the lead before the meeting, when the room is still empty.
	allEnrolled(t).Given(prepared).When(handOver("bruno")).Then(given("bruno"))
}

func TestMoreThanHalfOfThosePresentGiveTheLead(t *testing.T) {
	t.Parallel()
	r := openMeeting(t, "anna", "bruno", "carla", "dina", "elio") // anna is the facilitator, and her device is absent
	r.When(asks("bruno", "anna")).Then(asked("bruno", "bruno", "carla", "dina", "elio"))
	r = r.Given(asked("bruno", "bruno", "carla", "dina", "elio"))
	r.When(agrees("carla", "bruno")).Then(agreed("carla", "bruno")) // two of four are not more than half
	r = r.Given(agreed("carla", "bruno"))
	r.When(agrees("dina", "bruno")).Then(agreed("dina", "bruno"), given("bruno", 3, 4))
	r.When(agrees("carla", "bruno")).Then() // a second device of the same person

	if s := r.Given(agreed("dina", "bruno"), given("bruno", 3, 4)).State(); s.Lead != "bruno" || len(s.Asks) != 0 || len(s.Leads) != 1 || s.Leads[0].Agreed != 3 {
		t.Errorf("after three of four agreed: %+v", s)
	}
}

func TestNobodyLeadsByTheirOwnWordAlone(t *testing.T) {
	t.Parallel()
	openMeeting(t, "bruno").When(asks("bruno")).Refused("session/lead-nobody-else")
	openMeeting(t, "anna", "bruno").When(asks("bruno", "anna")).Refused("session/lead-nobody-else")
	two := openMeeting(t, "bruno", "carla").Given(asked("bruno", "bruno", "carla"))
	two.When(agrees("carla", "bruno")).Then(agreed("carla", "bruno"), given("bruno", 2, 2))
	two.When(leaves("carla")).Then(left("carla")) // she was the only other person
}

func TestAskToLeadFixesTheVoters(t *testing.T) {
	t.Parallel()
	r := openMeeting(t, "bruno", "carla", "dina", "elio").Given(asked("bruno", "bruno", "carla", "dina", "elio"))
	late := r.Given(&eventv1.ParticipantSeated{Participant: "friend"})
	late.When(agrees("friend", "bruno")).Refused("session/lead-no-say")
	late.When(agrees("stranger", "bruno")).Refused("session/not-here")

	// People who leave no longer count: two of the remaining three are more than half.
	r.Given(agreed("carla", "bruno")).When(leaves("elio")).Then(left("elio"), given("bruno", 2, 3))
	// Support ends when the supporter leaves.
	r.Given(agreed("carla", "bruno")).When(leaves("carla")).Then(left("carla"))
}

func TestEachPersonSupportsOneCandidate(t *testing.T) {
	t.Parallel()

	all := []string{"bruno", "carla", "dina", "elio", "fabio"}
	r := openMeeting(t, all...).Given(asked("bruno", all...))
	r.When(asks("carla")).Then(asked("carla", all...))
	r = r.Given(asked("carla", all...), agreed("dina", "bruno"))

	moved := r.Given(agreed("dina", "carla")).State()
	if got := [][]string{moved.Asks[0].Agreed, moved.Asks[1].Agreed}; !slices.Equal(got[0], []string{"bruno"}) || !slices.Equal(got[1], []string{"carla", "dina"}) {
		t.Errorf("after dina changed her mind: %v", got)
	}

	// Carla supports Bruno. This withdraws her own request and makes three of five.
	r.When(agrees("carla", "bruno")).Then(agreed("carla", "bruno"), given("bruno", 3, 5))
	// Late support for the new lead is not an error.
	r.Given(agreed("carla", "bruno"), given("bruno", 3, 5)).When(agrees("elio", "bruno")).Then()
	r.Given(agreed("carla", "bruno"), given("bruno", 3, 5)).When(agrees("elio", "carla")).Refused("session/lead-not-asked")
}

func TestRequestToLeadCanBeWithdrawn(t *testing.T) {
	t.Parallel()
	r := openMeeting(t, "bruno", "carla").Given(asked("bruno", "bruno", "carla"))
	r.When(agrees("bruno", "")).Then(agreed("bruno", ""))
	if s := r.Given(agreed("bruno", "")).State(); len(s.Asks) != 0 {
		t.Errorf("%+v still stands", s.Asks)
	}
	r.When(agrees("carla", "")).Then()
}

func TestFacilitatorTakesTheLeadBack(t *testing.T) {
	t.Parallel()
	r := openMeeting(t, "anna", "bruno", "carla").Given(asked("bruno", "bruno", "carla"))
	r.When(asks("anna", "anna")).Refused("session/leads-already")
	r.When(handOver("")).Then(given("")) // ends the requests before any of them succeeds

	if s := r.Given(given("")).State(); len(s.Asks) != 0 {
		t.Errorf("%+v still stands", s.Asks)
	}

	r.Given(agreed("carla", "bruno"), given("bruno", 2, 2)).When(handOver("")).Then(given(""))
}

func TestLeadEndsWithMeetingOrDeparture(t *testing.T) {
	t.Parallel()
	r := openMeeting(t, "anna", "bruno", "carla").Given(given("bruno"))
	for why, s := range map[string]*session.State{"the close": r.Given(closed).State(), "leaving": r.Given(left("bruno")).State()} {
		if s.Lead != "" || len(s.Leads) != 1 {
			t.Errorf("after %s %q leads, and the record holds %+v", why, s.Lead, s.Leads)
		}
	}

	r.Given(closed).When(asks("carla")).Refused("session/closed")
	if s := r.Given(&eventv1.SessionCorrected{OpenedAt: timestamppb.New(decidertest.Now), Seats: []*eventv1.ParticipantSeated{{Participant: "bruno"}}}).State(); s.Lead != "bruno" {
		t.Errorf("a correction while the meeting goes on took the lead from bruno: %+v", s)
	}
}

func TestAskToLeadIsRefusedBeforeTheStart(t *testing.T) {
	t.Parallel()
	at := func(d time.Duration) *eventv1.SessionPrepared {
		return &eventv1.SessionPrepared{StartsAt: timestamppb.New(decidertest.Now.Add(d))}
	}

	here := []proto.Message{&eventv1.ParticipantSeated{Participant: "bruno"}, &eventv1.ParticipantSeated{Participant: "carla"}}
	allEnrolled(t).Given(at(time.Minute)).Given(here...).When(asks("bruno")).Refused("session/lead-too-early")
	allEnrolled(t).Given(prepared).Given(here...).When(asks("bruno")).Refused("session/lead-too-early")

	// At the planned time no facilitator has come.
	allEnrolled(t).Given(at(-time.Minute)).Given(here...).When(asks("bruno")).Then(asked("bruno", "bruno", "carla"))
}

func TestAskToLeadNeedsPresence(t *testing.T) {
	t.Parallel()
	r := openMeeting(t, "bruno", "carla", "dina")
	r.When(asks("elio")).Refused("session/not-here")
	r.Given(left("dina")).When(asks("dina")).Refused("session/not-here")
	r.Given(left("dina")).When(asks("bruno")).Then(asked("bruno", "bruno", "carla"))
	r.Given(asked("bruno", "bruno", "carla", "dina")).When(asks("bruno")).Then()
}
