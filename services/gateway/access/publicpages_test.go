package access

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPublicReadsOnlyBareRolesByStanding(t *testing.T) {
	t.Parallel()

	const users = `who: "standing:voters" role: "decisive" rule: 6 reason: "voted"`
	decision := parse[*apiv1.DecisionRoles](t, `roles: [{participant: "ada" who: "u4" role: "decisive"}, {who: "users:strict" role: "none"},
		{`+users+` power: "1/2" pivotal: "yes" flags: "outvoted" evidence: 3}]`)
	checkMessage(t, "page", &apiv1.DecisionRoles{Roles: RedactPublicRoles(decision.Roles)}, `roles: {`+users+`}`)

}

func TestWordingWaitsUntilTheEndIsConfirmed(t *testing.T) {
	t.Parallel()

	const waiting = "[after the meeting]"
	for _, test := range []struct {
		name, meeting, question string
		want                    bool
	}{
		{"an open meeting", ``, waiting, true},
		{"a meeting that ended by itself", `closed_at: {} end_unconfirmed: true`, waiting, true},
		{"a closed meeting, whatever was typed", `closed_at: {}`, waiting, false},
		{"a program's vote in an open meeting", ``, "Open on Saturdays?", false},
	} {
		if got := IsUnpublished(&apiv1.DecisionView{Question: test.question}, parse[*apiv1.SessionSummary](t, test.meeting)); got != test.want {
			t.Errorf("%s: IsUnpublished = %t, want %t", test.name, got, test.want)
		}
	}
}

func TestEachCountedSideIsOneMajority(t *testing.T) {
	t.Parallel()

	for rule, want := range map[string]int{
		`method: METHOD_MAJORITY`:                                              1,
		`method: METHOD_CONSTITUENCIES constituencies: [{}, {}]`:               2,
		`method: METHOD_CONSTITUENCIES constituencies: [{}, {}] threshold: {}`: 3,
	} {
		if got := MajorityCount(parse[*eventv1.Rule](t, rule)); got != want {
			t.Errorf("MajorityCount(%s) = %d, want %d", rule, got, want)
		}
	}
}
