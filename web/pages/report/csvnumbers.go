package report

import (
	"strconv"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/tabs"
)

// plainColumns end a row of a page's CSV file. They are the same in every language, and empty where the page has no
// number (docs/rules/figures.md, "The pages' CSV files").
type plainColumns struct{ headings, cells []string }

func newPlainColumns(workspace string, period *apiv1.EvidencePeriod) *plainColumns {
	c := &plainColumns{}
	c.add("workspace", workspace)
	c.addIf(period.GetFrom() != nil, "period_from", italy.Day(period.GetFrom().AsTime()))
	c.addIf(period.GetTo() != nil, "period_to", italy.Day(period.GetTo().AsTime().Add(-time.Millisecond))) // To is exclusive
	return c
}

func (c *plainColumns) add(heading, cell string) {
	c.headings, c.cells = append(c.headings, heading), append(c.cells, cell)
}

func (c *plainColumns) addIf(isKnown bool, heading, cell string) {
	if !isKnown {
		cell = ""
	}
	c.add(heading, cell)
}

func (c *plainColumns) addCount(name string, figure overviewtext.Figure) {
	n, _ := figure.Number()
	c.addIf(figure.IsNumber(), "n_"+name, strconv.Itoa(n))
}

func (c *plainColumns) addCountOrMinimum(name string, figure overviewtext.Figure) {
	c.addCount(name, figure)

	mark := "0"
	if _, isMinimum := figure.Number(); isMinimum {
		mark = "1"
	}
	c.addIf(figure.IsNumber(), name+"_is_minimum", mark)
}

func plainDepartment(d overviewtext.Department, period *apiv1.EvidencePeriod) *plainColumns {
	c, counts := newPlainColumns(d.ID, period), d.CountsToCompute()
	c.addCountOrMinimum("users", counts.Users)
	c.addCount("people", counts.People)
	c.addCountOrMinimum("users_items", counts.Proposed)
	c.addCount("users_items_passed", counts.Adopted)
	c.addCount("items", counts.Items)

	c.addCount("requests_sent", counts.Sent)
	c.addCount("requests_answered", counts.Answered)
	c.addCount("requests_accepted", counts.Accepted)
	c.addCount("requests_accepted_in_part", counts.InPart)
	c.addCount("requests_done", counts.Done)

	c.addCount("decisions", counts.Decisions)
	c.addCount("written_later", counts.WrittenLater)
	c.addCountOrMinimum("confirmed", counts.Confirmed)
	c.addCount("contradicting_visits", counts.Contradictions)

	for _, matter := range decision.Matters() {
		prefix := tabs.MatterCode(matter) + "_"
		for _, kind := range evidence.PartKinds() {
			c.addCount(prefix+string(kind), d.WithRole(matter, string(kind)))
		}
		for _, result := range followup.Results {
			c.addCount(prefix+string(result), d.WithResult(matter, result))
		}
	}
	return c
}

func plainDecision(evaluated *apiv1.EvaluatedDecision, period *apiv1.EvidencePeriod) *plainColumns {
	d := evaluated.Decision
	c := newPlainColumns(d.Workspace, period)
	c.add("decision_id", doc.FullID(d))
	c.addIf(d.Matter != 0, "matter_code", tabs.MatterCode(d.Matter))
	c.add("role_code", evaluated.Kind)
	c.add("outcome_code", d.Summary.GetLabel())
	_, followed := catalogue.EnumCode(d.Summary.GetOutside().GetFollowed())
	c.add("followed_code", followed)
	c.add("answer_due", d.Summary.GetRequest().GetAnswerDue())

	tally := d.Summary.GetTally()
	hasVotes := tally.GetFor()+tally.GetAgainst()+tally.GetAbstain() > 0
	c.addIf(hasVotes, "n_for", strconv.Itoa(int(tally.GetFor())))
	c.addIf(hasVotes, "n_against", strconv.Itoa(int(tally.GetAgainst())))
	c.addIf(hasVotes && !tally.GetAbstainUnknown(), "n_abstain", strconv.Itoa(int(tally.GetAbstain())))
	return c
}
