package evidence

import "tavolo/pkg/domain/aggregate"

// changedOutcomeFindings returns one finding for all corrections that mattered, also if a later one undid them.
func changedOutcomeFindings(d *aggregate.Aggregate) []Finding {
	finding := newFinding(OutcomeChanged, d)
	for _, comparison := range d.Decision.Comparisons {
		finding.Item, finding.At = comparison.Item, comparison.Fact.Event.OccurredAt.AsTime() // a struck outcome has neither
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
