package access

import (
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// checkRoles checks the roles of one decision in each response that lists roles.
func checkRoles(t *testing.T, name, given string, want becomes) {
	t.Helper()
	within := func(before, after string) (string, becomes) {
		wrapped := becomes{}
		for kind, text := range want {
			wrapped[kind] = before + text + after
		}
		return before + given + after, wrapped
	}

	whole, parts := within(`decisions: {`, `}`)
	checkReaders(t, name, Reader.RedactRoles, whole, parts)
	whole, parts = within(`decisions: {decision: {`, `}}`)
	checkReaders(t, name+" among evaluated decisions", Reader.RedactEvaluatedDecisions, whole, parts)
}

func TestRoleRevealsNeitherShortIDNorBallot(t *testing.T) {
	t.Parallel()

	const (
		power   = ` power: "1/2" shapley: "1/3" `
		ofVote  = ` flags: ["outvoted", "abstained", "mandate_broken"] `
		ofSide  = ` flags: ["dual_capacity", "power_by_participation", "weak", "quorum_critical"] `
		neutral = ` flags: ["overridden", "not_implemented", "implementation_refused", "superseded_by_electorate", "zero_power",
			"entitled_absent", "consensus_unverified", "capacity_incomplete", "power_estimated", "power_later", "rule_rewritten"] `
		ofWho = ` flags: ["agenda_others", "recused"] `

		role          = ` role: "decisive" evidence: 3 `
		whole         = role + power + ` who: "u4" pivotal: "yes" reason: "advice_given"` + ofVote + ofSide + neutral + `}`
		forMembers    = role + power + ` pivotal: "yes" reason: "advice_given"` + ofVote + ofSide + neutral + `}`
		forEvaluators = ` role: "decisive" who: "persona 7" number: 7 pivotal_withheld: true reason: "advice_given"
			flags: ["weak", "quorum_critical"]` + neutral + `}`
		ada, me = `roles: {participant: "ada" `, `roles: {participant: "me" `
		users   = `roles: {who: "users:strict" role: "consultative" reason: "advice_given"` + power + neutral
	)
	checkRoles(t, "another's role", ada+`number: 7`+whole, becomes{
		facilitators: ada + whole, members: ada + `who: "ada"` + forMembers, evaluators: ada + forEvaluators,
	})
	checkRoles(t, "one's own role", me+`number: 7`+whole, becomes{
		facilitators | aMember | aStandIn: me + whole, anAdmittedDevice | anInvitedReader: me + `who: "me"` + forMembers,
		evaluators: me + forEvaluators,
	})
	checkRoles(t, "a side's role", users+ofVote+ofWho+`pivotal: "yes" evidence: 3}`, becomes{
		evaluators: users + ofWho + `pivotal_withheld: true}`,
	})
}

func TestObjectionSetAsideHidesEveryPersonsRole(t *testing.T) {
	t.Parallel()

	const (
		side     = `roles: {who: "users:strict" reason: "objection_dismissed" pivotal_withheld: true} `
		voter    = `roles: {participant: "ada" who: "persona" reason: "voted" pivotal_withheld: true} `
		objector = `roles: {participant: "bea" reason: "objection_dismissed"} `
	)
	for _, test := range []struct{ name, given, want string }{
		{"no person objected", side + voter, side + voter},
		{"one objected", side + voter + objector + `has_dismissal: true`, side},
		{"two objected", side + voter + objector + objector + `has_dismissal: true`, side},
	} {
		list := parse[*apiv1.ListRolesResponse](t, `decisions: {`+test.given+`}`)
		evaluator.RedactRoles(list)
		checkMessage(t, test.name, list, `decisions: {`+test.want+`}`)
	}
}

func TestShortIDFindsNoOtherPersonsRoles(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		kind      kinds
		who, want string
	}{
		{aMember, "ada", `decisions: {roles: {participant: "ada" who: "ada"}}`},
		{aMember, "u4", ``},
		{aMember, "u1", `decisions: {roles: {participant: "me" who: "u1"}}`},
		{anEvaluator, "u4", ``},
		{anEvaluator, "ada", `decisions: {roles: {participant: "ada" who: "persona 7" number: 7 pivotal_withheld: true}}`},
		{anEvaluator, alias("ada"), `decisions: {roles: {participant: "ada" who: "persona 7" number: 7 pivotal_withheld: true}}`},
		{anEvaluator, "persona 7", `decisions: {roles: {participant: "ada" who: "persona 7" number: 7 pivotal_withheld: true}}`},
		{anEvaluator, "u9", ``},
	} {
		list := parse[*apiv1.ListRolesResponse](t, `decisions: [
			{roles: [{who: "users:strict"}, {participant: "ada" who: "u4" number: 7}, {participant: "me" who: "u1"}]}, {roles: {who: "u9"}}]`)
		reader := test.kind.reader()
		RestrictRoles(&reader, &apiv1.ListRolesRequest{Who: test.who})
		reader.RedactRoles(list)
		checkMessage(t, test.kind.String()+" looks for "+test.who, list, test.want)
	}
}

