package evaluation

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Members read published reports, and know who took part in each decision. A report therefore tells the service users'
// part in a single decision only if their group had at least the threshold of them in that year
// (docs/rules/figures.md, "The report"). This file decides that for every query with for_publication.

// These cautions and findings arise whatever people's sides are. A case of any other kind tells that service users
// voted, were absent or had a certain role.
var (
	cautionsWithoutSides = []evidence.CautionCode{
		evidence.OneMeeting, evidence.TotalsOnly, evidence.ScopeChanged, evidence.Unrecorded, evidence.Denied,
	}
	findingsWithoutSides = []evidence.Code{
		evidence.NotCarriedOut, evidence.RuleChanged, evidence.Rerun, evidence.VoteCancelled, evidence.VoteRepeated,
		evidence.OutcomeDiffers, evidence.Rewritten, evidence.Relabelled, evidence.UnloggedDecision, evidence.ClosedEarly,
		evidence.ReplyMissing, evidence.AnswerLate, evidence.PeopleRemoved, evidence.RequestUnsent,
		evidence.AttendanceCorrected, evidence.AnswerChanged,
	}
)

type groupYear struct {
	group string
	year  int
}

func yearIn(group string, at time.Time) groupYear { return groupYear{group, at.In(italy.Zone).Year()} }

// publication says which of a department's decisions keep their role in a report. A nil publication withholds nothing.
type publication struct {
	decisionYears  map[string]groupYear
	hasEnoughUsers map[groupYear]bool
}

// publicationOf counts the service users as the report of one group and calendar year does. It ignores the request's
// other filters, so that a decision reads the same in every report.
func (s *selection) publicationOf(ctx context.Context, d department) (*publication, error) {
	if !s.Period.GetForPublication() {
		return nil, nil
	}

	unfiltered := &selection{
		ListRoleLedgerRequest: &apiv1.ListRoleLedgerRequest{Initiative: s.Initiative, Period: &apiv1.EvidencePeriod{}},
		queries:               s.queries, reader: s.reader, stakeholders: s.stakeholders, asOf: s.asOf, years: s.years,
	}
	facts, err := unfiltered.departmentFacts(ctx, d)
	if err != nil {
		return nil, err
	}

	p := &publication{decisionYears: map[string]groupYear{}, hasEnoughUsers: map[groupYear]bool{}}
	years := map[int]bool{}
	for _, vote := range facts.List(s.stakeholders, time.Time{}, time.Time{}, s.asOf) {
		in := yearIn(vote.Initiative, vote.ClosedAt)
		p.decisionYears[vote.Decision], years[in.year] = in, true
	}

	for year := range years {
		from := time.Date(year, time.January, 1, 0, 0, 0, 0, italy.Zone)
		to := from.AddDate(1, 0, 0)
		for group, basis := range facts.During(from, to).PeriodData(s.stakeholders, from, to, s.asOf).BasisByGroup() {
			threshold, err := d.Current().PrivacyThreshold(ctx, group)
			if err != nil {
				return nil, err
			}
			p.hasEnoughUsers[groupYear{group, year}] = uint32(basis.Users) >= cmp.Or(threshold, disclosure.People)
		}
	}
	return p, nil
}

// withholds takes the full id of a decision.
func (p *publication) withholds(decision string) bool {
	return p != nil && !p.hasEnoughUsers[p.decisionYears[decision]]
}

// limitDecision keeps the kind questioned, which is no role and decides whether an agreement may be quoted.
func (p *publication) limitDecision(evaluated *apiv1.EvaluatedDecision) {
	d := evaluated.Decision
	if !p.withholds(strings.Join([]string{d.Initiative, d.Session, d.Id}, ":")) {
		return
	}

	evaluated.RoleWithheld = true
	d.Roles, evaluated.Rule, evaluated.Result, evaluated.Deciders = nil, 0, "", nil
	if evidence.RowWord(evaluated.Kind) != evidence.WordQuestioned {
		evaluated.Kind = ""
	}
}

func (s *selection) limitHeadline(ctx context.Context, d department, headline *apiv1.Headline) error {
	if s.Workspace == "" { // the headlines of several departments name no decision
		return nil
	}
	p, err := s.publicationOf(ctx, d)
	if p == nil {
		return err
	}

	for _, row := range headline.FirstPage.GetRows() {
		for _, part := range row.Parts {
			if evidence.RowWord(part.Kind) != evidence.WordQuestioned {
				part.Latest = slices.DeleteFunc(part.Latest, func(q *apiv1.Quote) bool { return p.withholds(q.Decision) })
			}
		}
	}
	for _, step := range headline.FirstPage.GetNextSteps() {
		if step.Code == string(evidence.NextHear) && p.withholds(step.Decision.GetDecision()) {
			step.Decision = nil
		}
	}

	for _, caution := range headline.Cautions {
		if !slices.Contains(cautionsWithoutSides, evidence.CautionCode(caution.Code)) {
			all := len(caution.Decisions)
			caution.Decisions = slices.DeleteFunc(caution.Decisions, p.withholds)
			caution.DecisionsWithheld = uint32(all - len(caution.Decisions))
		}
	}
	headline.Votes = slices.DeleteFunc(headline.Votes, func(vote *apiv1.VoteRow) bool { return p.withholds(vote.Decision) })
	return nil
}

// limitFindings returns the findings that a report may list, and adds the others to the counts of their codes.
func (p *publication) limitFindings(findings []evidence.Finding, counts []*apiv1.FindingCount) (listed []evidence.Finding) {
	withheld := map[string]uint32{}
	for _, finding := range findings {
		switch {
		case !p.withholdsFinding(finding):
		case !slices.Contains(findingsWithoutSides, finding.Code):
			withheld[string(finding.Code)]++
			continue
		case finding.Rewrite != nil:
			withoutRoles := *finding.Rewrite // the original is in the cache of facts
			withoutRoles.Roles = nil
			finding.Rewrite = &withoutRoles
		}
		listed = append(listed, finding)
	}

	for _, count := range counts {
		count.Withheld = withheld[count.Code]
	}
	return listed
}

// withholdsFinding goes by the finding's own year if it has no decision, or one that was removed.
func (p *publication) withholdsFinding(finding evidence.Finding) bool {
	if p == nil {
		return false
	}

	own := yearIn(finding.Initiative, finding.At)
	if len(finding.Decisions) == 0 {
		return !p.hasEnoughUsers[own]
	}
	return slices.ContainsFunc(finding.Decisions, func(id string) bool { return !p.hasEnoughUsers[cmp.Or(p.decisionYears[id], own)] })
}
