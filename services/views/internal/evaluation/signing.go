package evaluation

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/itempaths"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
)

// maxSignedYears bounds a file whose record has a mistyped year. What is older counts in the first quarter.
const maxSignedYears = 50

// signer collects the content of a department's signed file. It asks what an evaluator of a region would ask, so the
// file has the same figures as this server's own pages, and no others.
type signer struct {
	queries   *Queries
	reader    *store.Reader
	workspace *store.Workspace
	asOf      time.Time
	threshold int
}

func (q *Queries) departmentFigures(
	ctx context.Context, reader *store.Reader, req *apiv1.DepartmentFiguresRequest,
) (*apiv1.DepartmentFiguresResponse, error) {
	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{WaitForLogEnd: true})
	if err != nil {
		return nil, err
	}
	founded, err := ws.Find(ctx, aggregate.Workspace, ws.ID)
	if err != nil || founded == nil {
		return nil, cmp.Or(err, error(decider.Refuse("workspace/unknown", "workspace", ws.ID)))
	}

	g := signer{q, reader, ws, reader.AsOf(nil), founded.Workspace.Threshold()}
	resp := &apiv1.DepartmentFiguresResponse{
		AsOf: timestamppb.New(g.asOf), Rules: role.Version, Figures: &apiv1.SignedFigures{SmallCells: uint32(g.threshold)},
	}
	for _, who := range []string{evidence.Strict, evidence.Broad} {
		view, err := g.view(ctx, who, founded.Workspace.FoundedAt())
		if err != nil {
			return nil, err
		}

		resp.Figures.Views = append(resp.Figures.Views, view)
	}

	return resp, nil
}

func (g signer) period(who string, from, to time.Time) *apiv1.EvidencePeriod {
	period := &apiv1.EvidencePeriod{Who: who, AsOf: timestamppb.New(g.asOf), ForEvaluators: true}
	if !from.IsZero() {
		period.From = timestamppb.New(from)
	}
	if !to.IsZero() {
		period.To = timestamppb.New(to)
	}
	return period
}

// selection selects the department as one among others, which keeps ids and answers out of the results.
func (g signer) selection(who string, from, to time.Time) *selection {
	return &selection{
		ListRoleLedgerRequest: &apiv1.ListRoleLedgerRequest{Period: g.period(who, from, to)},
		queries:               g.queries, reader: g.reader, stakeholders: who, asOf: g.asOf, from: from, to: to,
		departments: []department{{Workspace: g.workspace}},
	}
}

func (g signer) view(ctx context.Context, who string, foundedAt time.Time) (*apiv1.SignedView, error) {
	whole := g.selection(who, time.Time{}, time.Time{})
	facts, err := whole.departmentFacts(ctx, whole.departments[0])
	if err != nil {
		return nil, err
	}

	firstYear, lastYear := foundedAt.In(italy.Zone).Year(), g.asOf.In(italy.Zone).Year()
	if first := facts.Start(); !first.IsZero() {
		firstYear = min(firstYear, first.In(italy.Zone).Year())
	}

	matters := map[string]eventv1.Matter{}
	for _, vote := range facts.PeriodData(who, time.Time{}, time.Time{}, g.asOf).Votes {
		matters[vote.Decision] = vote.Row()
	}

	view := &apiv1.SignedView{Who: who}
	earliestYear := lastYear - maxSignedYears
	for year := min(max(firstYear, earliestYear), lastYear); year <= lastYear; year++ {
		if err := g.addYear(ctx, view, year, year == earliestYear, matters); err != nil {
			return nil, err
		}
	}

	record, err := g.year(ctx, whole, 0)
	if err != nil {
		return nil, err
	}
	view.Years = append(view.Years, record)

	return view, nil
}

