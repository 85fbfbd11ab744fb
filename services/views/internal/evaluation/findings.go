package views

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Answers for evaluators that need more than the stored roles: Table 3, findings and figures. Findings and figures
// use readings (evidence_readings.go).

// getTable3 answers GetTable3.
func (v *Views) getTable3(ctx context.Context, q *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error) {
	s, err := v.newEvidenceQuery(ctx, &apiv1.ListRoleLedgerRequest{
		Workspace: q.Workspace, Period: q.Period, Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING,
	})
	if err != nil {
		return nil, err
	}

	if !evidence.UserView(s.who) {
		return nil, decider.Refuse("evidence/users-only")
	}

	departments, err := forEachDepartment(s.departments, func(d department) (evidence.Department, error) {
		return v.surveyAnswers(ctx, s, d)
	})
	if err != nil {
		return nil, err
	}

	received, leftOut, err := v.received(s, q.Least != 0 && q.Least != role.LeastIncluded)
	if err != nil {
		return nil, err
	}

	for _, d := range received {
		departments = append(departments, evidence.Department{Workspace: d.ID, Region: d.Region, Answers: &d.Table3})
	}

	population := int(q.Population)
	if population == 0 && !q.Regional && len(q.Period.GetRegions()) == 0 {
		population = evidence.Departments
	}

	t, err := evidence.Table3(departments, population, int(q.Least))
	if err != nil {
		return nil, err
	}

	declared, err := v.declaredShares(ctx, q, s)
	if err != nil {
		return nil, err
	}

	t.Declare(declared)
	rules, err := s.rules(ctx, v)
	if err != nil {
		return nil, err
	}

	out := &apiv1.GetTable3Response{
		Rules: rules, AsOf: timestamppb.New(s.asOf), KnownAt: v.knownAt(), Who: s.who, Departments: uint32(len(departments)),
		Population: uint32(population), TooFew: uint32(t.TooFew), Silent: uint32(t.Silent),
		ReceivedLeftOut: uint32(leftOut),
		Received: receivedMessages(received, func(d receivedDepartment) string {
			if d.Table3.TooFew {
				return ""
			}
			return d.Table3.Role
		}),
	}

	for _, r := range t.Rows {
		r.Departments = slices.DeleteFunc(r.Departments, func(id string) bool {
			return slices.ContainsFunc(received, func(d receivedDepartment) bool { return d.ID == id })
		})
		out.Rows = append(out.Rows, table3Row(&r))
	}

	return out, nil
}

// surveyAnswers answers the survey's questions about a department from the tables.
func (v *Views) surveyAnswers(ctx context.Context, s *evidenceQuery, d department) (evidence.Department, error) {
	one := evidence.Department{Workspace: d.workspace, Region: d.region}
	var err error
	if one.Planning, err = v.talliesOf(ctx, s, d); err != nil {
		return one, err
	}

	where, args := []string{"f.opened_at > 0", "f.opened_at <= ?"}, []any{s.asOf.UnixMilli()}
	if !s.from.IsZero() {
		where, args = append(where, "f.opened_at >= ?"), append(args, s.from.UnixMilli())
	}
	if !s.to.IsZero() {
		where, args = append(where, "f.opened_at < ?"), append(args, s.to.UnixMilli())
	}

	rows, err := v.read(d.workspace).QueryContext(ctx, `SELECT DISTINCT f.kind, f.strict, f.broad, f.unsaid, coalesce(g.area, 0) FROM facet f LEFT JOIN facet g ON g.key = f.initiative WHERE `+strings.Join(where, " AND "), args...)
	if err != nil {
		return one, err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		var kind eventv1.SessionKind
		var area eventv1.Area

		var strict, broad, unsaid bool
		if err := rows.Scan(&kind, &strict, &broad, &unsaid, &area); err != nil {
			return one, err
		}

		one.Met = true
		one.Tools = one.Tools || kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP
		if s.who == evidence.Broad && broad || s.who == evidence.Strict && strict {
			one.Engages = true
			if area != 0 && !slices.Contains(one.Areas, area) {
				one.Areas = append(one.Areas, area)
			}
		} else {
			one.Unsaid = one.Unsaid || unsaid
		}
	}

	slices.Sort(one.Areas)
	if err := rows.Err(); err != nil || one.Tools {
		return one, err
	}

	least, from, to := evidence.AskedStrict, int64(1), s.asOf.UnixMilli()
	if s.who == evidence.Broad {
		least = evidence.AskedBroad
	}
	if !s.from.IsZero() {
		from = s.from.UnixMilli()
	}
	if !s.to.IsZero() {
		to = min(to, s.to.UnixMilli()-1)
	}

	asked := `SELECT EXISTS (SELECT 1 FROM decision WHERE closed_at BETWEEN ? AND ? AND asked >= ?)`
	return one, v.read(d.workspace).QueryRowContext(ctx, asked, from, to, least).Scan(&one.Tools)
}

