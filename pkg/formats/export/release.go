package export

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file applies small-cell suppression to an export before it is published:
//
//   - Counts of people (in a finding, or the ballots of a constituency) use the department's threshold, or the highest
//     threshold if there are several departments. They are also compared with earlier exports.
//   - Counts of departments (Table 3) have no threshold, because other tables name each department with its role.
//   - Counts of decisions, sessions, items and advice are never suppressed.
//
// Until Release is called, a document shows no counts of people.

// defaultThreshold is the smallest count of people that may be published, unless a department sets its own.
const defaultThreshold = disclosure.People

// tablesPerRequest keeps a request below the limit of a NATS message. The list accepts or refuses each request whole.
const tablesPerRequest = 10_000

// ReleaseFunc adds tables to the list of published counts (package publishedcounts).
type ReleaseFunc func(context.Context, *peoplev1.ReleaseRequest) error

func (release ReleaseFunc) all(ctx context.Context, tables []*peoplev1.CountTable) error {
	for batch := range slices.Chunk(tables, tablesPerRequest) {
		if err := release(ctx, &peoplev1.ReleaseRequest{Tables: batch}); err != nil {
			return err
		}
	}
	return nil
}

// smallCellThreshold returns the smallest number of people that the export may show as a count. Each department
// (workspace) has its own setting, and the highest applies. The result does not include the threshold of an individual
// vote or finding, which can be higher.
func (e *Evaluation) smallCellThreshold() int {
	highest := 0
	for _, workspace := range e.Workspaces.GetWorkspaces() {
		isThisWorkspace := func(row *apiv1.LedgerRow) bool { return row.Key == workspace.Id }
		if slices.ContainsFunc(e.Departments.GetRows(), isThisWorkspace) {
			highest = max(highest, cmp.Or(int(workspace.SmallCells), defaultThreshold))
		}
	}
	return cmp.Or(highest, defaultThreshold)
}

// Release runs the privacy check on the findings (procedural irregularities) before they are exported. Each finding has
// a number of people affected, and Release decides whether the export may show that number.
//
// The list remembers the numbers that were shown. Release fails with disclosure/difference or disclosure/other-table if
// comparing this export with an earlier one could identify people.
func (e *Evaluation) Release(ctx context.Context, release ReleaseFunc) error {
	var tables []*peoplev1.CountTable
	shownPeople := map[int]int{}
	for i, finding := range e.Findings.GetFindings() {
		if finding.People <= 0 {
			continue
		}

		// The list accepts only named tables, so this finding needs a unique table name.
		tableName := strings.Join([]string{
			"finding", finding.Workspace, finding.Code, finding.Item, strings.Join(finding.Decisions, " "),
			finding.At.AsTime().Format("2006-01-02T15:04:05.000Z"),
		}, "/")
		findingMinPeople := cmp.Or(int(finding.SmallCells), defaultThreshold)
		minPeople := max(findingMinPeople, e.smallCellThreshold())
		tables = append(tables, &peoplev1.CountTable{
			Name: tableName, Columns: []string{"people"}, Counts: []uint32{uint32(finding.People)}, Threshold: uint32(minPeople),
		})
		if int(finding.People) >= minPeople {
			shownPeople[i] = int(finding.People)
		}
	}

	if err := release.all(ctx, tables); err != nil {
		return err
	}

	e.releasedPeople = shownPeople
	return nil
}

// Release must be called before the votes are exported. It records each vote's totals by constituency (stakeholder
// group) in the list. Later exports are checked against this record, because comparing two exports could reveal a ballot.
func (p *Published) Release(ctx context.Context, release ReleaseFunc) error {
	var tables []*peoplev1.CountTable
	for _, vote := range p.Votes {
		talliesByGroup := vote.Told.Parts
		if len(talliesByGroup) == 0 {
			continue
		}

		groups := slices.Sorted(maps.Keys(talliesByGroup))
		var counts []uint32
		for _, group := range groups {
			tally := talliesByGroup[group]
			counts = append(counts, uint32(tally.For), uint32(tally.Against), uint32(tally.Abstain))
		}

		tables = append(tables, &peoplev1.CountTable{
			Name: "vote/" + vote.Workspace + "/" + vote.Decision, Threshold: uint32(vote.SmallCells),
			Rows: groups, Columns: []string{"yes", "no", "abstain"}, Counts: counts,
			AsIs: true, // disclosure.Vote has already removed the small counts
		})
	}

	return release.all(ctx, tables)
}

// Withhold removes the totals from every vote. Totals may be exported only after Published.Release has recorded them
// for later privacy checks. Call Withhold instead if the caller cannot make that record.
func (p *Published) Withhold() {
	for i := range p.Votes {
		p.Votes[i].Told = disclosure.Figures{}
	}
}
