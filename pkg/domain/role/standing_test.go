package role_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (ledger *testLedger) showSides(people ...string) {
	for _, id := range people {
		ledger.mustExecute(&commandv1.StateConsents{
			Workspace: "dsm", Initiative: "csm", Participant: id,
			Consents: []*eventv1.ConsentStated{{Consent: initiative.CapacityBesideName, Version: 1, Given: true}},
		})
	}
}

func (ledger *testLedger) of(kind aggregate.Kind, id string) *aggregate.Aggregate {
	return ledger.aggregates[aggregate.Key{Kind: kind, ID: id}]
}

func (ledger *testLedger) caseFor(member string) *role.Case {
	group := ledger.of(aggregate.Initiative, "csm").Initiative
	vote := ledger.of(aggregate.Decision, d1).WithoutSides(member, group).Decision
	meeting := ledger.of(aggregate.Session, "csm:s1").WithoutSides(member, group).Session
	return role.NewCase(vote, ledger.of(aggregate.Item, vote.Item).Item, meeting, recordedAt)
}

func TestMembersReadRolesByStanding(t *testing.T) {
	t.Parallel()

	const agreed, elsewhere = "rule: {method: agreement}", "rule: {method: elsewhere}"
	const double = "rule: {method: constituencies, constituencies: [{of: [user]}, {of: [professional]}]}"
	as := func(standing string, people ...string) (entries string) {
		for _, id := range people {
			entries += entry(id, standing, "")
		}
		return entries
	}
	all, voted := as("consent", "u1", "u2", "p1", "p2"), vote("for", "u1", "u2", "p1", "p2")
	advised := vote("for", "p1", "p2") + entry("u1", "consulted", "advice: for") + entry("u2", "consulted", "")

	for name, test := range map[string]struct {
		charter, electorate, shown, want string
	}{
		"an agreement":        {agreed, all, "", "standing:present decisive agreed"},
		"one user shows it":   {agreed, all, "u1 p1 p2", "standing:present decisive agreed"},
		"two users show it":   {agreed, all, "u1 u2", "standing:present decisive agreed, users:shown decisive agreed"},
		"one of them is away": {majority, vote("for", "u1", "p1", "p2") + entry("u2", "binding_vote", "present: false"), "u1 u2", "standing:voters decisive binding_vote"},
		"a request":           {agreed + ", ratification: merit", all, "", "standing:group consultative needs_ratification"},
		"others only tell":    {elsewhere, as("informed", "u1", "u2", "p1", "p2"), "", "standing:group none informed_only"},
		"others ask first":    {elsewhere, as("consulted", "u1", "u2", "p1", "p2"), "", "standing:group consultative advice_given"},
		"a double majority":   {double, voted, "u1 u2", "standing:voters decisive binding_vote, users:shown decisive binding_vote"},
		"some advise": {
			majority, advised, "u1 u2",
			"standing:voters decisive binding_vote, standing:advisers consultative advice_given, users:shown consultative advice_given",
		},
		"one person decides": {
			"rule: {method: sole, holder: p1}", vote("for", "p1") + entry("u1", "consulted", "advice: for"), "",
			"standing:group consultative advice_given",
		},
		"one has a veto": {"rule: {method: majority, veto: [u1]}", voted, "u1 u2", "standing:voters decisive binding_vote, users:shown decisive binding_vote"},
	} {
		ledger := record(t, parseMinutes(t, meetingYAML("u1 u2 p1 p2", decisionYAML(test.charter, test.electorate, ""))))
		ledger.showSides(strings.Fields(test.shown)...)

		var got []string
		for _, j := range role.JudgeWhere(ledger.caseFor("u2"), role.IsGroup) {
			got = append(got, fmt.Sprint(j.Who, " ", j.Role, " ", j.Reason))
		}
		if strings.Join(got, ", ") != test.want {
			t.Errorf("%s: roles = %q, want %q", name, got, test.want)
		}
	}
}

func TestOwnReasonTellsOnlyShownSideOfProxy(t *testing.T) {
	t.Parallel()

	electorate := entry("u1", "binding_vote", "present: false, proxy: {to: p1}, ballot: for") + vote("for", "p1", "p2")
	ledger := record(t, parseMinutes(t, meetingYAML("u1 p1 p2", decisionYAML(majority, electorate, ""))))
	expect := func(reader string, want role.Reason) {
		t.Helper()
		if got, _ := role.JudgeOf(ledger.caseFor(reader), "u1"); got.Reason != want {
			t.Errorf("%s reads the reason %s, want %s", reader, got.Reason, want)
		}
	}

	expect("u1", role.ThroughDelegate)
	ledger.showSides("p1")
	expect("u1", role.ProxyOutOfConstituency)
	expect("p1", role.ThroughDelegate)
}

// OfGroup lists the parties only in the middle of R8, which must not disturb the facts of that rule.
func TestStoredRoleOfAGroupThatCannotReachItsThreshold(t *testing.T) {
	t.Parallel()

	electors := entry("u1", "binding_vote", "present: true") + entry("u2", "binding_vote", "present: true") +
		entry("u3", "binding_vote", "weight: 4, present: false")
	item := decisionYAML("rule: {method: majority, base: members, tie: chair, chair: u1}", electors,
		"claimed_consensus: true\nclaimed_outcome: adopted")
	ledger := record(t, parseMinutes(t, meetingYAML("u1 u2 u3", item)))

	vote, meeting := ledger.of(aggregate.Decision, d1).Decision, ledger.of(aggregate.Session, "csm:s1").Session
	if stored := role.OfGroup(vote, nil, meeting, recordedAt); stored.Reason != role.TokenVote {
		t.Errorf("OfGroup = %s, want a token vote", formatRole(stored))
	}
}

func TestMembersRolesIgnoreHiddenSides(t *testing.T) {
	t.Parallel()

	decidertest.Draws(t, 1, func(t *rapid.T) {
		ledger := record(t, drawAnyWay(t))
		group := ledger.of(aggregate.Initiative, "csm").Initiative
		isHidden := map[string]bool{}
		for _, member := range slices.Clone(group.Members) {
			if isHidden[member.Participant] = rapid.Bool().Draw(t, "hides"); !isHidden[member.Participant] {
				ledger.showSides(member.Participant)
			}
		}

		read := func() (lines []string) {
			for _, j := range role.Judge(ledger.caseFor("")) {
				lines = append(lines, formatJudgement(j))
			}
			return lines
		}
		before := read()

		vote, meeting := ledger.of(aggregate.Decision, d1).Decision, ledger.of(aggregate.Session, "csm:s1").Session
		stored := role.OfGroup(vote, ledger.of(aggregate.Item, vote.Item).Item, meeting, recordedAt)
		if shown, _ := role.JudgeOf(ledger.caseFor(""), stored.Who); shown.Role != stored.Role || shown.Reason != stored.Reason {
			t.Fatalf("members read the group's role as %s, want %s as in their overview", formatRole(shown), formatRole(stored))
		}

		side := string(rapid.SampledFrom([]minutesfile.Constituency{"user", "director", "association", ""}).Draw(t, "other side"))
		for _, elector := range vote.Electors {
			if isHidden[elector.Participant] {
				elector.Constituency = side
			}
			if isHidden[elector.GetProxy().GetTo()] {
				elector.Proxy.Constituency = side
			}
		}
		for i := range meeting.Seats {
			if seat := &meeting.Seats[i]; isHidden[seat.Participant] {
				seat.Constituency = side
			}
		}
		if d := cmp.Diff(before, read()); d != "" {
			t.Fatalf("roles (-before +with other hidden sides):\n%s", d)
		}
	}, nil)
}
