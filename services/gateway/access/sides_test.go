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

func TestOnlyFacilitatorsGetEvidenceAboutSides(t *testing.T) {
	t.Parallel()

	for _, test := range []struct{ name, given, forEvaluators string }{
		{"about no side", `{code: "rerun" evidence: 3}`, `{code: "rerun" evidence: 3}`},
		{"a count of people", `{code: "entitled_absent" people: 1 evidence: 3}`, `{code: "entitled_absent" people: 1}`},
		{
			"whose advice it was", `{code: "advice_unanswered" groups: "users:strict" evidence: 3}`,
			`{code: "advice_unanswered" groups: "users:strict"}`,
		},
		{
			"how many objected", `{code: "objection_dismissed" groups: "users:strict" people: 2 evidence: 3}`,
			`{code: "objection_dismissed" groups: "users:strict"}`,
		},
	} {
		for kind, want := range map[kinds]string{aFacilitator: test.given, anEvaluator: test.forEvaluators} {
			list := parse[*apiv1.ListFindingsResponse](t, `findings: `+test.given)
			kind.reader().RedactFindings(list)
			checkMessage(t, test.name+", for "+kind.String(), list, `findings: `+want)
		}
	}
}

// See docs/rules/figures.md, "What members and the public get".
func TestMembersAreRefusedWhatDependsOnSides(t *testing.T) {
	t.Parallel()

	method := &Method{Grant: mayRead, DependsOnSides: true}
	checkWho(t, "gets a group's figures by side", facilitators|evaluators, func(kind kinds) bool {
		return kind.request(method, &apiv1.ListHeadlinesRequest{Workspace: "dsm", Initiative: "orari"}).Permit() == nil
	})

	facilitatesElsewhere := personWith(seatIn(ourGroup, mayTakePart), seatIn(otherGroup, mayFacilitate))
	for request, want := range map[string]string{
		`initiative: "cucina"`:                    "",
		`initiative: "orari"`:                     "evidence/figures-by-side",
		`initiative: "cucina" session: "orari:s"`: "evidence/figures-by-side",
		``: "gateway/not-permitted",
	} {
		message := parse[*apiv1.ListRoleLedgerRequest](t, `workspace: "dsm" `+request)
		checkRefusal(t, request, NewRequest(facilitatesElsewhere, method, message).Permit(), want)
	}
}
