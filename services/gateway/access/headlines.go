package access

import (
	"slices"

	"tavolo/internal/figures/paths"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// RestrictHeadlines rewrites a request for the key figures of a report, so that it asks only for what the reader may
// see. Only facilitators get figures that could reveal a vote. Ordinary members and API tokens do not get the
// underlying rows, and tokens do not get the attendance.
func RestrictHeadlines(reader *Reader, req *apiv1.ListHeadlinesRequest) {
	req.Period = reader.restrictStatisticsFilter(req.Period)
	if reader.isPlainMember() || reader.caller.APITokenID != "" {
		req.WithRows = false
	}
	if reader.caller.APITokenID != "" {
		req.WithAttendance = false
	}
}

// warningsVisibleToMembers lists the codes of the report warnings that ordinary members may see. The other warnings
// depend on who came, voted or decided. Members know who did, so they could infer that person's
// stakeholder group.
var warningsVisibleToMembers = []evidence.CautionCode{
	evidence.LeftOut, evidence.OneMeeting, evidence.SameMeeting, evidence.TotalsOnly, evidence.ScopeChanged,
	evidence.Unrecorded, evidence.Denied,
}

// RedactHeadlines redacts the key figures of a report. For ordinary members it removes everything that could reveal a
// person's stakeholder group. For API tokens it removes the references to individual decisions.
func (r Reader) RedactHeadlines(list *apiv1.ListHeadlinesResponse) {
	if usesAPIToken := r.caller.APITokenID != ""; usesAPIToken {
		withholdWarningDetails(list)
	}
	if r.isPlainMember() {
		RedactHeadlinesForMembers(list)
	}
}

// RedactHeadlinesForMembers leaves what an ordinary member may read, for a page that the whole group looks at.
func RedactHeadlinesForMembers(list *apiv1.ListHeadlinesResponse) {
	withholdUserCount(list.Basis)
	for _, headline := range list.Headlines {
		redactHeadlineForMember(headline)
	}
}

// RedactEvaluatedDecisions is like RedactRoles. Members know who decided, so they get no count of the sides.
func (r Reader) RedactEvaluatedDecisions(list *apiv1.ListEvaluatedDecisionsResponse) {
	for _, evaluated := range list.Decisions {
		r.redactDecisionRoles(evaluated.Decision)
		if r.isPlainMember() {
			evaluated.Deciders = nil
		}
	}
}

// redactHeadlineForMember redacts one key figure of a report, so that members cannot infer who is a service user.
func redactHeadlineForMember(keyFigure *apiv1.Headline) {
	keyFigure.SidesWithheld = true
	keyFigure.Ballots, keyFigure.BallotsWithheld = nil, true

	keyFigure.Cautions = slices.DeleteFunc(keyFigure.Cautions, func(c *apiv1.Caution) bool {
		return !slices.Contains(warningsVisibleToMembers, evidence.CautionCode(c.Code))
	})

	paths.WithholdSides(keyFigure.Path)
	if path := keyFigure.Path; path != nil { // members know who has seen a decision carried out
		path.All = slices.DeleteFunc(path.All, func(s *apiv1.PathStep) bool { return s.Code == string(evidence.StepSeen) })
	}

	withholdWhoVouches(keyFigure.FirstPage)
	withholdUserCount(keyFigure.Basis)
	if keyFigure.Attendance != nil {
		keyFigure.Attendance.Users = nil
	}
	for _, groupBasis := range keyFigure.Groups {
		withholdUserCount(groupBasis)
	}
}

// withholdWhoVouches leaves each row its word. Members know who proposed, voted and was asked at a visit.
func withholdWhoVouches(page *apiv1.FirstPage) {
	if page == nil {
		return
	}

	page.Proposals, page.AnswersWithheld = nil, false
	for _, row := range page.Rows {
		for _, part := range row.Parts {
			part.Confirmed = nil
		}
	}
	for _, visit := range page.Visits {
		visit.Asked = nil
	}
}

// withholdQuotes removes the single decisions and items from a first page, and the names from its visits.
func withholdQuotes(page *apiv1.FirstPage) {
	if page == nil {
		return
	}

	for _, row := range page.Rows {
		for _, part := range row.Parts {
			part.Latest = nil
		}
	}
	for _, wait := range page.LongestWaits {
		wait.Decision, wait.Wording, wait.Label, wait.Tally = "", "", "", nil
	}
	for _, step := range page.NextSteps {
		step.Decision = nil
	}
	for _, visit := range page.Visits {
		visit.Evaluator, visit.Organisation, visit.RightGivenBy, visit.RightGivenByOperator = "", "", "", false
		visit.DeniedDecisions = nil
	}
	if page.Proposals != nil {
		page.Proposals.Listed = nil
	}
}

// withholdWarningDetails removes the details from each warning in a report: the decisions concerned,
// and the department's written reply. The counts stay.
func withholdWarningDetails(list *apiv1.ListHeadlinesResponse) {
	for _, keyFigure := range list.Headlines {
		withholdQuotes(keyFigure.FirstPage)
		for _, warning := range keyFigure.Cautions {
			warning.Decisions, warning.Wordings, warning.Answer = nil, nil, ""
		}
	}
}

// withholdUserCount removes the number of distinct service users from the data behind a key figure (basis, which may be
// nil). Members know who attended each meeting, so a change in that number would reveal whether a newcomer is a service
// user. The number of roles that service users confirmed goes for the same reason.
func withholdUserCount(basis *apiv1.Basis) {
	if basis != nil {
		basis.Users, basis.People, basis.UsersIncomplete, basis.Vouching = nil, nil, false, nil
	}
}
