package store_test

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

func TestWithdrawnConsentHidesTheSideInThePast(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t)
	server.UseLastCommitTime()
	showSide := func(participant string, given bool) *commandv1.Command {
		consents := []*eventv1.ConsentStated{{Consent: initiative.CapacityBesideName, Version: 1, Given: given}}
		return viewstest.As(participant,
			&commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: participant, Consents: consents})
	}
	server.Do(showSide("p1", true), showSide("f1", true))
	beforeWithdrawal := timestamppb.New(server.Now)
	server.Do(showSide("p1", false))
	server.CatchUp("dsm")

	past, release, err := server.Store.AsKnownAt(t.Context(), "dsm", beforeWithdrawal)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	ws, err := past.Workspace(t.Context(), "dsm", store.Freshness{})
	if err != nil {
		t.Fatal(err)
	}
	group, err := ws.Get(bus.ForMember(t.Context(), "u1"), aggregate.Initiative, "csm")
	if err != nil {
		t.Fatal(err)
	}

	var shown []string
	for _, member := range group.Initiative.Members {
		if group.Initiative.CapacityOf(&member).Constituency != "" {
			shown = append(shown, member.Participant)
		}
	}
	viewstest.Equal(t, "members whose side u1 reads", shown, []string{"u1", "f1"})
}
