package publiclist

import (
	"errors"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const (
	training = eventv1.Area_AREA_STAFF_TRAINING
	services = eventv1.Area_AREA_NEW_SERVICES
)

func fullFilter() *feedv1.PublicFilter {
	return &feedv1.PublicFilter{
		Workspace: "nord", Initiative: "casa", Area: training, Words: "più sale", State: "rejected", Label: "overdue", Part: "waiting",
	}
}

// server has a private group beside public ones, the same id in two departments, and a department without a public group.
func server() []*apiv1.WorkspaceView {
	return []*apiv1.WorkspaceView{
		{Id: "nord", Name: "DSM Nord", Initiatives: []*apiv1.InitiativeSummary{
			{Id: "casa", Title: "Casa", Area: training, Public: true},
			{Id: "ascolto", Title: "Ascolto", Area: training},
			{Id: "casa2", Area: services, Public: true},
		}},
		{Id: "sud", Initiatives: []*apiv1.InitiativeSummary{{Id: "casa", Title: "Casa", Area: services, Public: true}}},
		{Id: "est", Name: "DSM Est", Initiatives: []*apiv1.InitiativeSummary{{Id: "casa", Title: "Riservato", Area: training}}},
	}
}

func TestDepartments_ListOnlyPublicGroupsWithinFilter(t *testing.T) {
	t.Parallel()

	everyPublicGroup := map[string][]string{"nord": {"casa", "casa2"}, "sud": {"casa"}}
	for name, test := range map[string]struct {
		filter *feedv1.PublicFilter
		want   map[string][]string
	}{
		"no filter":                    {nil, everyPublicGroup},
		"words select no group":        {&feedv1.PublicFilter{Words: "sale"}, everyPublicGroup},
		"a department":                 {&feedv1.PublicFilter{Workspace: "nord"}, map[string][]string{"nord": {"casa", "casa2"}}},
		"a group":                      {&feedv1.PublicFilter{Initiative: "casa"}, map[string][]string{"nord": {"casa"}, "sud": {"casa"}}},
		"an area":                      {&feedv1.PublicFilter{Area: services}, map[string][]string{"nord": {"casa2"}, "sud": {"casa"}}},
		"all three":                    {fullFilter(), map[string][]string{"nord": {"casa"}}},
		"a private group, by its id":   {&feedv1.PublicFilter{Workspace: "nord", Initiative: "ascolto"}, map[string][]string{}},
		"a department of private ones": {&feedv1.PublicFilter{Workspace: "est"}, map[string][]string{}},
	} {
		got := map[string][]string{}
		for _, department := range Departments(test.filter, server()) {
			got[department.Id] = nil
			for _, group := range department.Initiatives {
				got[department.Id] = append(got[department.Id], group.Id)
			}
		}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestOnlyUnfinishedAndStruckOutcomesAreUnlisted(t *testing.T) {
	t.Parallel()

	states := slices.DeleteFunc(decision.Statuses(), func(s decision.Status) bool { return slices.Contains(States(), s) })
	if d := cmp.Diff([]decision.Status{"preparing", "voting", "struck"}, states); d != "" {
		t.Errorf("unlisted states (-want +got):\n%s", d)
	}
	labels := slices.DeleteFunc(decision.Labels(), func(l decision.Label) bool { return slices.Contains(Labels(), l) })
	if d := cmp.Diff([]decision.Label{"voting", "preparing", "struck"}, labels); d != "" {
		t.Errorf("unlisted labels (-want +got):\n%s", d)
	}
}

func TestParse_RefusesOneValueAndKeepsOthers(t *testing.T) {
	t.Parallel()

	bad := func(parameter string) *decider.Refusal {
		return &decider.Refusal{Code: "gateway/bad-parameter", Args: map[string]string{"parameter": parameter}}
	}
	longest := strings.Repeat("è", 100)
	tooLong := &decider.Refusal{Code: "query/words-too-long", Args: map[string]string{"count": "101", "limit": "100"}}

	for name, test := range map[string]struct {
		query   string
		want    *feedv1.PublicFilter
		refusal *decider.Refusal
	}{
		"nothing":                  {"", &feedv1.PublicFilter{}, nil},
		"empty fields of the form": {"q=&group=&area=&state=&label=&part=", &feedv1.PublicFilter{}, nil},
		"every field":              {"q=più+sale&group=casa&area=staff_training&state=rejected&label=overdue&part=waiting", fullFilter(), nil},
		"an area as in the API":    {"area=AREA_NEW_SERVICES", &feedv1.PublicFilter{Area: services}, nil},
		"spaces and broken bytes":  {"q=+più%09%FF+sale+", &feedv1.PublicFilter{Words: "più sale"}, nil},
		"the longest search":       {"q=" + longest, &feedv1.PublicFilter{Words: longest}, nil},
		"one character more":       {"q=" + longest + "x", &feedv1.PublicFilter{Words: longest}, tooLong},
		"an unknown area":          {"area=sport&q=sale", &feedv1.PublicFilter{Words: "sale"}, bad("area")},
		"votes that are running":   {"state=voting&label=done", &feedv1.PublicFilter{Label: "done"}, bad("state")},
		"struck decisions":         {"label=struck&state=done", &feedv1.PublicFilter{State: "done"}, bad("label")},
		"an unknown part":          {"part=done&group=casa", &feedv1.PublicFilter{Initiative: "casa"}, bad("part")},
		"a group of broken bytes":  {"group=%FF&part=decided", &feedv1.PublicFilter{Part: "decided"}, bad("group")},
	} {
		query, err := url.ParseQuery(test.query)
		if err != nil {
			t.Fatal(err)
		}

		got, err := Parse("nord", query)
		test.want.Workspace = "nord"
		if d := cmp.Diff(test.want, got, protocmp.Transform()); d != "" {
			t.Errorf("%s: filter (-want +got):\n%s", name, d)
		}
		if refusal, _ := errors.AsType[*decider.Refusal](err); !cmp.Equal(test.refusal, refusal) || err != nil && refusal == nil {
			t.Errorf("%s: error = %#v, want %#v", name, err, test.refusal)
		}
	}
}

func TestAddress_FollowsExactlyWhatTheListShows(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		filter      *feedv1.PublicFilter
		below, want string
	}{
		{nil, "", "/public"},
		{&feedv1.PublicFilter{Part: "answered"}, "/calendar.ics", "/public/calendar.ics?part=answered"},
		{&feedv1.PublicFilter{Workspace: "a/b"}, "", "/public/a%2Fb"},
		{
			fullFilter(), "/feed.atom",
			"/public/nord/feed.atom?area=staff_training&group=casa&label=overdue&part=waiting&q=pi%C3%B9+sale&state=rejected",
		},
	} {
		if got := Address(test.filter, test.below); got != test.want {
			t.Errorf("Address(%v, %q) = %q, want %q", test.filter, test.below, got, test.want)
		}
	}
}

func TestDecisions_AsksForTheWholeFilter(t *testing.T) {
	t.Parallel()

	page := &apiv1.ListPage{}
	want := &apiv1.PublicDecisionsRequest{
		Workspace: "nord", Initiative: "casa", Area: training, Words: "più sale", State: "rejected", Label: "overdue", Part: "waiting",
		Page: page,
	}
	if d := cmp.Diff(want, Decisions(fullFilter(), page), protocmp.Transform()); d != "" {
		t.Errorf("Decisions (-want +got):\n%s", d)
	}
}