// matters has the matter in whose row each decision counts, by full id.
func (g signer) addYear(
	ctx context.Context, view *apiv1.SignedView, year int, includesEarlier bool, matters map[string]eventv1.Matter,
) error {
	quartersBefore := len(view.Quarters)
	for number := range uint32(4) {
		quarter := &apiv1.SignedQuarter{Year: uint32(year), Quarter: number + 1}
		start := regioninbox.QuarterStart(quarter)
		if start.After(g.asOf) {
			break
		}

		s := g.selection(view.Who, start, start.AddDate(0, 3, 0))
		if includesEarlier && number == 0 {
			s.from = time.Time{}
		}
		existed, err := s.fillQuarter(ctx, quarter, matters)
		if err != nil {
			return err
		}
		if existed {
			view.Quarters = append(view.Quarters, quarter)
		}
	}
	if len(view.Quarters) == quartersBefore {
		return nil
	}

	start := time.Date(year, time.January, 1, 0, 0, 0, 0, italy.Zone)
	figures, err := g.year(ctx, g.selection(view.Who, start, start.AddDate(1, 0, 0)), year)
	view.Years = append(view.Years, figures)
	return err
}

func (s *selection) fillQuarter(
	ctx context.Context, quarter *apiv1.SignedQuarter, matters map[string]eventv1.Matter,
) (existed bool, err error) {
	d := s.departments[0]
	if quarter.Region, existed, err = s.regionInPeriod(ctx, d.Workspace); err != nil {
		return false, err
	}

	lines, linesErr := s.decisionRoles(ctx, d)
	survey, surveyErr := s.surveyAnswers(ctx, d)
	if err := cmp.Or(linesErr, surveyErr); err != nil {
		return false, err
	}

	quarter.Tallies = signedTallies(lines, matters)
	quarter.Met, quarter.Tools, quarter.Engages, quarter.Unsaid = survey.Met, survey.Tools, survey.Engages, survey.Unsaid
	quarter.Areas, quarter.AreaUnknown = survey.Areas, &survey.AreaUnknown
	return existed || len(lines) > 0, nil
}

// signedTallies sorts its result, because the order of the decisions would say more than their counts.
func signedTallies(lines []evidence.Line, matters map[string]eventv1.Matter) (tallies []*apiv1.SignedTally) {
	type kind struct {
		scope  eventv1.Scope
		area   eventv1.Area
		role   role.Role
		reason role.Reason
		matter eventv1.Matter
	}
	counts := map[kind]uint32{}
	for _, line := range lines {
		counts[kind{line.Scope, line.Area, line.Role, line.Reason, matters[line.Decision]}]++
	}

	for _, k := range slices.SortedFunc(maps.Keys(counts), func(a, b kind) int {
		return cmp.Or(cmp.Compare(a.scope, b.scope), cmp.Compare(a.area, b.area),
			cmp.Compare(a.role, b.role), cmp.Compare(a.reason, b.reason), cmp.Compare(a.matter, b.matter))
	}) {
		tallies = append(tallies, &apiv1.SignedTally{
			Scope: k.scope, Area: k.area, Role: string(k.role), Reason: string(k.reason), N: counts[k], Matter: k.matter,
		})
	}
	return tallies
}

func (g signer) year(ctx context.Context, s *selection, year int) (*apiv1.SignedYear, error) {
	d := s.departments[0]
	result, resultErr := s.mainResult(ctx, d)
	facts, factsErr := s.departmentFacts(ctx, d)
	if err := cmp.Or(resultErr, factsErr); err != nil {
		return nil, err
	}

	figures := &apiv1.SignedYear{
		Year: uint32(year), Headline: result.apiResult,
		Findings: countFindings("", evidence.ForPublication(facts.Findings(s.from, s.to, s.asOf))),
	}
	withholdSmall(figures, g.threshold)
	return figures, nil
}

func withholdSmall(figures *apiv1.SignedYear, threshold int) {
	itempaths.WithholdSmall(figures.Headline.Path, threshold)
	if basis := figures.Headline.Basis; int(basis.GetUsers()) < threshold {
		basis.Users = nil
	}
}
