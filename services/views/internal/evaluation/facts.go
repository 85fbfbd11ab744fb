package evaluation

import (
	"context"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/cautiontext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
)

// getFacts answers from one selection, so that all its parts are about the same departments and the same instant.
func (q *Queries) getFacts(ctx context.Context, reader *store.Reader, req *apiv1.GetFactsRequest) (*apiv1.Facts, error) {
	isTerritory := req.Workspace == ""
	if isTerritory && (req.WithSides || req.Matter != 0 || req.NamedCases > 0) {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}
	s.withWaits, s.withPublicReasons = true, true
	s.withDeciders = req.WithSides && !req.Period.GetForOutsiders()

	facts := &apiv1.Facts{}
	facts.Counts, err = s.headlines(ctx, &apiv1.ListHeadlinesRequest{
		Matter: req.Matter, Years: req.Years, NamedCases: req.NamedCases,
		WithRows: req.WithSides, WithAttendance: req.WithSides, WithSmallCounts: isTerritory,
	})
	if err != nil {
		return nil, err
	}
	facts.Received = s.receivedMessages()

	if facts.Departments, err = s.describeDepartments(ctx, facts.Counts.Headlines, req.Quoted); err != nil {
		return nil, err
	}

	switch {
	case isTerritory:
		facts.Findings, err = s.findings(ctx, &apiv1.ListFindingsRequest{Counted: true})
	case req.NamedCases > 0:
		facts.Findings, err = s.findings(ctx, &apiv1.ListFindingsRequest{
			Latest: req.NamedCases, WithQuestions: true, PeopleAddedOnlyInVotes: true,
		})
	}
	return facts, err
}

// describeDepartments takes the cautions out of the headlines, so that no page can read others than these.
func (s *selection) describeDepartments(
	ctx context.Context, headlines []*apiv1.Headline, quoted apiv1.QuotedDecisions,
) ([]*apiv1.DepartmentFacts, error) {
	if s.isListedByRegion() {
		quoted = apiv1.QuotedDecisions_QUOTED_DECISIONS_UNSPECIFIED
	}

	headlineByID := map[string]*apiv1.Headline{}
	for _, headline := range headlines {
		headlineByID[headline.Workspace] = headline
	}

	described, err := mapDepartments(ctx, s, func(ctx context.Context, d department) (_ *apiv1.DepartmentFacts, err error) {
		headline := headlineByID[d.ID]
		ofPeriod := cautiontext.Shown(headline)
		headline.Cautions = nil
		if d.signed != nil {
			cautions, _ := s.signedCautions(d.signed.file, ofPeriod)
			return &apiv1.DepartmentFacts{Workspace: d.ID, Cautions: cautions}, nil
		}

		facts := &apiv1.DepartmentFacts{Workspace: d.ID}
		if facts.Cautions, err = s.localCautions(ctx, d, ofPeriod); err != nil {
			return nil, err
		}
		facts.Decisions, err = s.quoteDecisions(ctx, d, headline.FirstPage.Rows, quoted)
		return facts, err
	})

	for _, file := range s.leftOut { // a file that lacks the period can still have the years
		cautions, isKnown := s.signedCautions(file, nil)
		described = append(described, &apiv1.DepartmentFacts{Workspace: file.ID, Cautions: cautions, CautionsUnknown: !isKnown})
	}
	return described, err
}

func (s *selection) isListedByRegion() bool {
	var regions []string
	for _, d := range s.departments {
		regions = append(regions, d.region)
	}
	for _, file := range s.leftOut {
		regions = append(regions, file.RegionAt(s.periodEnd()))
	}
	return territory.IsListedByRegion(regions)
}

func (s *selection) quoteDecisions(
	ctx context.Context, d department, rows []*apiv1.MatterRow, quoted apiv1.QuotedDecisions,
) (decisions []*apiv1.EvaluatedDecision, err error) {
	if quoted == apiv1.QuotedDecisions_QUOTED_DECISIONS_UNSPECIFIED {
		return nil, nil
	}

	alone := *s
	alone.departments = []department{d}
	for _, row := range rows {
		isWanted := quoted == apiv1.QuotedDecisions_QUOTED_DECISIONS_LATEST || row.Matter == eventv1.Matter_MATTER_PLANS
		if !isWanted || row.Decisions == 0 {
			continue
		}

		list, err := alone.listDecisions(ctx, &apiv1.ListEvaluatedDecisionsRequest{
			Matter: row.Matter, AsOnePage: quoted == apiv1.QuotedDecisions_QUOTED_DECISIONS_ALL_PLANS,
		})
		if err != nil {
			return nil, err
		}
		decisions = append(decisions, list.Decisions...)
	}
	return decisions, nil
}

// tellWaits gives a department among others the waits of its own first page, without the requests' ids and wordings.
func tellWaits(page *evidence.FirstPage, message *apiv1.FirstPage) {
	quote := func(wait evidence.Quote) *apiv1.Quote {
		label := decision.LabelWaiting
		if wait.PassedOn {
			label = decision.LabelPassedOn
		}
		return &apiv1.Quote{At: timestamppb.New(wait.At), Label: string(label)}
	}

	message.LongestWaits = nil
	for _, wait := range page.LongestWaits {
		message.LongestWaits = append(message.LongestWaits, quote(wait))
	}
	for i, step := range page.NextSteps {
		if step.Code == evidence.NextAnswer {
			message.NextSteps[i].Decision = quote(step.Quote)
		}
	}
}
