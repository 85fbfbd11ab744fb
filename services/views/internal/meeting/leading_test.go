package meeting

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func waiting(server *viewstest.Server) (lines []string) {
	for _, w := range server.Session().Waiting {
		lines = append(lines, w.Kind.String()[len("WAITING_KIND_"):]+" "+w.Item+w.Decision+" "+w.Participant)
	}
	return lines
}

func TestWhoeverLeadsSeesWhatWaits(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	viewstest.Equal(t, "waiting while the only item is on the agenda", waiting(server), nil)

	server.Do(&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2", ProposedBy: "u1"},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i3", ProposedBy: "p1"},
		&commandv1.SetAgenda{
			Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1", "csm:i3"},
		}, &commandv1.SetCurrentItem{Workspace: "dsm", Session: "csm:s1", Item: "csm:i1"}, raise("u1"), raise("p1"))

	viewstest.Equal(t, "waiting while the hands are on the screen", waiting(server), []string{"PROPOSAL csm:i2 u1"})

	// When the meeting continues with another item, hands stay up until their owners lower them, leave or speak.
	server.Do(&commandv1.SetCurrentItem{Workspace: "dsm", Session: "csm:s1", Item: "csm:i3"})
	viewstest.Equal(t, "waiting at the next item", waiting(server), []string{
		"HAND csm:i1 u1", "HAND csm:i1 p1", "PROPOSAL csm:i2 u1",
	})

	server.Do(&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "p1"})
	viewstest.Equal(t, "waiting after p1 has left", waiting(server), []string{"HAND csm:i1 u1", "PROPOSAL csm:i2 u1"})

	// After the close, people who were not heard still see their hands.
	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	viewstest.Equal(t, "waiting after the close", waiting(server), []string{"HAND csm:i1 u1", "HAND csm:i1 p1"})
}

// During a vote the facilitator sees people in the room without a part in it, and people who replaced the ballot
// entered for them.
func TestWhoeverLeadsSeesWhoHasNoVoteAndWhomTheyWroteDownWrongly(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	const id, withoutVote = viewstest.FirstDecisionID, "WITHOUT_VOTE csm:i1" + viewstest.FirstDecisionID + " x1"
	server.OpenVote(id, &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, viewstest.Voter("u1", ""),
		viewstest.Voter("p1", ""))
	viewstest.Equal(t, "waiting with u2 gone and x1 not an elector", waiting(server), []string{withoutVote})

	facilitator := &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	server.Do(decidertest.Asked(facilitator, viewstest.Cast(id, viewstest.Ballot("u1", viewstest.Yes))))
	viewstest.Equal(t, "waiting after an entered ballot", waiting(server), []string{withoutVote})

	server.Do(viewstest.As("u1", viewstest.Cast(id, viewstest.Ballot("u1", viewstest.No))))
	viewstest.Equal(t, "waiting after u1 replaced it", waiting(server),
		[]string{"ENTERED_REFUSED csm:i1" + id + " u1", withoutVote})

	server.Do(&commandv1.CloseVoting{Workspace: "dsm", Decision: id})
	viewstest.Equal(t, "waiting after the close", waiting(server), nil)

	server.Do(&commandv1.ContestMinutes{Workspace: "dsm", Decision: id, By: "u1"})
	viewstest.Equal(t, "waiting after a dispute", waiting(server), []string{"DISPUTE csm:i1" + id + " "})
}

func TestChangeOfLeadIsVisibleAtOnce(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	ledBy := func(participant string) []string {
		req := &apiv1.LeadsRequest{Workspace: "dsm", Initiative: "csm", Participant: participant}
		return viewstest.Call(server, query.LedSessions, req).Sessions
	}
	viewstest.Equal(t, "lead at the start", server.Session().Lead, nil)

	server.Do(&commandv1.AskToLead{Workspace: "dsm", Session: "csm:s1", Participant: "u1"})
	want := &apiv1.LeadAsk{Participant: "u1", Among: []string{"u1", "p1", "x1"}, Agreed: []string{"u1"}, Needed: 2}
	viewstest.Equal(t, "request for the lead", server.Session().Lead.Asks[0], want)
	viewstest.Equal(t, "sessions that u1 leads after her request", ledBy("u1"), nil)

	server.Do(&commandv1.AgreeToLead{Workspace: "dsm", Session: "csm:s1", Participant: "x1", With: "u1"})
	viewstest.Equal(t, "lead after the agreement", server.Session().Lead, &apiv1.LeadView{Participant: "u1", Changes: []*apiv1.LeadChange{
		{Participant: "u1", At: timestamppb.New(server.Now), Agreed: 2, Present: 3, Sequence: server.Seq},
	}})
	viewstest.Equal(t, "sessions that u1 leads", ledBy("u1"), []string{"csm:s1"})
	viewstest.Equal(t, "sessions without a participant", ledBy(""), nil)

	server.Do(&commandv1.HandOverLead{Workspace: "dsm", Session: "csm:s1"})
	viewstest.Equal(t, "sessions that u1 leads after the handover", ledBy("u1"), nil)
	viewstest.Equal(t, "changes of the lead", len(server.Session().Lead.Changes), 2)
}

func TestNamesakes_HaveStableNumbers(t *testing.T) {
	t.Parallel()

	group := &initiative.State{}
	names := []string{"Dina", "Bruno", " dina", "", "", "Dina  Neri", "DINA", "dina neri "}
	for i, name := range names {
		group.Members = append(group.Members, initiative.Member{
			Participant: string(rune('a' + i)), Name: decider.Words{Commit: name, Sealed: &eventv1.Sealed{}},
		})
	}

	for seated, want := range map[string]map[string]uint32{
		"":    {"a": 1, "c": 2, "g": 3, "f": 1, "h": 2},
		"bcg": {"c": 2, "g": 3}, // the first one is not in the room, and the others keep their numbers
		"abf": {},               // no two of them have the same name
	} {
		var listed map[string]bool
		if seated != "" {
			listed = map[string]bool{seated[:1]: true, seated[1:2]: true, seated[2:]: true}
		}
		got := numberNamesakes(group, listed, func(name decider.Words) string { return name.Commit })
		viewstest.Equal(t, "numbers of namesakes among "+seated, got, want)
	}
}
