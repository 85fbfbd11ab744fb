package evaluation

import (
	"context"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/initiative"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// labelledInitiative is an initiative with the history of its labels. A label classifies an initiative by scope,
// subject area and stage.
type labelledInitiative struct {
	id     string
	labels initiative.Labels
}

// usesLatestLabels reports whether all decisions of an initiative are classified by its latest label (scope, subject
// area and stage). Normally each decision keeps the label of its own time. The option exists only to reproduce
// statistics that an earlier version of Tavolo published.
func (s *selection) usesLatestLabels() bool { return s.Period.GetLatestLabels() && s.reader.IsPast() }

// readLabels returns a department's initiatives, sorted by id, each with the history of its labels (scope, subject area
// and stage). The result may be cached and must not be modified.
func (s *selection) readLabels(ctx context.Context, ws *store.Workspace) ([]labelledInitiative, error) {
	if !s.usesLatestLabels() {
		return store.Cached(ws, "labels", func() ([]labelledInitiative, error) { return selectLabels(ctx, ws) })
	}

	initiatives, err := selectLabels(ctx, ws)
	for i := range initiatives {
		history := initiatives[i].labels
		initiatives[i].labels = history[len(history)-1:] // keep only the latest label
	}
	return initiatives, err
}

// selectLabels reads every initiative's history of labels from the database, sorted by initiative id.
func selectLabels(ctx context.Context, ws *store.Workspace) (initiatives []labelledInitiative, err error) {
	query := tables.SQL("read labels", `SELECT initiative, since, at, scope, area, stage FROM label ORDER BY 1, 2`)
	var initiativeID string
	var labelledAtMilli int64
	var label initiative.Label
	columns := []any{&initiativeID, &label.Seq, &labelledAtMilli, &label.Scope, &label.Area, &label.Stage}
	err = query.Each(ctx, ws.DB, columns, func() error {
		if len(initiatives) == 0 || initiatives[len(initiatives)-1].id != initiativeID {
			initiatives = append(initiatives, labelledInitiative{id: initiativeID})
		}

		label.At = time.UnixMilli(labelledAtMilli).UTC()
		current := &initiatives[len(initiatives)-1]
		current.labels = append(current.labels, label)
		return nil
	})

	return initiatives, err
}

// findLabels returns the initiative with the given id and its labels (scope, subject area and stage). initiatives must
// be sorted by id. An unknown initiative gets a single empty label.
func findLabels(initiatives []labelledInitiative, id string) labelledInitiative {
	compareID := func(entry labelledInitiative, id string) int { return strings.Compare(entry.id, id) }
	i, found := slices.BinarySearchFunc(initiatives, id, compareID)
	if !found {
		return labelledInitiative{id: id, labels: initiative.Labels{{}}}
	}
	return initiatives[i]
}

// filtersByLabel reports whether the request filters initiatives by scope, subject area or stage.
func (s *selection) filtersByLabel() bool { return s.Scope != 0 || s.Area != 0 || s.Stage != 0 }

// matchesLabel reports whether an initiative's scope, subject area and stage pass the request's filters.
func (s *selection) matchesLabel(label initiative.Label) bool {
	return passesFilter(s.Scope, label.Scope) && passesFilter(s.Area, label.Area) && passesFilter(s.Stage, label.Stage)
}

// matchesInitiative applies the request's filters to an initiative. Its label (scope, subject area and stage) may have
// changed over time, so there are two results: whether any of its labels matches, and whether all of them match.
func (s *selection) matchesInitiative(candidate labelledInitiative) (matchesSomeLabel, matchesAllLabels bool) {
	if !passesFilter(s.Initiative, candidate.id) {
		return false, false
	}

	matchCount := 0
	for _, label := range candidate.labels {
		if s.matchesLabel(label) {
			matchCount++
		}
	}
	return matchCount > 0, matchCount == len(candidate.labels)
}
