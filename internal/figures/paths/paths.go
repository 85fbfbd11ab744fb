// Package paths adds up and redacts the paths of agenda items as the API carries them (docs/rules/earlier-figures.md, "The
// path"), so that a department counts the same whether it is on this server or in a signed file.
package paths

import (
	"cmp"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Sum adds up the paths of several departments. It skips nil paths.
func Sum(paths ...*apiv1.Path) *apiv1.Path {
	sum := &apiv1.Path{}
	months := map[string]*apiv1.PathMonth{}
	for _, path := range paths {
		sum.All = addSteps(sum.All, path.GetAll())
		sum.Users = addSteps(sum.Users, path.GetUsers())
		sum.Others = addSteps(sum.Others, path.GetOthers())
		sum.DepartmentsWithoutSides += path.GetDepartmentsWithoutSides()

		for _, month := range path.GetMonths() {
			if months[month.Month] == nil {
				months[month.Month] = &apiv1.PathMonth{Month: month.Month}
				sum.Months = append(sum.Months, months[month.Month])
			}
			months[month.Month].Meetings += month.Meetings
		}
	}

	slices.SortFunc(sum.Months, func(a, b *apiv1.PathMonth) int { return cmp.Compare(a.Month, b.Month) })
	return sum
}

// OfHeadlines adds up the paths of the headlines.
func OfHeadlines(headlines []*apiv1.Headline) *apiv1.Path {
	var paths []*apiv1.Path
	for _, headline := range headlines {
		paths = append(paths, headline.Path)
	}
	return Sum(paths...)
}

func addSteps(sum, steps []*apiv1.PathStep) []*apiv1.PathStep {
	for _, step := range steps {
		i := slices.IndexFunc(sum, func(s *apiv1.PathStep) bool { return s.Code == step.Code })
		if i < 0 {
			i, sum = len(sum), append(sum, &apiv1.PathStep{Code: step.Code})
		}
		sum[i].Reached += step.Reached
		sum[i].Waiting += step.Waiting
		sum[i].Lost += step.Lost
	}
	return sum
}

// WithholdSides removes from one department's path who raised the items.
func WithholdSides(path *apiv1.Path) {
	if path != nil {
		path.Users, path.Others, path.DepartmentsWithoutSides = nil, nil, 1
	}
}

// WithholdSmall prepares one department's path for readers outside it. If a side raised some items, but fewer than the
// threshold for small cells, the path could tell one person's story, and both sides are withheld.
func WithholdSmall(path *apiv1.Path, threshold int) {
	if HasSmallSide(path, threshold) {
		WithholdSides(path)
	}
}

// HasSmallSide reports whether service users or the others raised some items, but fewer than the threshold.
func HasSmallSide(path *apiv1.Path, threshold int) bool {
	isSmall := func(steps []*apiv1.PathStep) bool { return Raised(steps) > 0 && int(Raised(steps)) < threshold }
	return isSmall(path.GetUsers()) || isSmall(path.GetOthers())
}

// Raised returns the number of items with which the steps begin.
func Raised(steps []*apiv1.PathStep) uint32 {
	if len(steps) == 0 {
		return 0
	}
	return steps[0].Reached
}
