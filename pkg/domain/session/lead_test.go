package session_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func allEnrolled(t *testing.T) decidertest.Scenario[session.State] {
	roll := func(p string) (decision.Capacity, bool) { return decision.Capacity{}, p != "" && p != "stranger" }
	return decidertest.For(t, decidertest.Rules[session.State]{
		Decide: func(s *session.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return session.Decide(s, cmd, roll, decidertest.Now)
		},
		Evolve: session.Evolve,
	})
}

func openMeeting(t *testing.T, people ...string) decidertest.Scenario[session.State] {
	facts := []proto.Message{prepared, opened}
	for _, p := range people {
		facts = append(facts, &eventv1.ParticipantSeated{Participant: p})
	}
	return allEnrolled(t).Given(facts...)
}

func askToLead(who string, canLead ...string) *commandv1.AskToLead {
	return &commandv1.AskToLead{Participant: who, CanLead: canLead}
}
func leadAsked(who string, among ...string) *eventv1.LeadAsked {
	return &eventv1.LeadAsked{Participant: who, Among: among}
}
func agreeToLead(who, with string) *commandv1.AgreeToLead {
	return &commandv1.AgreeToLead{Participant: who, With: with}
}
func leadAgreed(who, with string) *eventv1.LeadAgreed {
	return &eventv1.LeadAgreed{Participant: who, With: with}
}
func handOver(to string) *commandv1.HandOverLead {
	return &commandv1.HandOverLead{Participant: to}
}
func leadGiven(to string, agreedOfPresent ...uint32) *eventv1.LeadGiven {
	g := &eventv1.LeadGiven{Participant: to}
	if len(agreedOfPresent) == 2 {
		g.Agreed, g.Present = agreedOfPresent[0], agreedOfPresent[1]
	}
	return g
}
func participantLeft(who string) *eventv1.ParticipantLeft {
	return &eventv1.ParticipantLeft{Participant: who}
}
func unseat(who string) *commandv1.UnseatParticipant {
	return &commandv1.UnseatParticipant{Participant: who}
}

func TestLeadIsHandedToAParticipantInTheRoom(t *testing.T) {
	t.Parallel()
	meeting := openMeeting(t, "anna", "bruno")
	meeting.When(handOver("bruno")).Then(leadGiven("bruno"))
	meeting.When(handOver("carla")).Refused("session/lead-not-here")
	meeting.When(handOver("stranger")).Refused("session/not-enrolled")
	meeting.Given(leadGiven("bruno")).When(handOver("bruno")).Then()
	meeting.Given(leadGiven("bruno")).When(handOver("")).Then(leadGiven(""))
	meeting.Given(closed).When(handOver("bruno")).Refused("session/closed")

	// A facilitator who is ill can hand over the lead before the meeting, when the room is still empty.
	allEnrolled(t).Given(prepared).When(handOver("bruno")).Then(leadGiven("bruno"))
}

func TestMoreThanHalfOfThosePresentGiveTheLead(t *testing.T) {
	t.Parallel()
	meeting := openMeeting(t, "anna", "bruno", "carla", "dina", "elio") // anna is the facilitator, and her device is absent
	meeting.When(askToLead("bruno", "anna")).Then(leadAsked("bruno", "bruno", "carla", "dina", "elio"))
	meeting = meeting.Given(leadAsked("bruno", "bruno", "carla", "dina", "elio"))
	meeting.When(agreeToLead("carla", "bruno")).Then(leadAgreed("carla", "bruno")) // two of four are not more than half
	meeting = meeting.Given(leadAgreed("carla", "bruno"))
	meeting.When(agreeToLead("dina", "bruno")).Then(leadAgreed("dina", "bruno"), leadGiven("bruno", 3, 4))
	meeting.When(agreeToLead("carla", "bruno")).Then() // a second device of the same person

	if s := meeting.Given(leadAgreed("dina", "bruno"), leadGiven("bruno", 3, 4)).State(); s.Lead != "bruno" || len(s.Asks) != 0 || len(s.Leads) != 1 || s.Leads[0].Agreed != 3 {
		t.Errorf("got the lead %q, the requests %v and the changes %+v, want bruno with 3 supporters", s.Lead, s.Asks, s.Leads)
	}
}

func TestLeadNeedsASecondSupporter(t *testing.T) {
	t.Parallel()
	openMeeting(t, "bruno").When(askToLead("bruno")).Refused("session/lead-nobody-else")
	openMeeting(t, "anna", "bruno").When(askToLead("bruno", "anna")).Refused("session/lead-nobody-else")
	two := openMeeting(t, "bruno", "carla").Given(leadAsked("bruno", "bruno", "carla"))
	two.When(agreeToLead("carla", "bruno")).Then(leadAgreed("carla", "bruno"), leadGiven("bruno", 2, 2))
	two.When(unseat("carla")).Then(participantLeft("carla")) // she was the only other person
}

func TestAskToLeadFixesTheVoters(t *testing.T) {
	t.Parallel()
	meeting := openMeeting(t, "bruno", "carla", "dina", "elio").Given(leadAsked("bruno", "bruno", "carla", "dina", "elio"))
	late := meeting.Given(&eventv1.ParticipantSeated{Participant: "friend"})
	late.When(agreeToLead("friend", "bruno")).Refused("session/lead-no-say")
	late.When(agreeToLead("stranger", "bruno")).Refused("session/not-here")

	// People who leave no longer count: two of the remaining three are more than half.
	meeting.Given(leadAgreed("carla", "bruno")).When(unseat("elio")).Then(participantLeft("elio"), leadGiven("bruno", 2, 3))
	// Support ends when the supporter leaves.
	meeting.Given(leadAgreed("carla", "bruno")).When(unseat("carla")).Then(participantLeft("carla"))
}

