package role_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func partiesOf(c *role.Case) (lines []string) {
	for _, p := range c.Parties() {
		if p.Group {
			lines = append(lines, fmt.Sprint(p.Who, " ", len(p.Members)))
		} else {
			lines = append(lines, p.Who)
		}
		if role.IsGroup(p.Who) != p.Group || role.IsStrictUsers(p.Who) != (p.Who == "users:strict") {
			lines = append(lines, "which its id does not tell")
		}
	}
	return lines
}

func TestPersonWhoJoinedTwiceIsJudgedOnce(t *testing.T) {
	t.Parallel()

	withoutVote := decisionYAML(majority, vote("for", "p1"), "")
	for name, test := range map[string]struct{ item, room, want string }{
		"both ids are listed":       {withoutVote, "p1 u9 u1", "u1 consultative voice_only"},
		"only the second is listed": {withoutVote, "p1 u9", "u1 consultative voice_only"},
		"the first has a vote": {
			decisionYAML(majority, vote("for", "p1")+entry("u1", "binding_vote", ""), ""), "u9 p1", "u1 consultative voice_only entitled_absent",
		},
	} {
		d := caseIn(t, "u1 p1", test.item).Decision
		d.Merged = []decision.Merged{{Participant: "u9", Into: "u1"}}
		said := &eventv1.ContributionRecorded{By: "u9", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT}
		agendaItem := &item.State{ProposedBy: "u9", Contributions: []item.Contribution{{ContributionRecorded: said}}}

		c := role.NewCase(d, agendaItem, &session.State{Seats: seats(test.room)}, recordedAt)
		want := []string{"p1", "u1", "users:strict 1", "users:broad 1", "constituency:professional 1", "constituency:user 1"}
		if diff := cmp.Diff(want, partiesOf(c)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
		checkVerdicts(t, name, c, test.want)
		if said.By != "u9" {
			t.Errorf("%s: the item's contribution is now by %s, want it unchanged", name, said.By)
		}
	}
}

func TestVoterKeepsTheSideOfTheOpening(t *testing.T) {
	t.Parallel()

	d := caseIn(t, "u1 p1", decisionYAML(majority, vote("for", "u1", "p1"), "")).Decision
	d.AddedSides = map[string]decision.Capacity{"x1": {Constituency: role.Family}}
	room := seats("u1 x1")
	room[0].Constituency = role.PSW

	got := partiesOf(role.NewCase(d, nil, &session.State{Seats: room}, recordedAt))
	want := []string{
		"u1", "x1", "p1", "users:strict 1", "users:broad 2", "constituency:family 1", "constituency:professional 1", "constituency:user 1",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("parties (-want +got):\n%s", diff)
	}
}

func TestUnnamedPeopleCountOnceInTheirSides(t *testing.T) {
	t.Parallel()

	totals := "present_count: {user: 4, family: 1}\ntally: {for: 4, against: 1}"
	d := caseIn(t, "p1", decisionYAML(majority, entry("p1", "binding_vote", ""), totals)).Decision
	meeting := &session.State{Seats: seats("p1"), Unnamed: map[string]uint32{role.User: 3, role.Family: 2}}

	want := []string{"p1", "users:strict 4", "users:broad 6", "constituency:family 2", "constituency:professional 1", "constituency:user 4"}
	if diff := cmp.Diff(want, partiesOf(role.NewCase(d, nil, meeting, recordedAt))); diff != "" {
		t.Errorf("parties (-want +got):\n%s", diff)
	}
}

func TestUsersHaveNoSayOnlyIfNoUnknownPersonHadOne(t *testing.T) {
	t.Parallel()

	const absent = "none absent capacity_incomplete entitled_absent"
	absentUser := entry("u1", "binding_vote", "")
	for name, test := range map[string]struct{ electorate, room, want string }{
		"she voted":               {vote("for", "p1", "x1") + absentUser, "p1 x1 -u1", "other capacity_undeclared"},
		"she was only told":       {vote("for", "p1") + entry("x1", "informed", "") + absentUser, "p1 x1 -u1", absent},
		"she left her vote":       {vote("for", "p1") + entry("x1", "binding_vote", "") + absentUser, "p1 x1 -u1", absent},
		"a known user voted too":  {vote("for", "p1", "x1", "u1"), "p1 x1 u1", "decisive binding_vote capacity_incomplete"},
		"a known user was barred": {vote("for", "p1", "x1") + entry("u1", "informed", ""), "p1 x1 u1", "other capacity_undeclared"},
	} {
		d := caseIn(t, "u1 p1 x1", decisionYAML(majority, test.electorate, "")).Decision
		checkVerdicts(t, name, role.NewCase(d, nil, &session.State{Seats: seats(test.room)}, recordedAt), "users:strict "+test.want)
	}
}

func TestOnlyWhoMayBeAUserLeavesUsersUnknown(t *testing.T) {
	t.Parallel()

	const undeclared, mixed, absent = "other capacity_undeclared", "other unattributable", "none not_invited"
	speakingFor := func(sides ...string) func(*role.Case) {
		return func(c *role.Case) {
			c.Decision.Electors[0].SpeaksFor = sides
			asBody(c.Decision.Electors[0].Participant, sides...)(c)
		}
	}
	for name, test := range map[string]struct {
		electorate, room string
		change           func(*role.Case)
		want             string
	}{
		"a guest without a side":           {vote("for", "p1"), "p1 x1", nil, undeclared},
		"she stayed away":                  {vote("for", "p1"), "p1 -x1", nil, absent},
		"she was there and only told":      {vote("for", "p1") + entry("x1", "informed", ""), "p1 x1", nil, undeclared},
		"a body for users and staff":       {vote("for", "a1"), "a1", speakingFor("professional", "user"), mixed},
		"the same body without a side":     {vote("for", "x1"), "x1", speakingFor("professional", "user"), mixed},
		"a body for staff without a side":  {vote("for", "x1"), "x1", speakingFor("professional"), absent},
		"beside one that does not say":     {vote("for", "x1", "a1"), "x1 a1", speakingFor("professional"), mixed},
		"a body for staff":                 {vote("for", "a1"), "a1", speakingFor("professional"), absent},
		"a user sat beside the mixed body": {vote("for", "a1") + entry("u1", "informed", ""), "a1 u1", nil, "none informed_only"},
	} {
		d := caseIn(t, "u1 p1 a1 x1", decisionYAML(majority, test.electorate, "")).Decision
		c := role.NewCase(d, nil, &session.State{Seats: seats(test.room)}, recordedAt)
		if test.change != nil {
			test.change(c)
		}
		checkVerdicts(t, name, c, "users:strict "+test.want)
	}
}
