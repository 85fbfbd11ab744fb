package export

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/releases"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Approval of the counts of people in an export before publication.
//
//	counts of people       people in a finding, ballots of a constituency: the threshold of the department, with several
//	                       departments the largest of theirs; compared with earlier exports
//	counts of departments  Table 3: no threshold nationally, threshold 3 if regions were selected
//	no approval            numbers of decisions, sessions, items and advice; the median role of a named department
//
// Without a call of Release, a document shows no counts of people.

// smallCells returns the highest threshold for small counts that any department in the document has now. An older
// initiative can still have a higher one.
func (e *Evaluation) smallCells() int {
	largest := 0
	for _, w := range e.Workspaces.GetWorkspaces() {
		if slices.ContainsFunc(e.Departments.GetRows(), func(r *apiv1.LedgerRow) bool { return r.Key == w.Id }) {
			largest = max(largest, cmp.Or(int(w.SmallCells), disclosure.People))
		}
	}
	return cmp.Or(largest, disclosure.People)
}

// Release decides which counts of people the document shows, and records them as published. Refusals:
// disclosure/difference, disclosure/other-table.
func (e *Evaluation) Release(ctx context.Context, store *releases.Store) error {
	var tables []releases.Table
	var findingIndexes []int
	for n, finding := range e.Findings.GetFindings() {
		if finding.People <= 0 { // the finding concerns no person
			continue
		}

		name := strings.Join([]string{
			"finding", finding.Workspace, finding.Code, finding.Item, strings.Join(finding.Decisions, " "),
			finding.At.AsTime().Format("2006-01-02T15:04:05.000Z"),
		}, "/")
		tables = append(tables, releases.Table{
			Name: name, Counts: disclosure.OneWay([]string{"people"}, []int{int(finding.People)}),
			Threshold: max(cmp.Or(int(finding.SmallCells), disclosure.People), e.smallCells()),
		})
		findingIndexes = append(findingIndexes, n)
	}

	shown, err := store.Publish(ctx, tables, disclosure.People)
	if err != nil {
		return err
	}

	e.releasedPeople = map[int]int{}
	for i, table := range shown {
		if n, ok := table.Shown("people"); ok {
			e.releasedPeople[findingIndexes[i]] = n
		}
	}

	return nil
}

// Release records the ballots of constituencies in the votes as published. disclosure.Vote has already decided
// which ones to show.
func (p *Published) Release(ctx context.Context, store *releases.Store) error {
	var tables []releases.Table
	for _, vote := range p.Votes {
		tallies := vote.Told.Parts
		if tallies == nil {
			continue
		}

		groups := slices.Sorted(maps.Keys(tallies))
		var counts [][]int
		for _, group := range groups {
			counts = append(counts, []int{tallies[group].For, tallies[group].Against, tallies[group].Abstain})
		}

		tables = append(tables, releases.Table{
			Name: "vote/" + vote.Workspace + "/" + vote.Decision, AsIs: true, Threshold: vote.SmallCells,
			Counts: disclosure.TwoWay(groups, []string{"yes", "no", "abstain"}, counts),
		})
	}

	_, err := store.Publish(ctx, tables, disclosure.People)
	return err
}

// Withhold removes the ballots of every vote, for callers without a store that records what was published.
func (p *Published) Withhold() {
	for i := range p.Votes {
		p.Votes[i].Told = disclosure.Figures{}
	}
}

// findHiddenOptions returns the options of Table 3 whose count of departments must be hidden, by item and option. The
// record yields no "do_not_know", so that zero is public.
func (e *Evaluation) findHiddenOptions() map[string]bool {
	hidden := map[string]bool{}
	if !e.Regional {
		return hidden
	}

	byItem := map[string][]string{}
	counts := map[string][]int{}
	for _, row := range e.Table3.GetRows() {
		if row.Evidenced == nil {
			continue
		}
		byItem[row.Item] = append(byItem[row.Item], row.Option)
		counts[row.Item] = append(counts[row.Item], int(row.Evidenced.N))
	}

	for item, options := range byItem {
		if item == "areas" { // departments can give several answers and there is no total, so each count is checked alone
			for i, option := range options {
				hidden[item+"/"+option] = counts[item][i] < disclosure.RegionalDepartments
			}
			continue
		}

		protected := disclosure.OneWay(options, counts[item], "do_not_know").Protect(disclosure.RegionalDepartments)
		for _, option := range options {
			_, isShown := protected.Shown(option)
			hidden[item+"/"+option] = !isShown
		}
	}

	return hidden
}

// HideSmall removes small counts of departments from Table 3 if regions were selected, so that no output can show
// them.
func (e *Evaluation) HideSmall() {
	e.hiddenOptions = e.findHiddenOptions()
	for _, row := range e.Table3.GetRows() {
		if e.hiddenOptions[row.Item+"/"+row.Option] {
			row.Evidenced, row.Sampled, row.Finite, row.WorstCase, row.Possible = nil, nil, nil, nil, nil
		}
	}
}
