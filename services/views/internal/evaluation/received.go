package views

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/figurefiles"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// receivedDepartment is a department of another machine, with its figures for the requested view of the users.
type receivedDepartment struct {
	figurefiles.Department
	figurefiles.Figures
	asOf  time.Time
	rules string
}

// received returns the departments of other machines that a request counts, sorted by name. leftOut counts those that
// it does not count, because their figures are about the whole record and the request is only about a part of it.
func (v *Views) received(s *evidenceQuery, part bool) (all []receivedDepartment, leftOut int, err error) {
	if !s.Period.GetOtherMachines() || s.Workspace != "" || v.figures == "" {
		return nil, 0, nil
	}

	files, damaged, err := figurefiles.Received(v.figures)
	if len(damaged) > 0 {
		v.logger.Warn("views: figures of other machines are damaged and not counted", "files", damaged)
	}
	if err != nil {
		return nil, 0, err
	}

	// A later file replaces an earlier one, so it cannot answer for the record as it was known earlier.
	part = part || !s.from.IsZero() || !s.to.IsZero() || v.present != nil
	for _, f := range files {
		for _, d := range f.Departments {
			figures, known := d.Figures[s.who]
			switch {
			case !known || !liesIn(d.Region, s.Period.GetRegions()) || v.runner(d.ID) != nil:
			case part || f.AsOf.After(s.asOf):
				leftOut++
			default:
				all = append(all, receivedDepartment{d, figures, f.AsOf, f.Rules})
			}
		}
	}

	slices.SortFunc(all, func(a, b receivedDepartment) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})

	return all, leftOut, nil
}

// aggregate returns the department as the levels above the workspace count it.
func (d receivedDepartment) aggregate() evidence.Aggregate {
	return evidence.Aggregate{
		Key: d.ID, TooFew: d.Median == "", Summary: role.Summary{Role: cmp.Or(d.Median, role.Other)},
	}
}

// liesIn reports whether a region is one of others or lies within one. Without others, every region does.
func liesIn(region string, others []string) bool {
	r, known := territory.Find(region)
	return len(others) == 0 || known && slices.ContainsFunc(others, func(written string) bool {
		other, _ := territory.Find(written)
		return other.Code == r.Code || other.Code == r.Within
	})
}

// receivedMessages lists departments with the role that a response counts.
func receivedMessages(
	departments []receivedDepartment, counted func(receivedDepartment) string,
) (all []*apiv1.ReceivedDepartment) {
	for i, d := range departments {
		name, region := cmp.Or(d.Name, d.ID), d.Region
		if i > 0 && departments[i-1].Name == d.Name || i+1 < len(departments) && departments[i+1].Name == d.Name {
			name += " " + d.ID
		}
		if r, known := territory.Find(region); known {
			region = r.It
		}
		all = append(all, &apiv1.ReceivedDepartment{
			Id: d.ID, Name: name, Region: region, AsOf: timestamppb.New(d.asOf), Rules: d.rules, Role: counted(d),
		})
	}

	return all
}
