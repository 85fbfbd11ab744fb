package evaluation

import (
	"context"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/transport/call"
	"tavolo/internal/transport/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/lists"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

func agreeIn(session, item string) proto.Message {
	return decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, &commandv1.RecordAgreement{
		Workspace: "dsm", Decision: session + ":agreed", Item: item, Wording: viewstest.Sealed("w"),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	})
}

// holdMeeting holds a meeting of u1 and p1 with one agreement, and closes it.
func holdMeeting(server *viewstest.Server, session, item string) {
	server.Do(&commandv1.PrepareSession{Workspace: "dsm", Session: session},
		&commandv1.ProposeItem{Workspace: "dsm", Item: item},
		&commandv1.SetAgenda{Workspace: "dsm", Session: session, Items: []string{item}},
		&commandv1.SeatParticipants{Workspace: "dsm", Session: session, Seats: []*eventv1.ParticipantSeated{
			{Participant: "u1"}, {Participant: "p1"},
		}},
		&commandv1.OpenSession{Workspace: "dsm", Session: session}, agreeIn(session, item),
		&commandv1.CloseSession{Workspace: "dsm", Session: session})
}

func asMember(t *testing.T) context.Context { return store.AllSides(bus.ForMember(t.Context(), "p1")) }

func ask[Req, Resp proto.Message](
	ctx context.Context, t *testing.T, server *viewstest.Server, method call.Method[Req, Resp], req Req,
) Resp {
	t.Helper()
	resp, err := server.SendWith(ctx, method.Description, req)
	if err != nil {
		t.Fatalf("%s: %v", method.Subject, err)
	}
	return resp.(Resp)
}

// expectCounted checks each way in which the decisions of a department are counted.
func expectCounted(
	ctx context.Context, t *testing.T, server *viewstest.Server, when string, period *apiv1.EvidencePeriod, want uint32,
) {
	t.Helper()
	ledger := func(req *apiv1.ListRoleLedgerRequest) *apiv1.ListRoleLedgerResponse {
		req.Workspace, req.Period = "dsm", period
		return ask(ctx, t, server, query.ListRoleLedger, req)
	}
	inMeeting := func(id string) uint32 { return ledger(&apiv1.ListRoleLedgerRequest{Session: id}).Decisions }
	page := ledger(&apiv1.ListRoleLedgerRequest{Level: apiv1.LedgerLevel_LEDGER_LEVEL_DECISION, Limit: 10})
	headlines := ask(ctx, t, server, query.ListHeadlines, &apiv1.ListHeadlinesRequest{Workspace: "dsm", Period: period})

	for name, got := range map[string]uint32{
		"monthly counts":    ledger(&apiv1.ListRoleLedgerRequest{}).Decisions,
		"single decisions":  ledger(&apiv1.ListRoleLedgerRequest{WithDecisions: true}).Decisions,
		"totals by meeting": inMeeting("csm:s1") + inMeeting("csm:s2"),
		"a page":            uint32(len(page.Rows)),
		"the first page":    headlines.Basis.GetDecisions(),
		"totals by quarter": ledger(&apiv1.ListRoleLedgerRequest{Level: apiv1.LedgerLevel_LEDGER_LEVEL_QUARTER}).Decisions,
	} {
		viewstest.Equal(t, when+", "+name, got, want)
	}
}

func TestMembersMissOnlyTheDecisionsThatWait(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, append(features, lists.Endpoints)...)
	server.ServePeople("A bus on Saturdays")
	server.UseLastCommitTime()
	evaluator, member := t.Context(), asMember(t)
	today := &apiv1.EvidencePeriod{CaughtUp: true}
	onGroupPage := func() (n uint32) {
		request := &apiv1.GetGroupRequest{Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq}
		for _, count := range ask(bus.ForMember(t.Context(), "p1"), t, server, query.GetGroup, request).UsersRoles {
			n += count
		}
		return n
	}

	prefersNotToSay := &commandv1.DeclareCapacity{Workspace: "dsm", Initiative: "csm", Participant: "x1"}
	server.Do(prefersNotToSay, agreeIn("csm:s1", "csm:i1"))
	afterAgreement := timestamppb.New(server.Now)
	expectCounted(evaluator, t, server, "an evaluator", today, 1)
	expectCounted(member, t, server, "a member", today, 0)

	voters := []*eventv1.Elector{viewstest.Voter("u1", "user"), viewstest.Voter("p1", "professional")}
	server.Decide("vote", viewstest.Majority(), voters, nil)
	expectCounted(member, t, server, "after a vote in the same meeting", today, 1)

	holdMeeting(server, "csm:s2", "csm:i2")
	expectCounted(evaluator, t, server, "an evaluator, after a later meeting", today, 3)
	expectCounted(member, t, server, "after a later meeting", today, 2)
	viewstest.Equal(t, "decisions on the group's page", onGroupPage(), 2)
	then := &apiv1.EvidencePeriod{CaughtUp: true, AsOf: afterAgreement}
	expectCounted(member, t, server, "as of the agreement", then, 0)

	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	expectCounted(member, t, server, "after the close", today, 3)
	expectCounted(member, t, server, "as of the agreement, after the close", then, 1)
	viewstest.Equal(t, "decisions on the group's page after the close", onGroupPage(), 3)
}

func TestMembersGetNoWaitingDecisionAsExample(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.UseLastCommitTime()
	holdMeeting(server, "csm:s2", "csm:i2")
	server.Do(agreeIn("csm:s1", "csm:i1"))
	example := func(ctx context.Context) string {
		request := &apiv1.ListRoleLedgerRequest{Workspace: "dsm", Period: &apiv1.EvidencePeriod{CaughtUp: true}}
		return ask(ctx, t, server, query.ListRoleLedger, request).Rows[0].BestDecision
	}

	viewstest.Equal(t, "an evaluator's example", example(t.Context()), "dsm/csm:s1:agreed")
	viewstest.Equal(t, "a member's example", example(asMember(t)), "dsm/csm:s2:agreed")
}
