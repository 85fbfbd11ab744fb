package lists

import (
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

func TestRegister_SelectsByPageYearAndState(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, Endpoints)
	server.UseLastCommitTime()
	electors, firstYear := []*eventv1.Elector{viewstest.Voter("u1", "user")}, uint32(server.Now.Year())
	for n, choice := range []eventv1.Choice{viewstest.Yes, viewstest.No, viewstest.Yes, viewstest.Yes, viewstest.Yes} {
		if n == 2 { // 00:30 on New Year's Day in Italy
			server.Now = time.Date(int(firstYear), time.December, 31, 23, 30, 0, 0, time.UTC)
		}
		server.Decide(fmt.Sprint("d", n), viewstest.Majority(), electors, map[string]eventv1.Choice{"u1": choice})
	}

	due := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: fmt.Sprint(firstYear+1, "-01-10")}
	server.Do(&commandv1.RecordAct{Workspace: "dsm", Decision: "csm:s1:d2", Act: due},
		&commandv1.StrikeDecision{Workspace: "dsm", Decision: "csm:s1:d3", Reason: viewstest.Sealed("r")})
	server.Now = server.Now.AddDate(0, 1, 0)

	for _, c := range []struct {
		page        *apiv1.ListPage
		state, want string
	}{
		{nil, "", "d4 d2 d1 d0, page 1 of 1"},
		{&apiv1.ListPage{Size: 3, Number: 2}, "", "d0, page 2 of 2"},
		{&apiv1.ListPage{Size: 3, Number: 9}, "", "d0, page 2 of 2"},
		{&apiv1.ListPage{Year: firstYear}, "", "d1 d0, page 1 of 1"},
		{&apiv1.ListPage{Year: firstYear + 1}, "adopted", "d4, page 1 of 1"},
		{nil, "overdue", "d2, page 1 of 1"},
		{nil, "struck", "d3, page 1 of 1"},
	} {
		list := viewstest.Call(server, query.ListGroupDecisions, &apiv1.ListGroupDecisionsRequest{
			Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq, Page: c.page, State: c.state,
		})

		var ids []string
		for _, row := range list.Decisions {
			ids = append(ids, strings.TrimPrefix(row.Decision.Id, "csm:s1:"))
		}

		got := fmt.Sprintf("%s, page %d of %d", strings.Join(ids, " "), list.Extent.Number, list.Extent.Pages)
		viewstest.Equal(t, fmt.Sprint(c.page, c.state), got, c.want)
	}

	for label, want := range map[string]string{"decided": "d4 d0", "overdue": "d2", "struck": "d3", "waiting": ""} {
		list := viewstest.Call(server, query.ListGroupDecisions,
			&apiv1.ListGroupDecisionsRequest{Workspace: "dsm", Initiative: "csm", Label: label})

		var ids []string
		for _, row := range list.Decisions {
			ids = append(ids, strings.TrimPrefix(row.Decision.Id, "csm:s1:"))
		}
		viewstest.Equal(t, "decisions with the label "+label, strings.Join(ids, " "), want)
	}
}

func TestMeetingsAhead_ListUndatedOnesLast(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, Endpoints)
	server.UseLastCommitTime()
	server.Do(
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:dated", StartsAt: timestamppb.New(server.Now.AddDate(0, 0, 7))},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:undated"})

	list := viewstest.Call(server, query.ListGroupMeetings, &apiv1.ListGroupMeetingsRequest{
		Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq, Selection: apiv1.MeetingSelection_MEETING_SELECTION_AHEAD,
	})
	var ids []string
	for _, meeting := range list.Meetings {
		ids = append(ids, meeting.Session.Id)
	}

	viewstest.Equal(t, "meetings ahead", strings.Join(ids, " "), "csm:s1 csm:dated csm:undated")
}
