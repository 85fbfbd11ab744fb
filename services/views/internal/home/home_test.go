package home

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func newServer(t *testing.T) *viewstest.Server {
	server := viewstest.Meeting(t, Endpoints)
	server.ServePeople("text")
	server.UseLastCommitTime()
	return server
}

func member(participant string, grant apiv1.Grant) *apiv1.GetHomeRequest {
	return &apiv1.GetHomeRequest{
		Memberships: []*apiv1.Membership{{Workspace: "dsm", Initiative: "csm", Participant: participant, Grant: grant}},
	}
}

func waitsFor(server *viewstest.Server, participant string) (lines []string) {
	server.CatchUp("dsm")
	for _, entry := range viewstest.Call(server, query.GetHome, member(participant, apiv1.Grant_GRANT_TAKE_PART)).Waiting {
		lines = append(lines, strings.TrimPrefix(entry.Kind.String(), "HOME_ENTRY_KIND_")+" "+entry.Id)
	}
	return lines
}

func TestWhatWaitsIsOrderedByDeadlineAndEndsWhenDone(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	inDays := func(n int) time.Time { return server.Now.AddDate(0, 0, n) }
	server.OpenVote(viewstest.FirstDecisionID, viewstest.Majority(), viewstest.Voter("u1", "user"), viewstest.Voter("p1", ""))
	server.Do(
		server.Questionnaire("csm:q", eventv1.QuestionKind_QUESTION_KIND_TEXT), // closes in seven days
		&commandv1.TakeTask{
			Workspace: "dsm", Initiative: "csm", Participant: "u1", Text: viewstest.Sealed("task"),
			Due: inDays(3).Format(time.DateOnly),
		})
	viewstest.Equal(t, "during the vote", waitsFor(server, "u1"),
		[]string{"VOTE csm:s1:d1", "TASK csm", "QUESTIONNAIRE csm:q"})
	viewstest.Equal(t, "for a member without vote and task", waitsFor(server, "f1"), []string{"QUESTIONNAIRE csm:q"})

	server.Do(viewstest.As("u1", viewstest.Cast(viewstest.FirstDecisionID, viewstest.Ballot("u1", viewstest.Yes))),
		&commandv1.CloseVoting{Workspace: "dsm", Decision: viewstest.FirstDecisionID},
		&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2", StartsAt: timestamppb.New(inDays(5))})
	viewstest.Equal(t, "after the meeting", waitsFor(server, "u1"),
		[]string{"TASK csm", "MINUTES csm:s1", "QUESTIONNAIRE csm:q"})

	server.Do(&commandv1.ApproveMinutes{Workspace: "dsm", Session: "csm:s1", Participant: "u1"},
		&commandv1.EndTask{Workspace: "dsm", Initiative: "csm", Number: 1, End: eventv1.TaskEnd_TASK_END_DONE})
	server.Now = inDays(8)
	viewstest.Equal(t, "when all is done or over", waitsFor(server, "u1"), nil)
}

func TestTheManagementsRefusalIsNewsLongAfterTheMeeting(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	charter := &eventv1.Charter{Rule: viewstest.Majority(), Ratification: eventv1.Ratification_RATIFICATION_MERIT}
	server.Do(
		&commandv1.PoseDecision{Workspace: "dsm", Decision: viewstest.FirstDecisionID, Item: "csm:i1", Question: viewstest.Sealed("q")},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: viewstest.FirstDecisionID, Charter: charter},
		&commandv1.OpenVoting{
			Workspace: "dsm", Decision: viewstest.FirstDecisionID, Electors: []*eventv1.Elector{viewstest.Voter("u1", "user")},
		},
		viewstest.As("u1", viewstest.Cast(viewstest.FirstDecisionID, viewstest.Ballot("u1", viewstest.Yes))),
		&commandv1.CloseVoting{Workspace: "dsm", Decision: viewstest.FirstDecisionID},
		&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})

	states := func() (states []string) {
		server.CatchUp("dsm")
		for _, entry := range viewstest.Call(server, query.GetHome, member("u1", apiv1.Grant_GRANT_TAKE_PART)).News {
			if entry.Id == viewstest.FirstDecisionID {
				states = append(states, entry.Decision.GetSummary().GetLabel())
			}
		}
		return states
	}

	server.Now = server.Now.AddDate(0, 0, 90)
	server.Do(&commandv1.AnswerConfirmation{
		Workspace: "dsm", Decision: viewstest.FirstDecisionID, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO,
		Reason: viewstest.Sealed("no"),
	})
	viewstest.Equal(t, "after the answer", states(), []string{"refused"})

	server.Now = server.Now.AddDate(0, 0, 31)
	viewstest.Equal(t, "a month later", states(), nil)
}

func TestEvaluatorsHaveNoStartPageOfAGroup(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	request := &apiv1.GetHomeRequest{Memberships: []*apiv1.Membership{{Workspace: "dsm", Grant: apiv1.Grant_GRANT_READ}}}
	server.CatchUp("dsm")
	if view := viewstest.Call(server, query.GetHome, request); len(view.Groups)+len(view.Meetings) > 0 {
		t.Errorf("got %v, want an empty page", view)
	}
}

// The page folds the aggregates that load returns, so their number is its cost.
func TestStartPageReadsAsMuchAfterTenYearsAsAfterOne(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})

	// holdMeetings holds one meeting every half year, with an item that has no vote, and counts the folds.
	held := 0
	holdMeetings := func(years int) (aggregates int) {
		for range 2 * years {
			held++
			server.Now = server.Now.AddDate(0, 6, 0)
			id, topic := fmt.Sprintf("csm:m%d", held), fmt.Sprintf("csm:t%d", held)
			server.Do(&commandv1.PrepareSession{Workspace: "dsm", Session: id},
				&commandv1.ProposeItem{Workspace: "dsm", Item: topic, ProposedBy: "u1"},
				&commandv1.SetAgenda{Workspace: "dsm", Session: id, Items: []string{topic}},
				&commandv1.OpenSession{Workspace: "dsm", Session: id}, &commandv1.CloseSession{Workspace: "dsm", Session: id})
		}

		page := &groupPage{ws: server.CatchUp("dsm"), initiative: "csm", now: server.Now}
		if err := page.load(context.Background()); err != nil {
			t.Fatal(err)
		}
		for _, current := range page.recentByKind {
			aggregates += len(current)
		}
		return aggregates
	}

	viewstest.Equal(t, "folds after one year", holdMeetings(1), 2)
	viewstest.Equal(t, "folds after ten years", holdMeetings(9), 2)

	for _, request := range []*apiv1.GetHomeRequest{member("u1", apiv1.Grant_GRANT_TAKE_PART), {Administers: true}} {
		view := viewstest.Call(server, query.GetHome, request)
		if len(view.Groups) != 1 || len(view.Waiting)+len(view.News) > 0 {
			t.Errorf("start page for %v: got %v, want the group, with nothing that waits and no news", request, view)
		}
	}
}
