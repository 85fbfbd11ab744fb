package evaluation

import (
	"context"
	"slices"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file answers Table 3's question on the role from a department's row of plans (docs/rules/figures.md, "The
// survey's Table 3").

const matterPlans = eventv1.Matter_MATTER_PLANS

// plansAnswer returns the roles in the row of plans, and the row's word.
func (s *selection) plansAnswer(ctx context.Context, d department) ([]role.Tally, evidence.RowWord, error) {
	if d.signed != nil {
		return d.signed.plansTallies(), d.signed.plansWord(), nil
	}

	facts, err := s.departmentFacts(ctx, d)
	if err != nil {
		return nil, "", err
	}

	row := facts.PeriodData(s.stakeholders, s.from, s.to, s.asOf).FirstPage(s.asOf).Plans()
	return row.Roles.Tallies(), row.Word, nil
}

// plansTallies counts the decisions of planning groups if the file has no matters.
func (d *signedDepartment) plansTallies() (tallies []role.Tally) {
	hasMatters := slices.ContainsFunc(d.file.Detail.Views[0].Years, func(year *apiv1.SignedYear) bool {
		return year.Headline.GetFirstPage() != nil
	})
	for _, quarter := range d.Quarters {
		for _, t := range quarter.Tallies {
			if t.Matter == matterPlans || !hasMatters && t.Scope == eventv1.Scope_SCOPE_STRATEGIC_PLANNING {
				tallies = append(tallies, role.Tally{Role: role.Role(t.Role), Reason: role.Reason(t.Reason), N: int(t.N)})
			}
		}
	}
	return tallies
}

// plansWord assumes no confirmation where the file has no row for the period.
func (d *signedDepartment) plansWord() evidence.RowWord {
	for _, row := range d.Year.GetHeadline().GetFirstPage().GetRows() {
		if row.Matter == matterPlans {
			return evidence.RowWord(row.Word)
		}
	}
	return evidence.WordNotConfirmed
}

// receivedInTable3 lists the departments on other servers, each with the role with which the table counts it.
func (s *selection) receivedInTable3(table *evidence.Table) []*apiv1.ReceivedDepartment {
	plansRoles := map[string]string{}
	for _, d := range s.summaries {
		if answers := d.Figures[s.stakeholders].Table3; !answers.TooFew {
			plansRoles[d.ID] = answers.Role
		}
	}
	for _, roles := range table.Roles {
		if !roles.TooFew {
			plansRoles[roles.Key] = string(roles.Role)
		}
	}

	received := s.receivedMessages()
	for _, d := range received {
		d.Role = plansRoles[d.Id]
	}
	return received
}
