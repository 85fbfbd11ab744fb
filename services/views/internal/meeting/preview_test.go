package meeting

import (
	"fmt"
	"slices"
	"testing"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

const (
	userAndNurse = "{id: a, name: Ada, constituency: user}, {id: b, constituency: professional}"
	agreement    = "charter: {rule: {method: agreement}}"
)

func previewRequest(participants, decision string) *apiv1.PreviewMinutesRequest {
	return &apiv1.PreviewMinutesRequest{Workspace: "dsm", Initiative: "csm", File: fmt.Appendf(nil, `
format: tavolo-minutes/1
department: {id: elsewhere}
initiative: {id: another}
session: {id: s1, opened_at: 2025-03-05, closed_at: 2025-03-05}
participants: [%s]
items: [{id: i9, title: Gita, notes: [Ada propone il lago.], decision: {id: d1, question: Al lago, %s}}]
`, participants, decision)}
}

func previewUsers(server *viewstest.Server, req *apiv1.PreviewMinutesRequest) string {
	roles := viewstest.Call(server, query.PreviewMinutes, req).Decisions[0].Roles
	users := roles[slices.IndexFunc(roles, func(r *apiv1.PreviewedRole) bool { return r.Who == role.StrictUsers })]
	if users.Missing != apiv1.MissingAnswer_MISSING_ANSWER_UNSPECIFIED {
		return users.Role + " " + users.Missing.String()
	}
	return users.Role + " " + users.Reason
}

func TestPreviewGivesRolesAndTheMissingAnswer(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("words")
	before := server.Session().Sequence

	for _, c := range []struct{ participants, decision, want string }{
		{userAndNurse, agreement, "decisive agreed"},
		{userAndNurse, "charter: {rule: {method: agreement}, only_advises: true}", "consultative advice_given"},
		{userAndNurse, agreement + ", electorate: [{participant: a, standing: informed}, " +
			"{participant: b, standing: binding_vote}]", "none informed_only"},
		{userAndNurse, "stated_outcome: no_decision, acts: [{kind: deferred}]", "other no_rule"},
		{"", "stated_outcome: adopted", "other MISSING_ANSWER_PEOPLE"},
		{"{id: a}, {id: b}", agreement, "other MISSING_ANSWER_SIDES"},
		{userAndNurse, "stated_outcome: adopted", "other MISSING_ANSWER_RULE"},
		{userAndNurse, "charter: {rule: {method: majority}}, stated_outcome: adopted", "other MISSING_ANSWER_VOTES"},
		{userAndNurse, "electorate: [{participant: a, standing: binding_vote}]", "other MISSING_ANSWER_OUTCOME"},
	} {
		viewstest.Equal(t, "users in "+c.decision, previewUsers(server, previewRequest(c.participants, c.decision)), c.want)
	}

	req := previewRequest(userAndNurse, agreement)
	req.WithoutLastWord = []string{"d1"}
	viewstest.Equal(t, "users without a last word", previewUsers(server, req), "other MISSING_ANSWER_LAST_WORD")
	viewstest.Equal(t, "sequence after the previews", server.Session().Sequence, before)
}

func TestPreviewAppliesTheUsualRule(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("words")
	server.Do(&commandv1.SetStandingRule{
		Workspace: "dsm", Initiative: "csm", LastWord: eventv1.LastWord_LAST_WORD_MANAGEMENT,
		Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: &eventv1.Quorum{Count: 2}},
	})

	req := previewRequest(userAndNurse, "stated_outcome: adopted")
	req.AtLeastSequence = server.Session().Sequence
	viewstest.Equal(t, "users", previewUsers(server, req), "consultative needs_ratification")

	req = previewRequest("{id: a, constituency: user}", "stated_outcome: adopted")
	viewstest.Equal(t, "users below the quorum", previewUsers(server, req), "other MISSING_ANSWER_PEOPLE")
}

func TestPreviewReportsVotesAgainstTheStatedOutcome(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("words")
	const twoToOne = "present_count: 1, tally: {for: 2, against: 1}, "

	for decision, want := range map[string]eventv1.Outcome{
		twoToOne + "stated_outcome: adopted":                                       eventv1.Outcome_OUTCOME_UNSPECIFIED,
		twoToOne + "stated_outcome: rejected":                                      eventv1.Outcome_OUTCOME_ADOPTED,
		twoToOne + "stated_outcome: adopted, charter: {rule: {method: unanimity}}": eventv1.Outcome_OUTCOME_REJECTED,
	} {
		got := viewstest.Call(server, query.PreviewMinutes, previewRequest(userAndNurse, decision)).Decisions[0]
		viewstest.Equal(t, "contrary outcome of "+decision, got.ContraryOutcome, want)
	}
}

func TestPreviewRefusesAnInvalidFile(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	viewstest.Refused(server, query.PreviewMinutes, previewRequest(userAndNurse, "tally: many"), "minutes/refused")
}
