package lists

import (
	"context"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

const (
	handedOver = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
	refused    = eventv1.FollowUpStep_FOLLOW_UP_STEP_NO
)

func ask(id string) *commandv1.Command {
	facilitator := &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	return decidertest.Asked(facilitator, &commandv1.RecordMemberRequest{
		Workspace: "dsm", Decision: "csm:s1:" + id, Item: "csm:i1", Wording: viewstest.Sealed(id),
	})
}

func followUp(id string, step eventv1.FollowUpStep) *commandv1.RecordFollowUp {
	return &commandv1.RecordFollowUp{Workspace: "dsm", Decision: "csm:s1:" + id, Step: step}
}

// listed returns the local id of each outcome, followed by its reason.
func listed(ctx context.Context, t *testing.T, server *viewstest.Server, year int) string {
	t.Helper()
	resp, err := server.SendWith(ctx, query.ListOutcomes.Description, &apiv1.ListOutcomesRequest{
		Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq, Year: uint32(year),
	})
	if err != nil {
		t.Fatal(err)
	}

	var words []string
	for _, outcome := range resp.(*apiv1.ListOutcomesResponse).Outcomes {
		words = append(words, strings.TrimPrefix(outcome.Id, "csm:s1:")+outcome.Summary.Request.GetReason())
	}
	return strings.Join(words, " ")
}

func TestOutcomes_KeepRequestsWhileTheyWait(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, Endpoints)
	server.ServePeople("words")
	server.UseLastCommitTime()
	first := server.Now.Year()
	server.Do(ask("unsent"), ask("quick"), ask("slow"), ask("open"), ask("dropped"), ask("late"),
		followUp("quick", refused), followUp("slow", handedOver), followUp("open", handedOver),
		followUp("dropped", handedOver))
	server.Now = server.Now.AddDate(1, 0, 0)
	server.Do(followUp("dropped", eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING))
	server.Now = server.Now.AddDate(1, 0, 0)
	server.Do(followUp("slow", refused), followUp("late", handedOver))

	member := audience.ForMembers(t.Context(), audience.Everywhere)
	for year, want := range map[int]string{
		first - 1: "", first: "unsent quick slow open dropped late", first + 1: "slow open dropped",
		first + 2: "slow open late", first + 3: "open late", 0: "slow open late",
	} {
		if got := listed(member, t, server, year); got != want {
			t.Errorf("outcomes of year %d = %q, want %q", year, got, want)
		}
	}
}

func TestOutcomes_WaitForTheMeetingOutsideTheGroup(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, Endpoints)
	server.ServePeople("!")
	server.UseLastCommitTime()
	director, news := "p1", followUp("sent", eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET)
	news.InSession, news.Reason = "csm:s1", viewstest.Sealed("news")
	server.Do(ask("sent"), followUp("sent", handedOver), news,
		&commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: &director}, ask("reached"))

	member := audience.ForMembers(t.Context(), audience.Everywhere)
	addressee, outsider := audience.ForAddressee(t.Context()), audience.ForOutsiders(t.Context())
	viewstest.Equal(t, "for a member", listed(member, t, server, 0), "sent! reached")
	viewstest.Equal(t, "for the link's holder", listed(addressee, t, server, 0), "sent")
	viewstest.Equal(t, "for an outsider", listed(outsider, t, server, 0), "")

	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	viewstest.Equal(t, "for an outsider, after the close", listed(outsider, t, server, 0), "sent! reached")
}