func table3Row(r *evidence.Row) *apiv1.Table3Row {
	m := &apiv1.Table3Row{Item: r.Item, Option: r.Option}
	if r.Evidenced != nil {
		m.Evidenced, m.Sampled, m.Missing, m.Possible = shareOf(*r.Evidenced), intervalOf(r.Sampled), uint32(r.Missing), boundsOf(*r.Possible)
	}
	if r.Declared != nil {
		m.Declared = shareOf(*r.Declared)
	}
	if r.Published != nil {
		m.Published, m.Printed = shareOf(r.Published.Share), r.Published.Printed
	}

	m.Departments = r.Departments
	if r.FromSurvey != nil {
		m.Difference = differenceOf(*r.FromSurvey, *r.Evidenced, r.Published.Share, true)
	}
	if r.Finite != nil {
		m.Finite = intervalOf(*r.Finite)
	}
	if r.Worst != nil {
		m.WorstCase = boundsOf(*r.Worst)
	}

	return m
}

func shareOf(s evidence.Share) *apiv1.TableShare {
	return &apiv1.TableShare{N: uint32(s.Part), Of: uint32(s.Whole), Percent: s.Percent()}
}

func boundsOf(b evidence.Bounds) *apiv1.TableInterval {
	return &apiv1.TableInterval{Low: b.Low.Percent(), High: b.High.Percent()}
}

func intervalOf(i evidence.Interval) *apiv1.TableInterval {
	low, high := i.Percent()
	return &apiv1.TableInterval{Low: low, High: high}
}

// listFindings answers ListFindings.
func (v *Views) listFindings(ctx context.Context, q *apiv1.ListFindingsRequest) (*apiv1.ListFindingsResponse, error) {
	s, err := v.newEvidenceQuery(ctx, &apiv1.ListRoleLedgerRequest{
		Workspace: q.Workspace, Period: q.Period, Initiative: q.Initiative, Scope: q.Scope, Area: q.Area, Stage: q.Stage,
		Kind: q.Kind,
	})
	if err != nil {
		return nil, err
	}

	rules, err := s.rules(ctx, v)
	if err != nil {
		return nil, err
	}

	out := &apiv1.ListFindingsResponse{Rules: rules, AsOf: timestamppb.New(s.asOf), KnownAt: v.knownAt()}
	readings, err := v.readingsOf(ctx, s)
	if err != nil {
		return nil, err
	}

	for n, d := range s.departments {
		found := readings[n].Findings(s.from, s.to, s.asOf)
		if q.Counted {
			out.Counts = append(out.Counts, countsOf(d.workspace, found)...)
			continue
		}

		replaced, err := v.replacements(ctx, d.workspace, found)
		if err != nil {
			return nil, err
		}

		thresholds := map[string]uint32{} // by initiative
		for i, f := range found {
			threshold, known := thresholds[f.Initiative]
			if !known {
				if threshold, err = v.smallCells(ctx, d.workspace, f.Initiative); err != nil {
					return nil, err
				}
				thresholds[f.Initiative] = threshold
			}

			out.Findings = append(out.Findings, &apiv1.FindingView{Replacement: replaced[i], Workspace: d.workspace,
				Code: string(f.Code), Decisions: f.Decisions, Item: f.Item, Initiative: f.Initiative, Groups: f.Groups,
				People: uint32(f.People), At: timestamp(f.At), Evidence: f.Evidence,
				SmallCells: threshold})
		}
	}

	slices.SortStableFunc(out.Counts, func(a, b *apiv1.FindingCount) int {
		return cmp.Or(cmp.Compare(slices.Index(evidence.Codes, evidence.Code(a.Code)), slices.Index(evidence.Codes, evidence.Code(b.Code))), cmp.Compare(b.N, a.N))
	})

	return out, nil
}

