package evidence

import (
	"cmp"

	"tavolo/pkg/domain/aggregate"
)

// changedOutcomeFindings returns one finding for all corrections that mattered, also if a later one undid them.
func changedOutcomeFindings(d *aggregate.Aggregate) []Finding {
	finding := newFinding(OutcomeChanged, d)
	for _, comparison := range d.Decision.Comparisons {
		// A struck outcome has neither item nor time.
		finding.Item, finding.At = cmp.Or(comparison.Item, finding.Item), comparison.Fact.Event.OccurredAt.AsTime()
		if comparison.Change != nil || comparison.RaisesRole {
			finding.Evidence = append(finding.Evidence, comparison.Fact.Seq)
		}
	}
	if finding.Evidence == nil {
		return nil
	}

	finding.Initiative = initiativeOf(d.ID)
	return []Finding{finding}
}
