package views

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// declaredShares returns what directors declared in a survey that ended in the period: the one with the most answers to
// the questions of Table 3. It returns nil for a single department.
func (v *Views) declaredShares(
	ctx context.Context, q *apiv1.GetTable3Request, s *evidenceQuery,
) (best map[evidence.DeclaredKey]evidence.Share, err error) {
	if q.Workspace != "" {
		return nil, nil
	}

	// The research team can belong to another region than the organisations.
	workspaces, err := v.ready(ctx, "", 0, false)
	if err != nil {
		return nil, err
	}

	most, in := 0, declaredIn(q, s, len(workspaces))
	for _, ws := range workspaces {
		all, err := v.folds(ctx, ws, aggregate.Questionnaire, "")
		if err != nil {
			return nil, err
		}

		for _, a := range all {
			x := a.Questionnaire
			ended := x.Over(s.asOf) && !x.ClosesAt.After(s.asOf) && !x.ClosesAt.Before(s.from) &&
				(s.to.IsZero() || x.ClosesAt.Before(s.to))
			if !ended {
				continue
			}

			shares, answers := evidence.Declared(x, in), 0
			for _, share := range shares {
				answers = max(answers, share.Whole)
			}

			if answers > most {
				best, most = shares, answers
			}
		}
	}

	return best, nil
}

// declaredIn returns which organisations belong to the departments of a request, or nil if all do. all is the number of
// departments in this Tavolo. A territory has all organisations of its regions, also those that do not use Tavolo.
func declaredIn(q *apiv1.GetTable3Request, s *evidenceQuery, all int) func(questionnaire.Recipient) bool {
	if regional := q.Regional || len(q.Period.GetRegions()) > 0; !regional && len(s.departments) == all {
		return nil
	} else if !regional {
		return func(r questionnaire.Recipient) bool {
			return slices.ContainsFunc(s.departments, func(d department) bool { return d.workspace == r.Department })
		}
	}

	regions := slices.Clone(q.Period.GetRegions())
	for _, d := range s.departments {
		regions = append(regions, d.region)
	}

	return func(r questionnaire.Recipient) bool {
		region, known := territory.Find(r.Region)
		return known && slices.ContainsFunc(regions, func(written string) bool {
			in, _ := territory.Find(written)
			return in.Code == region.Code || in.Code == region.Within
		})
	}
}
