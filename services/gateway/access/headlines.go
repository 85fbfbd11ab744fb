package access

import apiv1 "tavolo/proto/tavolo/api/v1"

// RestrictHeadlines rewrites a request for the key figures of a report, so that it asks only for what the reader may
// see. Only facilitators get figures that could reveal a vote. A token for figures gets neither the underlying rows
// nor the attendance.
func RestrictHeadlines(reader *Reader, req *apiv1.ListHeadlinesRequest) {
	req.Period = reader.restrictStatisticsFilter(req.Period)
	if reader.caller.HasFiguresToken() {
		req.WithRows, req.WithAttendance = false, false
	}
}

// RedactHeadlines removes the references to individual decisions from the key figures that a token for figures gets.
func (r Reader) RedactHeadlines(list *apiv1.ListHeadlinesResponse) {
	if r.caller.HasFiguresToken() {
		withholdWarningDetails(list)
	}
}

// RedactEvaluatedDecisions is like RedactRoles.
func (r Reader) RedactEvaluatedDecisions(list *apiv1.ListEvaluatedDecisionsResponse) {
	for _, evaluated := range list.Decisions {
		r.redactDecisionRoles(evaluated.Decision)
	}
}

// RestrictFacts is like RestrictHeadlines.
func RestrictFacts(reader *Reader, req *apiv1.GetFactsRequest) {
	req.Period = reader.restrictStatisticsFilter(req.Period)
}

// RedactFacts treats each part as its own query does.
func (r Reader) RedactFacts(facts *apiv1.Facts) {
	if facts.Findings != nil {
		r.RedactFindings(facts.Findings)
	}
	for _, department := range facts.Departments {
		r.RedactEvaluatedDecisions(&apiv1.ListEvaluatedDecisionsResponse{Decisions: department.Decisions})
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
