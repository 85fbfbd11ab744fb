package evaluation

import (
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

// This file answers the two queries about figures that members and the public get. They run on facts and aggregates
// without sides, whoever sends them.

// selectWithoutSides takes only the first and the last day from the request's period.
func (q *Queries) selectWithoutSides(ctx context.Context, reader *store.Reader, req requestWithFilters) (*selection, error) {
	if req.GetWorkspace() == "" {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	filter := toLedgerRequest(req)
	filter.Period = &apiv1.EvidencePeriod{From: req.GetPeriod().GetFrom(), To: req.GetPeriod().GetTo()}
	s, err := q.newSelection(ctx, reader, filter)
	if err != nil {
		return nil, err
	}

	s.withoutSides, s.stakeholders = true, role.WholeGroup
	s.skipOtherYears()
	return s, nil
}

func (q *Queries) groupFigures(
	ctx context.Context, reader *store.Reader, req *apiv1.ListHeadlinesRequest,
) (*apiv1.ListHeadlinesResponse, error) {
	ctx = bus.ForMember(ctx, "")
	s, err := q.selectWithoutSides(ctx, reader, req)
	if err != nil {
		return nil, err
	}

	s.onlyPublic, s.withAttendance = req.OnlyPublic, req.WithAttendance
	if req.FirstPageOnly {
		s.skipUnchanged()
	}

	headlines, err := mapDepartments(ctx, s, s.headlineOfGroups)
	return &apiv1.ListHeadlinesResponse{AsOf: timestamppb.New(s.asOf), Who: s.stakeholders, Headlines: headlines}, err
}

func (s *selection) headlineOfGroups(ctx context.Context, d department) (*apiv1.Headline, error) {
	facts, err := s.departmentFacts(ctx, d)
	if err != nil {
		return nil, err
	}

	data := facts.PeriodData(s.stakeholders, s.from, s.to, s.asOf)
	basis := data.Basis()
	isAboutUsers := func(step *apiv1.PathStep) bool { return step.Code == string(evidence.StepSeen) }
	headline := &apiv1.Headline{
		Workspace: d.ID, Path: &apiv1.Path{All: slices.DeleteFunc(stepMessages(&data.Path.All), isAboutUsers)},
		Basis: &apiv1.Basis{
			Decisions: uint32(basis.Decisions), Meetings: uint32(basis.Meetings), LeftOut: uint32(basis.LeftOut),
			HeldHere: uint32(basis.HeldLive), WrittenLater: uint32(basis.Decisions - basis.HeldLive),
		},
	}
	for _, caution := range evidence.Cautions(data) {
		if slices.Contains(evidence.CautionsWithoutSides, caution.Code) {
			headline.Cautions = append(headline.Cautions, &apiv1.Caution{Code: string(caution.Code), Share: optionalShare(caution.Share)})
		}
	}

	page := data.FirstPage(s.asOf)
	headline.FirstPage = s.firstPageCounts(&page, headline.Path)
	if !s.onlyPublic { // the public page quotes nothing from here, and names no visitor
		if err := s.addFirstPageWords(ctx, d.Workspace, &page, headline.FirstPage); err != nil {
			return nil, err
		}
	}
	if s.withAttendance {
		if headline.Attendance, err = attendance(ctx, d, data); err != nil {
			return nil, err
		}
	}

	// These are empty without sides, and a page would word them as "no service user".
	headline.FirstPage.Proposals = nil
	if headline.Attendance != nil {
		headline.Attendance.Users = nil
	}
	return headline, nil
}

func (q *Queries) groupFigureDecisions(
	ctx context.Context, reader *store.Reader, req *apiv1.ListEvaluatedDecisionsRequest,
) (*apiv1.ListEvaluatedDecisionsResponse, error) {
	ctx = bus.ForMember(ctx, "")
	s, err := q.selectWithoutSides(ctx, reader, req)
	if err != nil {
		return nil, err
	}

	s.withPublicReasons = req.WithPublicReasons
	return s.listDecisions(ctx, &apiv1.ListEvaluatedDecisionsRequest{Matter: req.Matter})
}
