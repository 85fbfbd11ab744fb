package evaluation

import (
	"context"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/views/internal/store"
)

// labelledInitiative is an initiative with the history of its labels. A label classifies an initiative by scope,
// subject area and stage.
type labelledInitiative struct {
	id           string
	labelHistory initiative.ClassificationHistory
}

// The result may be cached and must not be modified.
func readInitiatives(ctx context.Context, ws *store.Workspace) ([]labelledInitiative, error) {
	return store.Cached(ws, "labels", func() ([]labelledInitiative, error) { return selectInitiatives(ctx, ws) })
}

// isOfGroup is an SQL condition on the column initiative that every row meets. With it SQLite seeks the rows of each
// group, so the query log reports no table scan for a screen that needs all groups.
const isOfGroup = `initiative IN (SELECT key FROM aggregate WHERE kind = 'initiative')`

func selectInitiatives(ctx context.Context, ws *store.Workspace) (initiatives []labelledInitiative, err error) {
	query := sqlq.On(ctx, ws.DB).Query(`SELECT initiative, since, at, scope, area, stage, advises FROM label
		WHERE ` + isOfGroup + ` ORDER BY 1, 2`)
	var initiativeID string
	var labelledAtMilli int64
	var label initiative.Classification
	columns := []any{&initiativeID, &label.Seq, &labelledAtMilli, &label.Scope, &label.Area, &label.Stage, &label.Advises}
	err = query.EachInto(columns, func() error {
		if len(initiatives) == 0 || initiatives[len(initiatives)-1].id != initiativeID {
			initiatives = append(initiatives, labelledInitiative{id: initiativeID})
		}

		label.At = time.UnixMilli(labelledAtMilli).UTC()
		current := &initiatives[len(initiatives)-1]
		current.labelHistory = append(current.labelHistory, label)
		return nil
	})

	return initiatives, err
}

// An unknown initiative gets a single empty label.
func findInitiative(initiatives []labelledInitiative, id string) labelledInitiative {
	compareID := func(entry labelledInitiative, id string) int { return strings.Compare(entry.id, id) }
	i, found := slices.BinarySearchFunc(initiatives, id, compareID)
	if !found {
		return labelledInitiative{id: id, labelHistory: initiative.ClassificationHistory{{}}}
	}
	return initiatives[i]
}

func (s *selection) filtersByLabel() bool { return s.Scope != 0 || s.Area != 0 || s.Stage != 0 }

func (s *selection) matchesScopeAreaStage(class initiative.Classification) bool {
	return passesFilter(s.Scope, class.Scope) && passesFilter(s.Area, class.Area) && passesFilter(s.Stage, class.Stage)
}

// matchesInitiative applies the request's filters to an initiative. The initiative's scope, subject area and stage may
// have changed over time, so there are two results: whether it matched at some time, and whether it always matched.
func (s *selection) matchesInitiative(candidate labelledInitiative) (everMatched, alwaysMatched bool) {
	if !passesFilter(s.Initiative, candidate.id) {
		return false, false
	}

	matchCount := 0
	for _, classification := range candidate.labelHistory {
		if s.matchesScopeAreaStage(classification) {
			matchCount++
		}
	}
	return matchCount > 0, matchCount == len(candidate.labelHistory)
}
