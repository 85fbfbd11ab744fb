package roles

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

var features = []viewstest.EndpointsFunc{func(s *store.Store) []bus.Endpoint { return New(s).Endpoints() }}

// The power of two thousand voters fits into a message. It equals the response that repeats all figures.
func TestPowerOfTwoThousandVotersFitsAMessage(t *testing.T) {
	t.Parallel()

	req := &apiv1.PowerRequest{Rule: &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Quorum: &eventv1.Quorum{Count: 2},
	}}
	for i := range 2000 {
		voter := viewstest.Voter(fmt.Sprint("p", i), "user")
		if i%500 == 0 {
			voter.Weight = 2
		}
		req.Electors = append(req.Electors, voter)
	}

	whole, err := (&Queries{previews: newPreviews()}).getPower(t.Context(), nil, req)
	if err != nil {
		t.Fatal(err)
	}

	req.Once = true
	once, err := (&Queries{previews: newPreviews()}).getPower(t.Context(), nil, req)
	if err != nil {
		t.Fatal(err)
	}

	if size := proto.Size(once); size > 256<<10 {
		t.Errorf("got %d bytes (%d with all figures), want at most 256 KiB", size, proto.Size(whole))
	}

	for i, seat := range once.Seats {
		source := seat
		if seat.SameAs > 0 {
			source = once.Seats[seat.SameAs-1]
		}
		if seat.Who != whole.Seats[i].Who || source.Power != whole.Seats[i].Power ||
			source.Shapley != whole.Seats[i].Shapley {
			t.Fatalf("seat %d: got %v, want the figures of %v", i, seat, whole.Seats[i])
		}
	}
}

// The kind of a contribution can change later. A past instant shows the role as it was then.
func TestPastRoleIgnoresLaterContributionKind(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.Do(&commandv1.GiveFloor{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Participant: "u1"},
		&commandv1.ReturnFloor{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Participant: "u1", Seconds: 60})
	adviser := &eventv1.Elector{Participant: "u1", Standing: eventv1.Standing_STANDING_CONSULTED, Present: true, Weight: 1}
	server.Decide("d1", viewstest.Majority(), []*eventv1.Elector{viewstest.Voter("p1", ""), adviser},
		map[string]eventv1.Choice{"u1": 0})
	before := server.Now
	server.Do(&commandv1.WordContribution{
		Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 1, By: "u1",
		Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE,
	})

	for asOf, reason := range map[time.Time]role.Reason{before: role.VoiceOnly, server.Now: role.AdviceGiven} {
		judgement := viewstest.Call(server, query.ListRoles, &apiv1.ListRolesRequest{
			Workspace: "dsm", Decision: viewstest.FirstDecisionID, Who: "u1", AsOf: timestamppb.New(asOf), AtLeastSequence: server.Seq,
		}).Decisions[0].Roles[0]
		viewstest.Equal(t, fmt.Sprint("reason as of ", asOf), role.Reason(judgement.Reason), reason)
		viewstest.Equal(t, fmt.Sprint("the change is evidence as of ", asOf),
			slices.Contains(judgement.Evidence, server.Seq), reason == role.AdviceGiven)
	}
}

func TestListRoles_TakesTheIDThatItReturns(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	for _, id := range []string{"d1", "d2"} {
		server.Decide(id, viewstest.Majority(), []*eventv1.Elector{viewstest.Voter("p1", "")}, nil)
	}

	for session, want := range map[string]int{"": 1, "s1": 1, "other:s1": 0} {
		list := viewstest.Call(server, query.ListRoles, &apiv1.ListRolesRequest{
			Workspace: "dsm", Session: session, Decision: "d1", AtLeastSequence: server.Seq,
		})
		viewstest.Equal(t, fmt.Sprintf("decisions d1 in session %q", session), len(list.Decisions), want)
	}
}

func TestMembersProofLacksAddedSides(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("A bus on Saturdays")
	server.DoWithFacts(
		decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, &commandv1.RecordAgreement{
			Workspace: "dsm", Decision: viewstest.FirstDecisionID, Item: "csm:i1", Wording: viewstest.Sealed("w"),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		}),
		&eventv1.SidesAdded{Sides: []*eventv1.AddedSide{{Participant: "x1", Constituency: "user"}}},
	)

	request := &apiv1.WhyRequest{Workspace: "dsm", Decision: viewstest.FirstDecisionID, Who: "p1", AtLeastSequence: server.Seq}
	addsSides := func(commit *apiv1.Proof) bool { return slices.Contains(commit.Events, "sides_added") }
	if proof := viewstest.Call(server, query.Why, request).Proof; !slices.ContainsFunc(proof, addsSides) {
		t.Fatalf("a facilitator's proof = %v, want the added sides in it", proof)
	}

	response, err := server.SendWith(bus.ForMember(t.Context(), "p1"), query.Why.Description, request)
	if proof := response.(*apiv1.WhyResponse).Proof; err != nil || len(proof) == 0 || slices.ContainsFunc(proof, addsSides) {
		t.Errorf("a member's proof = %v (error %v), want one without the added sides", proof, err)
	}
}
