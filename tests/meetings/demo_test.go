package meetings

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/demo"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

var earlierWait = regexp.MustCompile(`An earlier request has been waiting <strong>for \d+ months`)

var releasedDemoPeople = strings.Fields(`Anna Chiara Davide Elisa Franca Giulio Irene Karim Luca Marta Paolo Sergio Silvia
	Teresa Ugo Zoe Nadia Omar`)

func TestDemoYear_IsRecordedOnceWithItsStates(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	nc, err := server.Node.Dial(bus.Operator)
	if err != nil {
		t.Fatal(err)
	}
	for _, start := range []time.Time{testclock.Now(), testclock.Now().AddDate(0, 0, 1)} {
		if err := demo.Record(t.Context(), nc, start, demo.Italian); err != nil {
			t.Fatal(err)
		}
	}

	var group *apiv1.InitiativeView
	Until(t, "the views show the next meeting", func() bool {
		group = &apiv1.InitiativeView{}
		server.Operator().Call(&apiv1.GetInitiativeRequest{Workspace: demo.Workspace, Initiative: demo.Initiative}, group)
		const meetings = 12
		return len(group.Sessions) == meetings
	})

	shortIDs := map[string]string{}
	for _, member := range group.Participants {
		shortIDs[member.Ref] = member.Name
	}
	for i, name := range releasedDemoPeople {
		if id := fmt.Sprint("t", i+1); shortIDs[id] != name {
			t.Errorf("%s is %q, want %s as in the released demos", id, shortIDs[id], name)
		}
	}

	got := map[string]int{}
	for _, decision := range group.Decisions {
		got[decision.Summary.GetKind()+" "+decision.Summary.GetLabel()]++
		if decision.Summary.GetAmended() {
			got["amended"]++
		}
	}
	want := map[string]int{
		"decision done": 4, "decision decided": 1, "decision rejected": 1, "decision questioned": 1, "amended": 1,
		"request done": 3, "request accepted": 2, "request accepted_in_part": 1, "request refused": 2, "request waiting": 2,
		"member_request done": 1, "outside decided_by_others": 3,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("outcomes by kind and label (-want +got):\n%s", diff)
	}

	request := &apiv1.ListHeadlinesRequest{Workspace: demo.Workspace, Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	page := MustCallAs[apiv1.ListHeadlinesResponse](server.Operator(), request).Headlines[0].FirstPage
	var words []string
	for _, row := range page.GetRows() {
		words = append(words, row.Word)
	}
	if diff := cmp.Diff([]string{"consultative", "consultative", "not_confirmed"}, words); diff != "" || page.MatterAssumed > 0 {
		t.Errorf("first page %v, want no assumed matter; words of its rows (-want +got):\n%s", page, diff)
	}

	// Two requests still wait when the next year begins.
	nextYear := fmt.Sprintf("/w/%s/i/%s/roles?year=%d", demo.Workspace, demo.Initiative, testclock.Now().Year()+1)
	if body, _, _ := server.Operator().Page(nextYear, nil); !earlierWait.MatchString(body) {
		t.Errorf("the group's page of the next year lacks the longest wait, want %s in:\n%s", earlierWait, body)
	}
}

func TestDemoYear_FillsTheTabPeopleOnAnyDay(t *testing.T) {
	t.Parallel()

	for _, dayOfYear := range []int{20, 99} { // the meetings lie in the year before, and as close together as they get
		now := time.Date(2026, time.January, dayOfYear, 9, 0, 0, 0, time.UTC)
		server := StartServer(t, node.Options{Clock: func() time.Time { return now }})
		nc, err := server.Node.Dial(bus.Operator)
		if err != nil {
			t.Fatal(err)
		}
		if err := demo.Record(t.Context(), nc, now, demo.English); err != nil {
			t.Fatal(err)
		}

		people := server.Operator().ExpectPage("/w/"+demo.Workspace+"/audit/people", nil, http.StatusOK,
			">11 of 11<", ">4 of 11<", ">3 of 3<", "Decisive in 5 of 7, consultative in 1", "questioned in 1", "Everyone is shown")
		expectSquaresOfMarks(t, people, server.Operator().ExpectPage("/v1/workspaces/"+demo.Workspace+"/export/marks.csv", nil, http.StatusOK))
	}
}
