package views

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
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

	h := electing(t, electors)
	charter := &commandv1.WriteCharter{Workspace: "dsm", Decision: "csm:s1:d1", Charter: &eventv1.Charter{
		Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_RANKED},
	}}
	cast := &commandv1.CastBallots{Workspace: "dsm", Decision: "csm:s1:d1"}

	for i := range 4 {
		charter.Options = append(charter.Options, &commandv1.Option{Id: fmt.Sprint("o", i), Title: sealedText()})
	}

	for i, e := range electors {
		cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: e.Participant, Selection: &eventv1.Selection{
			Marks: []*eventv1.Mark{{Option: fmt.Sprint("o", min(i%5, 3)), Number: 1}},
		}})
	}

	h.servePeople("")
	gateway, err := h.server.Connect(bus.Gateway)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(gateway.Close)

	changed, err := gateway.SubscribeSync("changed.dsm.csm")
	if err := errors.Join(err, gateway.Flush()); err != nil {
		t.Fatal(err)
	}

	h.do(&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"}, charter,
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:d1", Electors: electors}, cast,
		&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d1"})

	read := func() []*apiv1.Judgement {
		x, err := h.views.listRoles(context.Background(), &apiv1.ListRolesRequest{Workspace: "dsm", AtLeastSequence: h.seq})
		if err != nil || len(x.Decisions) != 1 {
			t.Fatal(x, err)
		}
		return x.Decisions[0].Roles
	}

	late := func(all []*apiv1.Judgement) (n int) {
		for _, j := range all {
			if slices.Contains(j.Flags, role.PowerLater) {
				n++
			} else if j.Power == "" {
				t.Errorf("%s has neither power nor the flag", j.Who)
			}
		}
		return n
	}

	if n := late(read()); n == 0 {
		t.Fatal("nothing is late")
	}

	for late(read()) > 0 {
		if _, err := changed.NextMsg(time.Minute); err != nil {
			t.Fatal("clients are not notified:", err)
		}
	}

	why, err := h.views.why(context.Background(), &apiv1.WhyRequest{
		Workspace: "dsm", Decision: "csm:s1:d1", Who: electors[40].Participant,
	})
	if err != nil || why.Judgement.Power == "" || slices.Contains(why.Judgement.Flags, role.PowerLater) {
		t.Errorf("why: %v, %v", why.GetJudgement(), err)
	}
}
