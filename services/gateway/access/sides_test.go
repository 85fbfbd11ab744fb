package access

import (
	"testing"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestHideSides_AppliesToMembersAndStandIns(t *testing.T) {
	t.Parallel()

	standIn := NewRequest(Caller{Account: "a", Memberships: []*apiv1.Membership{
		{Workspace: "dsm", Initiative: "orari", Participant: "me", Grant: apiv1.Grant_GRANT_TAKE_PART},
	}}, &Method{}, &apiv1.ListVoteRulesRequest{Workspace: "dsm", Session: "orari:s"})
	standIn.Caller = standIn.Caller.asFacilitator(standIn.Target())

	for name, test := range map[string]struct {
		reader      Reader
		participant string
		isHidden    bool
	}{
		"member":          {member, "me", true},
		"stand-in":        {standIn.Reader(), "me", true},
		"admitted device": {anAdmittedDevice.reader(), "", true},
		"live document":   {Reader{}, "", true},
		"facilitator":     {facilitator, "", false},
		"evaluator":       {evaluator, "", false},
	} {
		participant, isHidden := bus.Member(test.reader.HideSides(t.Context()))
		if participant != test.participant || isHidden != test.isHidden {
			t.Errorf("%s: Member = %q, %v; want %q, %v", name, participant, isHidden, test.participant, test.isHidden)
		}
	}
}

// See docs/rules/promises.md, "What members read about sides".
func TestMembersGetNumbersOnlyOfCountedSides(t *testing.T) {
	t.Parallel()

	const countsSides = `charter: {rule: {method: METHOD_CONSTITUENCIES constituencies: {}}} `
	for vote, want := range map[string]kinds{
		`charter: {rule: {method: METHOD_MAJORITY}} count: {}`: facilitators | evaluators,
		countsSides:                                   readers,
		countsSides + `show_of_hands: true`:           facilitators | evaluators,
		countsSides + `show_of_hands: true count: {}`: readers,
	} {
		view := parse[*apiv1.DecisionView](t, vote)
		checkWho(t, "gets numbers by side of "+vote, want, func(kind kinds) bool {
			return kind&readers != 0 && kind.reader().GetsFiguresBySide(view)
		})
	}
}

func TestFindingsCountNoPeopleForMembers(t *testing.T) {
	t.Parallel()

	const ofRoles = `{code: "overridden" groups: "users:strict"}, {code: "unverified_consensus" groups: "users:strict"},
		{code: "proxy_outside" groups: "users:strict"}, {code: "entitled_absent" groups: "users:strict"}`
	for _, test := range []struct{ name, given, forMembers, forEvaluators string }{
		{"about no side", `{code: "rerun" evidence: 3}`, `{code: "rerun" evidence: 3}`, `{code: "rerun" evidence: 3}`},
		{"what a side's role says anyway", ofRoles, ofRoles, ofRoles},
		{
			"the same with its people", `{code: "token_vote" groups: "users:strict" people: 1 evidence: 3}`,
			`{code: "token_vote" groups: "users:strict"}`, `{code: "token_vote" groups: "users:strict" people: 1}`,
		},
		{"a count of people", `{code: "entitled_absent" people: 1 evidence: 3}`, ``, `{code: "entitled_absent" people: 1}`},
		{
			"whose advice it was", `{code: "advice_unanswered" groups: "users:strict" evidence: 3}`, ``,
			`{code: "advice_unanswered" groups: "users:strict"}`,
		},
		{"an outcome that changed", `{code: "outcome_changed" evidence: 3}`, ``, `{code: "outcome_changed" evidence: 3}`},
		{
			"how many objected", `{code: "objection_dismissed" groups: "users:strict" people: 2 evidence: 3}`,
			`{code: "objection_dismissed" groups: "users:strict"}`, `{code: "objection_dismissed" groups: "users:strict"}`,
		},
	} {
		checkReaders(t, test.name, Reader.RedactFindings, `findings: [`+test.given+`]`, becomes{
			members: `findings: [` + test.forMembers + `]`, evaluators: `findings: [` + test.forEvaluators + `]`,
		})
	}
}