// countsOf counts the findings of a department by kind. found is sorted by kind.
func countsOf(workspace string, found []evidence.Finding) (all []*apiv1.FindingCount) {
	for _, f := range found {
		if last := len(all) - 1; last < 0 || all[last].Code != string(f.Code) {
			all = append(all, &apiv1.FindingCount{Workspace: workspace, Code: string(f.Code)})
		}
		all[len(all)-1].N++
	}
	return all
}

// getFigures answers GetFigures.
func (v *Views) getFigures(ctx context.Context, q *apiv1.GetFiguresRequest) (*apiv1.GetFiguresResponse, error) {
	if q.Workspace == "" && len(q.Period.GetDepartments()) == 0 {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	s, err := v.newEvidenceQuery(ctx, &apiv1.ListRoleLedgerRequest{
		Workspace: q.Workspace, Period: q.Period, Initiative: q.Initiative, Scope: q.Scope, Area: q.Area, Stage: q.Stage,
		Kind: q.Kind,
	})
	if err != nil {
		return nil, err
	}

	if !evidence.UserView(s.who) {
		return nil, decider.Refuse("evidence/users-only")
	}

	readings, err := v.readingsOf(ctx, s)
	if err != nil {
		return nil, err
	}

	for i := range readings {
		readings[i] = s.visibleReading(readings[i], true)
	}

	f := evidence.JoinDepartments(readings...).Figures(s.who, s.from, s.to, s.asOf)
	var divergent []evidence.Share
	for _, r := range readings {
		divergent = append(divergent, r.Success(s.who, s.from, s.to).Divergent)
	}

	_, interval, method := evidence.Clustered(divergent)
	out := &apiv1.GetFiguresResponse{ConditionalMethod: method,
		AsOf: timestamppb.New(s.asOf), KnownAt: v.knownAt(), Success: shareOf(f.Success.All),
		ConditionalSuccess: shareOf(f.Success.Divergent), ConditionalInterval: intervalOf(interval), Enough: f.Success.Enough,
		Divergent: f.Success.Decisions,
		Seconds:   shareOf(f.Voice.Seconds), Turns: shareOf(f.Voice.Turns), Gini: f.Voice.Gini,
		Agenda: shareOf(f.Agenda.Decided), Refused: shareOf(f.Agenda.Refused), RefusedOthers: shareOf(f.Agenda.RefusedOthers), RefusedItems: f.Agenda.RefusedItems,
		Answered: shareOf(f.Responsiveness.Answered), Pending: uint32(f.Responsiveness.Pending), Adopted: uint32(f.Responsiveness.Adopted), Partly: uint32(f.Responsiveness.Partly), AdviceRefused: uint32(f.Responsiveness.Refused), MedianDays: f.Responsiveness.MedianDays,
		Implemented: shareOf(f.Implementation.Done), Overdue: f.Implementation.Overdue, ImplementationRefused: f.Implementation.Refused, MedianDelay: f.Implementation.MedianDelay, WithDate: uint32(f.Implementation.WithDate), DueLater: uint32(f.Implementation.Pending),
		Changed: shareOf(f.Changes.Traced), ChangedDecisions: f.Changes.Decisions,
	}

	out.Pivotal, out.MedianPower, out.WithPower, out.WithoutPower = shareOf(f.Reach.Pivotal), f.Reach.MedianPower, uint32(f.Reach.WithPower), uint32(f.Reach.WithoutPower)
	out.MedianMargin, out.WithMargin = f.Reach.MedianMargin, uint32(f.Reach.WithMargin)
	out.DaysToAdmission, out.Admitted, out.DaysToAdmissionOthers, out.AdmittedOthers = f.Agenda.DaysToAdmission, uint32(f.Agenda.Admitted), f.Agenda.DaysToAdmissionOthers, uint32(f.Agenda.AdmittedOthers)
	if ratio, measured := f.Voice.Ratio(); measured {
		out.Voice = &ratio
	}
	if q.Period.GetForEvaluators() {
		out.Divergent, out.BallotsWithheld = nil, true
	}
	if q.Workspace == "" { // ids are unique only within a workspace
		out.Divergent, out.RefusedItems, out.Overdue, out.ImplementationRefused, out.ChangedDecisions = nil, nil, nil, nil, nil
	}

	return out, nil
}
