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

// This file applies small-cell suppression to an export before it is published:
//
//   - Counts of people (in a finding, or the ballots of a constituency) use the department's threshold, or the highest
//     threshold if there are several departments. They are also compared with earlier exports.
//   - Counts of departments (Table 3) have no threshold nationally, and a threshold of 3 if regions were selected.
//   - Counts of decisions, sessions, items and advice, and a department's median role, are never suppressed.
//
// Until Release is called, a document shows no counts of people.

// defaultThreshold is the smallest count of people that may be published, unless a department sets its own.
const defaultThreshold = disclosure.People

// smallCellThreshold returns the smallest number of people that the export may show as a count. Each department
// (workspace) has its own setting, and the highest applies. An older initiative can still require a higher threshold.
func (e *Evaluation) smallCellThreshold() int {
	highest := 0
	for _, workspace := range e.Workspaces.GetWorkspaces() {
		isThisWorkspace := func(row *apiv1.LedgerRow) bool { return row.Key == workspace.Id }
		if slices.ContainsFunc(e.Departments.GetRows(), isThisWorkspace) { // the department is part of the export
			threshold := cmp.Or(int(workspace.SmallCells), defaultThreshold)
			highest = max(highest, threshold)
		}
	}
	return cmp.Or(highest, defaultThreshold)
}

// Release decides, for each finding (procedural irregularity), whether the export may show the number of people
// affected. It records the shown numbers in store, so that later exports can be checked against them. It fails
// (disclosure/difference or disclosure/other-table) if a comparison with earlier exports could identify people.
func (e *Evaluation) Release(ctx context.Context, store *releases.Store) error {
	var tables []releases.Table
	var findingIndexes []int // the finding that each table was made from
	for i, finding := range e.Findings.GetFindings() {
		if finding.People <= 0 { // the finding concerns no person
			continue
		}

		// The store checks tables, so each finding becomes a table with a single count.
		name := strings.Join([]string{
			"finding", finding.Workspace, finding.Code, finding.Item, strings.Join(finding.Decisions, " "),
			finding.At.AsTime().Format("2006-01-02T15:04:05.000Z"),
		}, "/")
		counts := disclosure.OneWay([]string{"people"}, []int{int(finding.People)})
		findingThreshold := cmp.Or(int(finding.SmallCells), defaultThreshold)
		threshold := max(findingThreshold, e.smallCellThreshold())
		tables = append(tables, releases.Table{Name: name, Counts: counts, Threshold: threshold})
		findingIndexes = append(findingIndexes, i)
	}

	protectedTables, err := store.Publish(ctx, tables, defaultThreshold)
	if err != nil {
		return err
	}

	e.releasedPeople = map[int]int{}
	for i, table := range protectedTables {
		if people, isShown := table.Shown("people"); isShown {
			e.releasedPeople[findingIndexes[i]] = people
		}
	}

	return nil
}

// Release records in store that each vote's totals by constituency (stakeholder group) have been published. Later
// exports are checked against this record, because comparing two exports could reveal a ballot.
func (p *Published) Release(ctx context.Context, store *releases.Store) error {
	var tables []releases.Table
	for _, vote := range p.Votes {
		talliesByGroup := vote.Told.Parts // Told has only the totals that may be published
		if talliesByGroup == nil {
			continue
		}

		groups := slices.Sorted(maps.Keys(talliesByGroup))
		var counts [][]int
		for _, group := range groups {
			tally := talliesByGroup[group]
			counts = append(counts, []int{tally.For, tally.Against, tally.Abstain})
		}

		tables = append(tables, releases.Table{
			Name: "vote/" + vote.Workspace + "/" + vote.Decision, Threshold: vote.SmallCells,
			AsIs:   true, // suppress nothing more, because disclosure.Vote has already removed the small counts
			Counts: disclosure.TwoWay(groups, []string{"yes", "no", "abstain"}, counts),
		})
	}

	_, err := store.Publish(ctx, tables, defaultThreshold)
	return err
}

// Withhold removes the totals from every vote. Use it instead of Release if publications cannot be recorded.
func (p *Published) Withhold() {
	for i := range p.Votes {
		p.Votes[i].Told = disclosure.Figures{} // Told holds the publishable totals
	}
}

// findHiddenOptions decides which answers in Table 3 of the survey must be suppressed because too few departments gave
// them. The keys of the result have the form "question/answer". Nothing is suppressed in a national export.
func (e *Evaluation) findHiddenOptions() map[string]bool {
	hidden := map[string]bool{}
	if !e.Regional {
		return hidden
	}

	answersByQuestion := map[string][]string{}
	countsByQuestion := map[string][]int{}
	for _, row := range e.Table3.GetRows() {
		if row.Evidenced == nil { // the recorded decisions cannot answer this question
			continue
		}
		answersByQuestion[row.Item] = append(answersByQuestion[row.Item], row.Option)
		countsByQuestion[row.Item] = append(countsByQuestion[row.Item], int(row.Evidenced.N))
	}

	const minDepartments = disclosure.RegionalDepartments
	for question, answers := range answersByQuestion {
		counts := countsByQuestion[question]
		// This question allows several answers, so its counts have no total and each can be checked separately.
		if question == "areas" {
			for i, answer := range answers {
				hidden[question+"/"+answer] = counts[i] < minDepartments
			}
			continue
		}

		const alwaysZero = "do_not_know" // recorded decisions never give this answer
		protected := disclosure.OneWay(answers, counts, alwaysZero).Protect(minDepartments)
		for _, answer := range answers {
			_, isShown := protected.Shown(answer)
			hidden[question+"/"+answer] = !isShown
		}
	}

	return hidden
}

// HideSmall removes the small counts of departments from e.Table3, so that no output format can show them. It does so
// only if the export is limited to some regions.
func (e *Evaluation) HideSmall() {
	e.hiddenOptions = e.findHiddenOptions()
	for _, row := range e.Table3.GetRows() {
		if e.hiddenOptions[row.Item+"/"+row.Option] {
			row.Evidenced = nil // the count and share of departments
			// These intervals are computed from the count, and would reveal it.
			row.Sampled, row.Finite, row.WorstCase, row.Possible = nil, nil, nil, nil
		}
	}
}
