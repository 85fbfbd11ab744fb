package evaluation

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func agreeIn(session, item string) proto.Message {
	return decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, &commandv1.RecordAgreement{
		Workspace: "dsm", Decision: session + ":agreed", Item: item, Wording: viewstest.Sealed("w"),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	})
}

// groupWithSides records two meetings of a, b and c, who have the given sides. In each the group agrees on one thing and
// asks for another, and then b and c vote without a.
func groupWithSides(t *testing.T, sides [3]string) *viewstest.Server {
	t.Helper()

	server := viewstest.New(t, features...)
	server.ServePeople("A bus on Saturdays")
	server.UseLastCommitTime()
	server.Do(&commandv1.FoundWorkspace{Workspace: "dsm"},
		&commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm", Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING},
		&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{
			{Participant: "a", Constituency: sides[0]}, {Participant: "b", Constituency: sides[1]},
			{Participant: "c", Constituency: sides[2]},
		}})

	for _, n := range []string{"2", "1"} {
		session, item := "csm:s"+n, "csm:i"+n
		server.Do(&commandv1.PrepareSession{Workspace: "dsm", Session: session},
			&commandv1.ProposeItem{Workspace: "dsm", Item: item, ProposedBy: "a"},
			&commandv1.SetAgenda{Workspace: "dsm", Session: session, Items: []string{item}},
			&commandv1.SeatParticipants{Workspace: "dsm", Session: session, Seats: []*eventv1.ParticipantSeated{
				{Participant: "a"}, {Participant: "b"}, {Participant: "c"},
			}},
			&commandv1.OpenSession{Workspace: "dsm", Session: session}, agreeIn(session, item),
			decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, &commandv1.RecordAgreement{
				Workspace: "dsm", Decision: session + ":asked", Item: item, Wording: viewstest.Sealed("w"),
				LastWord: eventv1.LastWord_LAST_WORD_MANAGEMENT,
			}))
		if n == "2" {
			server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: session})
		}
	}
	server.Decide("vote", viewstest.Majority(), []*eventv1.Elector{viewstest.Voter("b", sides[1]), viewstest.Voter("c", sides[2])}, nil)

	server.CatchUp("dsm")
	return server
}

func TestGroupFiguresAreTheSameForAnySides(t *testing.T) {
	t.Parallel()

	read := func(sides [3]string) (*apiv1.ListHeadlinesResponse, *apiv1.ListEvaluatedDecisionsResponse) {
		server := groupWithSides(t, sides)
		return viewstest.Call(server, query.GroupFigures, &apiv1.ListHeadlinesRequest{Workspace: "dsm", WithAttendance: true}),
			viewstest.Call(server, query.GroupFigureDecisions, &apiv1.ListEvaluatedDecisionsRequest{Workspace: "dsm"})
	}

	figures, decisions := read([3]string{"user", "professional", "psw"})
	headline := figures.Headlines[0]
	var roles []string
	for _, part := range headline.FirstPage.Rows[0].Parts {
		roles = append(roles, fmt.Sprint(part.Kind, " ", part.Decisions))
	}
	viewstest.Equal(t, "the group's roles", roles, []string{"decisive 3", "consultative 2"})
	viewstest.Equal(t, "listed decisions", decisions.Total, 5)
	viewstest.Equal(t, "meetings", headline.Attendance.GetMeetings(), 2)

	for _, sides := range [][3]string{{}, {"user", "user", "user"}, {"professional", "family", "professional"}} {
		otherFigures, otherDecisions := read(sides)
		if d := cmp.Diff([]proto.Message{figures, decisions}, []proto.Message{otherFigures, otherDecisions}, protocmp.Transform()); d != "" {
			t.Errorf("with the sides %q (-first +these):\n%s", sides, d)
		}
	}
}

func TestPublicFiguresWaitForTheMeetingsClose(t *testing.T) {
	t.Parallel()

	server := groupWithSides(t, [3]string{})
	countAfter := func(command proto.Message) uint32 {
		server.Do(command)
		server.CatchUp("dsm")
		request := &apiv1.ListHeadlinesRequest{Workspace: "dsm", OnlyPublic: true}
		return viewstest.Call(server, query.GroupFigures, request).Headlines[0].Basis.Decisions
	}

	viewstest.Equal(t, "decisions in the second meeting, whose vote is public at once", countAfter(viewstest.Publish(true)), 3)
	viewstest.Equal(t, "after its close", countAfter(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}), 5)
}

// Facts about the past are computed from aggregates, which a member's query loads without sides.
func TestGroupFiguresLeaveEvaluatorsTheirSides(t *testing.T) {
	t.Parallel()

	server := groupWithSides(t, [3]string{"user", "professional", "professional"})
	department, asOf := department{Workspace: server.CatchUp("dsm")}, server.Now.Add(-time.Millisecond)
	read := func(s *selection) []any {
		facts, err := s.departmentFacts(t.Context(), department)
		if err != nil {
			t.Fatal(err)
		}
		return []any{facts.PeriodData(evidence.Strict, time.Time{}, time.Time{}, asOf)}
	}
	newSelection := func() *selection {
		return &selection{ListRoleLedgerRequest: &apiv1.ListRoleLedgerRequest{}, queries: New(server.Store, nil), asOf: asOf}
	}

	afterMember := newSelection()
	if _, err := afterMember.departmentFacts(bus.ForMember(t.Context(), ""), department); err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(read(newSelection()), read(afterMember), everyField); d != "" {
		t.Errorf("an evaluator's facts (-alone +after a member's query):\n%s", d)
	}
}

func TestSignalsRestOnNoHiddenSide(t *testing.T) {
	t.Parallel()

	server := groupWithSides(t, [3]string{"user", "professional", "professional"})
	isToldAlone := func(ctx context.Context, isRecent bool) bool {
		request := &apiv1.GetSignalsRequest{Workspace: "dsm", Initiative: "csm", Participant: "a", Recent: isRecent}
		resp, err := server.SendWith(ctx, query.GetSignals.Description, request)
		if err != nil {
			t.Fatal(err)
		}
		return slices.ContainsFunc(resp.(*apiv1.GetSignalsResponse).Signals, func(signal *apiv1.SignalView) bool {
			return signal.Code == string(evidence.OnlyExpert)
		})
	}

	for _, isRecent := range []bool{false, true} {
		viewstest.Equal(t, "the only service user, with all sides", isToldAlone(t.Context(), isRecent), true)
		viewstest.Equal(t, "for a member", isToldAlone(bus.ForMember(t.Context(), "a"), isRecent), false)
	}
}
