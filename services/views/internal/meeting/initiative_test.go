package meeting

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

// Open tasks appear at the next meeting until they are done. Closed minutes keep their own tasks.
func TestOpenTasksAppearAtTheNextMeeting(t *testing.T) {
	t.Parallel()

	group := &initiative.State{Tasks: []initiative.Task{
		{Number: 1, Session: "csm:s1", End: eventv1.TaskEnd_TASK_END_DONE}, {Number: 2, Session: "csm:s1"},
		{Number: 3, Session: "csm:s2"},
	}}
	for _, c := range []struct {
		session string
		phase   session.Phase
		want    []uint32
	}{
		{"csm:s1", session.Closed, []uint32{1, 2}}, {"csm:s2", session.Prepared, []uint32{2, 3}},
		{"csm:s2", session.Open, []uint32{2, 3}}, {"csm:s2", session.Closed, []uint32{3}},
	} {
		meeting := &aggregate.Aggregate{
			Kind: aggregate.Session, ID: c.session, Session: &session.State{Phase: c.phase},
		}
		var got []uint32
		for _, task := range meetingTasks(meeting, group, time.Now()) {
			got = append(got, task.Number)
		}
		viewstest.Equal(t, fmt.Sprintf("tasks of %s in phase %v", c.session, c.phase), got, c.want)
	}
}

func TestDepartmentsOfOneName_AreDistinguished(t *testing.T) {
	t.Parallel()
	views := []*apiv1.WorkspaceView{
		{Id: "a", Name: "DSM Nord", Region: "Umbria"}, {Id: "b", Name: "DSM Nord", Region: "Lazio"},
		{Id: "c", Name: "DSM Nord", Region: "Lazio"}, {Id: "d", Name: "DSM Sud", Region: "Lazio"},
	}
	labelSameNamedDepartments(views)

	for i, want := range []string{"Umbria", "b", "c", ""} {
		if views[i].Apart != want {
			t.Errorf("distinction of %s: got %q, want %q", views[i].Id, views[i].Apart, want)
		}
	}
}

func TestInitiativeShowsConsentsAndPublication(t *testing.T) {
	t.Parallel()
	server := viewstest.Meeting(t, features...)
	server.Do(&commandv1.StateConsents{
		Workspace: "dsm", Initiative: "csm", Participant: "u2",
		Consents: []*eventv1.ConsentStated{{Consent: "research", Version: 1, Given: true}, {
			Consent: "name_in_minutes", Version: 1,
		}},
	},
		&commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: "u2", Consents: []*eventv1.ConsentStated{
			{Consent: "research", Version: 2},
		}},
		&commandv1.SetPublication{Workspace: "dsm", Initiative: "csm", Public: true, WithPast: true})

	view := viewstest.Call(server, query.GetInitiative,
		&apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq})

	want := []*eventv1.ConsentStated{{Participant: "u2", Consent: "research", Version: 2}, {
		Participant: "u2", Consent: "name_in_minutes", Version: 1,
	}}
	viewstest.Equal(t, "consents of u2", view.Participants[1].Consents, want)
	viewstest.Equal(t, "consents of u1", view.Participants[0].Consents, nil)
	viewstest.Equal(t, "public", view.Public, true)
}

func TestReplyViews_ListsRepliesToAdvice(t *testing.T) {
	t.Parallel()
	contribution := func(number uint32, by string, kind eventv1.ContributionKind, answers uint32) item.Contribution {
		c := &eventv1.ContributionRecorded{Session: "csm:s1", Number: number, By: by, Kind: kind, Answers: answers}
		return item.Contribution{ContributionRecorded: c, At: decidertest.Now}
	}

	advice, statement := eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT
	replies := replyViews(&item.State{Contributions: []item.Contribution{
		contribution(1, "u1", advice, 0), contribution(2, "u2", statement, 0),
		contribution(3, "p1", statement, 1), contribution(4, "p1", statement, 2), contribution(5, "u1", statement, 1),
	}})
	if len(replies) != 1 || replies[0].Participant != "u1" {
		t.Errorf("replies %v, want one to u1", replies)
	}
}

func TestEarlierWordingsOmitUnchangedTitles(t *testing.T) {
	t.Parallel()

	topic := &item.State{}
	// Each description encrypts the title again.
	for n, title := range []string{"bus", "bus", "shuttle", "shuttle", "taxi", "taxi"} {
		sealed := &eventv1.Sealed{Ciphertext: []byte(title), Version: uint32(n)}
		var fact proto.Message = &eventv1.ItemDescribed{Title: sealed}
		if n == 0 {
			fact = &eventv1.ItemProposed{Title: sealed}
		}
		item.Evolve(topic, decider.Fact{Event: decidertest.At(decidertest.Now.Add(time.Duration(n)*time.Hour), fact)})
	}

	decrypt := func(w decider.Words) string { return strings.ToUpper(string(w.Sealed.GetCiphertext())) }
	want := []*apiv1.WordingView{{Title: "BUS", Until: timestamppb.New(decidertest.Now.Add(2 * time.Hour))}, {
		Title: "SHUTTLE", Until: timestamppb.New(decidertest.Now.Add(4 * time.Hour)),
	}}
	viewstest.Equal(t, "earlier wordings", wordingViews(topic, decrypt), want)
}
