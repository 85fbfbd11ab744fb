package roles

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

// The roles of an expensive ranked vote are there at once. Clients are notified when its last power figures follow.
func TestExpensivePowerIsDeliveredLater(t *testing.T) {
	t.Parallel()

	var electors []*eventv1.Elector
	for i := range 41 {
		electors = append(electors, &eventv1.Elector{
			Participant: fmt.Sprintf("p-%08x", i), Constituency: []string{"user", "family", "professional"}[i%3],
			Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: uint64(10 + i), Present: true,
		})
	}

	server := viewstest.MeetingWithVoters(t, electors, features...)
	charter := &commandv1.WriteCharter{Workspace: "dsm", Decision: "csm:s1:d1", Charter: &eventv1.Charter{
		Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_RANKED},
	}}
	cast := &commandv1.CastBallots{Workspace: "dsm", Decision: "csm:s1:d1"}

	for i := range 4 {
		charter.Options = append(charter.Options, &commandv1.Option{Id: fmt.Sprint("o", i), Title: viewstest.Sealed("k")})
	}

	for i, e := range electors {
		cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: e.Participant, Selection: &eventv1.Selection{
			Marks: []*eventv1.Mark{{Option: fmt.Sprint("o", min(i%5, 3)), Number: 1}},
		}})
	}

	server.ServePeople("")
	gateway := server.Connect(bus.Gateway)
	changed, err := gateway.SubscribeSync(announce.Changed("dsm", "csm"))
	if err := errors.Join(err, gateway.Flush()); err != nil {
		t.Fatal(err)
	}

	server.Do(&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"}, charter,
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:d1", Electors: electors}, cast,
		&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d1"})

	read := func() []*apiv1.Judgement {
		resp := viewstest.Call(server, query.ListRoles, &apiv1.ListRolesRequest{
			Workspace: "dsm", AtLeastSequence: server.Seq,
		})
		if len(resp.Decisions) != 1 {
			t.Fatalf("got %d decisions, want 1", len(resp.Decisions))
		}
		return resp.Decisions[0].Roles
	}

	countLate := func(judgements []*apiv1.Judgement) (n int) {
		for _, j := range judgements {
			if slices.Contains(j.Flags, role.PowerLater) {
				n++
			} else if j.Power == "" {
				t.Errorf("%s: got no power and no flag, want one of them", j.Who)
			}
		}
		return n
	}

	if n := countLate(read()); n == 0 {
		t.Fatal("got all power figures at once, want some to be late")
	}

	const patience = 10 * time.Minute // under the race detector, a busy machine computes for over a minute
	for countLate(read()) > 0 {
		if _, err := changed.NextMsg(patience); err != nil {
			t.Fatal("wait for the announcement of late power:", err)
		}
	}

	why := viewstest.Call(server, query.Why, &apiv1.WhyRequest{
		Workspace: "dsm", Decision: "csm:s1:d1", Who: electors[40].Participant,
	})
	if why.Judgement.Power == "" || slices.Contains(why.Judgement.Flags, role.PowerLater) {
		t.Errorf("Why: got %v, want the computed power", why.Judgement)
	}
}

func TestPowerInALargeWeightedVoteIsDeliveredLater(t *testing.T) {
	t.Parallel()

	var electors []*eventv1.Elector
	cast := &commandv1.CastBallots{Workspace: "dsm", Decision: "csm:s1:d1"}
	for i := range 100 {
		who := fmt.Sprintf("p-%08x", i)
		electors = append(electors, &eventv1.Elector{
			Participant: who, Constituency: "user", Standing: eventv1.Standing_STANDING_BINDING_VOTE,
			Weight: uint64(1 + i), Present: true,
		})
		cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: who, Choice: eventv1.Choice_CHOICE_FOR})
	}

	server := viewstest.MeetingWithVoters(t, electors, features...)
	server.ServePeople("")
	server.Do(&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: "csm:s1:d1", Charter: &eventv1.Charter{Rule: viewstest.Majority()}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:d1", Electors: electors}, cast,
		&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d1"})

	readFirstPerson := func() *apiv1.Judgement {
		req := &apiv1.ListRolesRequest{Workspace: "dsm", AtLeastSequence: server.Seq, CaughtUp: true}
		return viewstest.Call(server, query.ListRoles, req).Decisions[0].Roles[0]
	}

	why := viewstest.Call(server, query.Why, &apiv1.WhyRequest{
		Workspace: "dsm", Decision: "csm:s1:d1", Who: electors[0].Participant, AtLeastSequence: server.Seq,
	})
	if j := why.Judgement; j.Role != string(role.Decisive) || !slices.Contains(j.Flags, role.PowerLater) {
		t.Fatalf("Why: got %v at once, want a decisive role whose power is postponed", j)
	}

	j := why.Judgement
	for slices.Contains(j.Flags, role.PowerLater) {
		j = readFirstPerson()
	}
	if j.Power == "" || j.Shapley == "" {
		t.Errorf("got %v later, want both indices", j)
	}
}
