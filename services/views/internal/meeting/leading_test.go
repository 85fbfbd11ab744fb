package views

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// waits lists what waits for the facilitator, as kind, item or decision, and person.
func (h *house) waits() (all []string) {
	h.t.Helper()
	for _, w := range h.session().Waiting {
		all = append(all, w.Kind.String()[len("WAITING_KIND_"):]+" "+w.Item+w.Decision+" "+w.Participant)
	}
	return all
}

func TestWhoeverLeadsSeesWhatWaits(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	if got := h.waits(); len(got) != 0 {
		t.Errorf("%v waits, and the only item is on the agenda", got)
	}

	h.do(&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2", ProposedBy: "u1"}, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i3", ProposedBy: "p1"},
		&commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1", "csm:i3"}}, &commandv1.SetCurrentItem{Workspace: "dsm", Session: "csm:s1", Item: "csm:i1"}, raise("u1"), raise("p1"))

	if got, want := h.waits(), []string{"PROPOSAL csm:i2 u1"}; !slices.Equal(got, want) {
		t.Errorf("while their hands are on the screen %v waits, want %v", got, want)
	}

	// When the meeting continues with another item, hands stay up until their owners lower them, leave or speak.
	h.do(&commandv1.SetCurrentItem{Workspace: "dsm", Session: "csm:s1", Item: "csm:i3"})
	if got, want := h.waits(), []string{"HAND csm:i1 u1", "HAND csm:i1 p1", "PROPOSAL csm:i2 u1"}; !slices.Equal(got, want) {
		t.Errorf("%v waits, want %v", got, want)
	}

	h.do(&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "p1"})
	if got, want := h.waits(), []string{"HAND csm:i1 u1", "PROPOSAL csm:i2 u1"}; !slices.Equal(got, want) {
		t.Errorf("after one has left %v waits, want %v", got, want)
	}

	// After the close, people who were not heard still see their hands.
	h.do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	if got, want := h.waits(), []string{"HAND csm:i1 u1", "HAND csm:i1 p1"}; !slices.Equal(got, want) {
		t.Errorf("after the close %v, want %v", got, want)
	}
}

// During a vote the facilitator sees people in the room without a part in it, and people who replaced the ballot
// entered for them.
func TestWhoeverLeadsSeesWhoHasNoVoteAndWhomTheyWroteDownWrongly(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	d := func(own string) string { return "csm:s1:" + own }

	voter := func(who string) *eventv1.Elector {
		return &eventv1.Elector{Participant: who, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true}
	}

	lead := &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}

	cast := func(actor *eventv1.Actor, who string, choice eventv1.Choice) *commandv1.Command {
		return decidertest.Asked(actor, &commandv1.CastBallots{Workspace: "dsm", Decision: d("d1"), Ballots: []*eventv1.BallotCast{{Participant: who, Choice: choice}}})
	}

	self := func(who string) *eventv1.Actor {
		return &eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	}

	h.do(&commandv1.PoseDecision{Workspace: "dsm", Decision: d("d1"), Item: "csm:i1"},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: d("d1"), Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d("d1"), Electors: []*eventv1.Elector{voter("u1"), voter("p1")}})

	if got, want := h.waits(), []string{"WITHOUT_VOTE csm:i1" + d("d1") + " x1"}; !slices.Equal(got, want) {
		t.Errorf("%v waits, want %v: one has left, one was not thought of", got, want)
	}

	h.do(cast(lead, "u1", eventv1.Choice_CHOICE_FOR))
	if got := h.waits(); len(got) != 1 {
		t.Errorf("a ballot that was written down waits: %v", got)
	}

	h.do(cast(self("u1"), "u1", eventv1.Choice_CHOICE_AGAINST))
	if got, want := h.waits(), []string{"ENTERED_REFUSED csm:i1" + d("d1") + " u1", "WITHOUT_VOTE csm:i1" + d("d1") + " x1"}; !slices.Equal(got, want) {
		t.Errorf("%v waits, want %v", got, want)
	}

	h.do(&commandv1.CloseVoting{Workspace: "dsm", Decision: d("d1")})
	if got := h.waits(); len(got) != 0 {
		t.Errorf("after the close %v waits", got)
	}

	h.do(&commandv1.ContestMinutes{Workspace: "dsm", Decision: d("d1"), By: "u1"})
	if got, want := h.waits(), []string{"DISPUTE csm:i1" + d("d1") + " "}; !slices.Equal(got, want) {
		t.Errorf("once it is contested %v waits, want %v", got, want)
	}
}

func TestChangeOfLeadIsVisibleAtOnce(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	if h.session().Lead != nil {
		t.Error("somebody leads beside whoever runs the initiative")
	}

	leads := func(who string) []string {
		t.Helper()
		a, err := h.views.ledSessions(context.Background(), &apiv1.LeadsRequest{
			Workspace: "dsm", Initiative: "csm", Participant: who,
		})
		if err != nil {
			t.Fatal(err)
		}
		return a.Sessions
	}

	in := func(who string) *commandv1.AgreeToLead {
		return &commandv1.AgreeToLead{Workspace: "dsm", Session: "csm:s1", Participant: who, With: "u1"}
	}

	h.do(&commandv1.AskToLead{Workspace: "dsm", Session: "csm:s1", Participant: "u1"})
	ask := h.session().Lead.Asks[0]
	if !slices.Equal(ask.Among, []string{"u1", "p1", "x1"}) || !slices.Equal(ask.Agreed, []string{"u1"}) || ask.Needed != 2 || len(leads("u1")) != 0 {
		t.Errorf("%v", ask)
	}

	h.do(in("x1"))
	l := h.session().Lead
	if l.Participant != "u1" || len(l.Asks) != 0 || l.Changes[0].Agreed != 2 || l.Changes[0].Present != 3 || l.Changes[0].Sequence != h.seq || !slices.Equal(leads("u1"), []string{"csm:s1"}) || len(leads("")) != 0 {
		t.Errorf("%v; %v", l, leads("u1"))
	}

	h.do(&commandv1.HandOverLead{Workspace: "dsm", Session: "csm:s1"})
	if len(leads("u1")) != 0 || len(h.session().Lead.Changes) != 2 {
		t.Errorf("after it was taken back: %v", h.session().Lead)
	}
}

func TestNamesakes_HaveStableNumbers(t *testing.T) {
	t.Parallel()

	home := &initiative.State{}
	names := []string{"Dina", "Bruno", " dina", "", "", "Dina  Neri", "DINA", "dina neri "}
	for i, name := range names {
		home.Members = append(home.Members, initiative.Member{Participant: string(rune('a' + i)), Name: decider.Words{Commit: name, Sealed: &eventv1.Sealed{}}})
	}

	for in, want := range map[string]map[string]uint32{
		"":    {"a": 1, "c": 2, "g": 3, "f": 1, "h": 2},
		"bcg": {"c": 2, "g": 3}, // the first one is not in the room, and the others keep their numbers
		"abf": {},               // no two of them have the same name
	} {
		among := func(who string) bool { return strings.Contains(in, who) }
		if in == "" {
			among = nil
		}
		if got := namesakes(home, func(w decider.Words) string { return w.Commit }, among); !maps.Equal(got, want) {
			t.Errorf("among %q: %v, want %v", in, got, want)
		}
	}
}