func TestEachPersonSupportsOneCandidate(t *testing.T) {
	t.Parallel()

	people := []string{"bruno", "carla", "dina", "elio", "fabio"}
	meeting := openMeeting(t, people...).Given(leadAsked("bruno", people...))
	meeting.When(askToLead("carla")).Then(leadAsked("carla", people...))
	meeting = meeting.Given(leadAsked("carla", people...), leadAgreed("dina", "bruno"))

	moved := meeting.Given(leadAgreed("dina", "carla")).State()
	if got := [][]string{moved.Asks[0].Agreed, moved.Asks[1].Agreed}; !slices.Equal(got[0], []string{"bruno"}) || !slices.Equal(got[1], []string{"carla", "dina"}) {
		t.Errorf("supporters after dina changed her mind = %v, want [[bruno] [carla dina]]", got)
	}

	// Carla supports Bruno. This withdraws her own request and makes three of five.
	meeting.When(agreeToLead("carla", "bruno")).Then(leadAgreed("carla", "bruno"), leadGiven("bruno", 3, 5))
	// Late support for the new lead is not an error.
	meeting.Given(leadAgreed("carla", "bruno"), leadGiven("bruno", 3, 5)).When(agreeToLead("elio", "bruno")).Then()
	meeting.Given(leadAgreed("carla", "bruno"), leadGiven("bruno", 3, 5)).When(agreeToLead("elio", "carla")).Refused("session/lead-not-asked")
}

func TestRequestToLeadCanBeWithdrawn(t *testing.T) {
	t.Parallel()
	meeting := openMeeting(t, "bruno", "carla").Given(leadAsked("bruno", "bruno", "carla"))
	meeting.When(agreeToLead("bruno", "")).Then(leadAgreed("bruno", ""))
	if s := meeting.Given(leadAgreed("bruno", "")).State(); len(s.Asks) != 0 {
		t.Errorf("Asks after the withdrawal = %+v, want none", s.Asks)
	}
	meeting.When(agreeToLead("carla", "")).Then()
}

func TestFacilitatorTakesTheLeadBack(t *testing.T) {
	t.Parallel()
	meeting := openMeeting(t, "anna", "bruno", "carla").Given(leadAsked("bruno", "bruno", "carla"))
	meeting.When(askToLead("anna", "anna")).Refused("session/leads-already")
	meeting.When(handOver("")).Then(leadGiven("")) // ends the requests before any of them succeeds

	if s := meeting.Given(leadGiven("")).State(); len(s.Asks) != 0 {
		t.Errorf("Asks after the facilitator took the lead = %+v, want none", s.Asks)
	}

	meeting.Given(leadAgreed("carla", "bruno"), leadGiven("bruno", 2, 2)).When(handOver("")).Then(leadGiven(""))
}

func TestLeadEndsWithMeetingOrDeparture(t *testing.T) {
	t.Parallel()
	meeting := openMeeting(t, "anna", "bruno", "carla").Given(leadGiven("bruno"))
	for why, s := range map[string]*session.State{"the close": meeting.Given(closed).State(), "leaving": meeting.Given(participantLeft("bruno")).State()} {
		if s.Lead != "" || len(s.Leads) != 1 {
			t.Errorf("after %s: got the lead %q and the changes %+v, want no lead and one change", why, s.Lead, s.Leads)
		}
	}

	meeting.Given(closed).When(askToLead("carla")).Refused("session/closed")
	if s := meeting.Given(&eventv1.SessionCorrected{OpenedAt: timestamppb.New(decidertest.Now), Seats: []*eventv1.ParticipantSeated{{Participant: "bruno"}}}).State(); s.Lead != "bruno" {
		t.Errorf("Lead after a correction of an open meeting = %q, want bruno", s.Lead)
	}
}

func TestAskToLeadIsRefusedBeforeTheStart(t *testing.T) {
	t.Parallel()
	at := func(d time.Duration) *eventv1.SessionPrepared {
		return &eventv1.SessionPrepared{StartsAt: timestamppb.New(decidertest.Now.Add(d))}
	}

	seated := []proto.Message{&eventv1.ParticipantSeated{Participant: "bruno"}, &eventv1.ParticipantSeated{Participant: "carla"}}
	allEnrolled(t).Given(at(time.Minute)).Given(seated...).When(askToLead("bruno")).Refused("session/lead-too-early")
	allEnrolled(t).Given(prepared).Given(seated...).When(askToLead("bruno")).Refused("session/lead-too-early")

	// At the planned time no facilitator has come.
	allEnrolled(t).Given(at(-time.Minute)).Given(seated...).When(askToLead("bruno")).Then(leadAsked("bruno", "bruno", "carla"))
}

func TestAskToLeadNeedsPresence(t *testing.T) {
	t.Parallel()
	meeting := openMeeting(t, "bruno", "carla", "dina")
	meeting.When(askToLead("elio")).Refused("session/not-here")
	meeting.Given(participantLeft("dina")).When(askToLead("dina")).Refused("session/not-here")
	meeting.Given(participantLeft("dina")).When(askToLead("bruno")).Then(leadAsked("bruno", "bruno", "carla"))
	meeting.Given(leadAsked("bruno", "bruno", "carla", "dina")).When(askToLead("bruno")).Then()
}
