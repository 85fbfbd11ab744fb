package evaluation

import (
	"context"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

type yearAndMatter struct {
	year   int
	matter eventv1.Matter
}

type departmentYears struct {
	id    string
	parts map[yearAndMatter][]*apiv1.RowPart
	// lastKnown is the last year in which the lack of parts means that there was no decision.
	lastKnown int
}

// countYears says nothing that the same request for each single year would not, to any reader.
func (s *selection) countYears(ctx context.Context, wanted *apiv1.YearsWanted) (counts []*apiv1.YearCounts, err error) {
	if wanted == nil {
		return nil, nil
	}

	matters := slices.DeleteFunc(decision.Matters(), func(m eventv1.Matter) bool { return !passesFilter(wanted.Matter, m) })
	allYears := *s
	allYears.years, allYears.readsSince = yearSpan{}, time.Time{}
	departments, err := mapDepartments(ctx, s, func(ctx context.Context, d department) (departmentYears, error) {
		return allYears.yearsOf(ctx, d, matters)
	})
	if err != nil {
		return nil, err
	}
	for _, file := range s.leftOut { // a file that lacks the period can still have the years
		departments = append(departments, s.signedYears(file, matters))
	}

	for _, year := range latestYears(departments, s.lastYear(), wanted.Latest) {
		count := &apiv1.YearCounts{Year: uint32(year)}
		for _, d := range departments {
			if year > d.lastKnown {
				continue
			}
			for _, matter := range matters {
				count.Rows = append(count.Rows, &apiv1.YearRow{Workspace: d.id, Matter: matter, Parts: d.parts[yearAndMatter{year, matter}]})
			}
		}
		counts = append(counts, count)
	}
	return counts, nil
}

func (s *selection) lastYear() int { return s.periodEnd().In(italy.Zone).Year() }

func latestYears(departments []departmentYears, last int, limit uint32) []int {
	hasDecisions := map[int]bool{}
	for _, d := range departments {
		for key, parts := range d.parts {
			if len(parts) > 0 && key.year <= last {
				hasDecisions[key.year] = true
			}
		}
	}

	years := slices.Sorted(maps.Keys(hasDecisions))
	if limit > 0 && limit < uint32(len(years)) {
		return years[len(years)-int(limit):]
	}
	return years
}

func (s *selection) yearsOf(ctx context.Context, d department, matters []eventv1.Matter) (departmentYears, error) {
	if d.signed != nil {
		return s.signedYears(d.signed.file, matters), nil
	}
	facts, err := s.departmentFacts(ctx, d)
	if err != nil {
		return departmentYears{}, err
	}

	years := departmentYears{id: d.ID, parts: map[yearAndMatter][]*apiv1.RowPart{}, lastKnown: s.lastYear()}
	for _, matter := range matters {
		for year, parts := range facts.PartsByYear(s.stakeholders, matter, s.asOf) {
			key := yearAndMatter{year, matter}
			for _, part := range parts {
				years.parts[key] = append(years.parts[key], partCounts(part))
			}
		}
	}
	return years, nil
}

func (s *selection) signedYears(file *regioninbox.Department, matters []eventv1.Matter) departmentYears {
	years := departmentYears{id: file.ID, parts: map[yearAndMatter][]*apiv1.RowPart{}}
	if file.SummaryOnly() || !s.isAnsweredBy(file, needs{year: true, decisions: s.onlyPublic}) {
		return years
	}
	view := slices.IndexFunc(file.Detail.Views, func(view *apiv1.SignedView) bool { return view.Who == s.stakeholders })
	if view < 0 {
		return years
	}

	for _, signed := range file.Detail.Views[view].Years {
		for _, row := range signed.Headline.FirstPage.GetRows() {
			years.lastKnown = file.SignedAt.In(italy.Zone).Year()
			if isWholeRecord := signed.Year == 0; isWholeRecord || !slices.Contains(matters, row.Matter) {
				continue
			}

			key := yearAndMatter{int(signed.Year), row.Matter}
			for _, part := range row.Parts {
				years.parts[key] = append(years.parts[key], &apiv1.RowPart{Kind: part.Kind, Decisions: part.Decisions, Results: part.Results})
			}
		}
	}
	return years
}