func TestExplanationRevealsNeitherShortIDNorBallot(t *testing.T) {
	t.Parallel()

	const (
		power, ofVote, spoke = ` prevent: "1/2" initiate: "1/4" `, ` margin: 1 `, ` seconds: 40 `
		success              = ` success: "won" `
		strength             = ` strength: {` + power + ofVote + success + spoke + `} `
		obstacles            = ` obstacles: [{reason: "objection_dismissed"}, {reason: "advice_given"}, {reason: "no_vote"}] `
		opened               = ` proof: {sequence: 1 events: "voting_opened"} `
		cast                 = ` proof: {sequence: 2 events: ["ballot_cast", "act_recorded"]} `
		objected             = ` proof: {sequence: 3 events: "act_recorded"} `
		closed               = ` proof: {sequence: 4 events: "voting_closed" ballots: BALLOT_ORIGIN_OWN} `
		afterwards           = ` proof: [{sequence: 5 events: "act_recorded"}, {sequence: 6 events: "contribution_made"}] `
		rest                 = obstacles + opened + cast + objected + closed + afterwards + ` has_dismissal: true `

		personForMembers    = strength + rest
		personForEvaluators = ` who: "persona" pivotal_withheld: true evidence: [1, 2, 4, 5, 6]} strength: {` + spoke + `}
			obstacles: [{reason: "advice_given"}, {reason: "no_vote"}]` + opened + `proof: {sequence: 2
				events: "ballot_cast"}` + closed + afterwards
		side = `judgement: {who: "users:strict" pivotal_withheld: true evidence: [1, 4, 5]}` + obstacles + opened +
			`proof: [{sequence: 4 events: "voting_closed"}, {sequence: 5 events: "act_recorded"}]`
	)
	redact := Reader.RedactRoleExplanation

	checkReaders(t, "another's role", redact, `judgement: {participant: "ada" who: "u4"}`+strength+rest, becomes{
		members:    `judgement: {participant: "ada" who: "ada"}` + personForMembers,
		evaluators: `judgement: {participant: "ada"` + personForEvaluators,
	})
	checkReaders(t, "one's own role", redact, `judgement: {participant: "me" who: "u1"}`+strength+rest, becomes{
		anAdmittedDevice | anInvitedReader: `judgement: {participant: "me" who: "me"}` + personForMembers,
		evaluators:                         `judgement: {participant: "me"` + personForEvaluators,
	})
	checkReaders(t, "a side's role", redact, `judgement: {who: "users:strict" evidence: [1, 2, 3, 4, 5, 6]}`+strength+rest, becomes{
		evaluators: side + `strength: {` + power + spoke + `}`,
	})
	checkReaders(t, "no role yet", redact, `undecided: "deferred"`, nil)
}

func TestProofDoesNotTellWhoseBallotWasCorrected(t *testing.T) {
	t.Parallel()

	const closed = ` proof: {sequence: 3 events: "voting_closed"} `
	for name, given := range map[string]string{
		"the corrected voter": `judgement: {participant: "ada" evidence: [3, 4]}` + closed +
			`proof: {sequence: 4 events: "ballot_corrected" ballots: BALLOT_ORIGIN_CONFIRMED}`,
		"another voter": `judgement: {participant: "ada" evidence: [2, 3, 4]}
			proof: {sequence: 2 events: "ballot_cast" ballots: BALLOT_ORIGIN_OWN}` + closed + `proof: {sequence: 4 events: "ballot_corrected"}`,
	} {
		explanation := parse[*apiv1.WhyResponse](t, given)
		evaluator.RedactRoleExplanation(explanation)
		checkMessage(t, name, explanation, `judgement: {participant: "ada" who: "persona" pivotal_withheld: true evidence: [3, 4]}`+
			closed+`proof: {sequence: 4 events: "ballot_corrected"}`)
	}
}

func TestOnlyFacilitatorsExplainARoleByShortID(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.Why, "")
	explain := func(kind kinds, who string) error {
		request := &apiv1.WhyRequest{Workspace: "dsm", Decision: "orari:s:d", Who: who}
		return guard.DenyOthersShortID(t.Context(), kind.request(nil, request), request)
	}

	for _, test := range []struct {
		who, found string
		want       kinds
	}{
		{"u4", "ada", facilitators}, {"u1", "me", facilitators | aMember | aStandIn},
		{"ada", "ada", readers}, {"users:strict", "", readers}, {"unknown", "", readers},
	} {
		views.answer(`judgement: {participant: "` + test.found + `"}`)
		checkWho(t, "asks about "+test.who, test.want, func(kind kinds) bool { return kind&readers != 0 && explain(kind, test.who) == nil })
	}

	views.answer(`judgement: {participant: "ada"}`)
	checkRefusal(t, "reads like an unknown id", explain(aMember, "u4"), "role/not-judged")
	views.checkAsked("whose id it is", inDecision+`who: "u4"`)

	views.refuse(failure)
	checkRefusal(t, "broken views", explain(aMember, "u4"), failure)
	checkRefusal(t, "a side needs no look-up", explain(aMember, "users:strict"), "")
	checkRefusal(t, "nor does a facilitator", explain(aFacilitator, "u4"), "")
}

func TestEvaluatorsAskAboutNoObjectorOrRefuser(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.ListRoles, "")
	const (
		when            = inDecision + `as_of: {seconds: 1} known_at: {seconds: 2} `
		voter, objector = `roles: {participant: "ada" reason: "voted"} `, `roles: {participant: "bea" reason: "objection_dismissed"} `
	)

	for _, test := range []struct {
		name               string
		isAboutResearch    bool
		roles, code, asked string
	}{
		{"no one objected", false, `decisions: {` + voter + `}`, "", when + `at_least_sequence: 3`},
		{
			"someone else objected", false, `decisions: {` + voter + objector + `}`, "role/persons-withheld",
			when + `at_least_sequence: 3`,
		},
		{"she agrees to research", true, `decisions: {` + voter + `}`, "", when + `who: "ada" for_research: true`},
		{"she stays out of research", true, ``, "role/not-judged", when + `who: "ada" for_research: true`},
	} {
		explain := func(kind kinds, who string) error {
			request := parse[*apiv1.WhyRequest](t, when+`at_least_sequence: 3 who: "`+who+`"`)
			if test.isAboutResearch {
				return guard.RequireResearch(t.Context(), kind.request(nil, request), request)
			}
			return guard.ProtectObjector(t.Context(), kind.request(nil, request), request)
		}

		views.answer(test.roles)
		checkRefusal(t, test.name, explain(anEvaluator, "ada"), test.code)
		views.checkAsked(test.name, test.asked)
		checkRefusal(t, test.name+", about a side", explain(anEvaluator, "users:strict"), "")
		checkRefusal(t, test.name+", for a member", explain(aMember, "ada"), "")
		checkRefusal(t, test.name+", for a facilitator", explain(aFacilitator, "ada"), "")

		views.refuse(failure)
		checkRefusal(t, test.name+", with broken views", explain(anEvaluator, "ada"), failure)
	}
}
