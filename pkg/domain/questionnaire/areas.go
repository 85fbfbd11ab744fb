package questionnaire

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/pkg/domain/territory"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Areas divides Italy's regions into the five areas for which the national survey of 2025 reported its response rate.
var Areas = func() *territory.Partition {
	builtInPartitions, err := territory.PartitionsWith()
	areas, ok := builtInPartitions.Named(territory.Macro5)
	if err != nil || !ok {
		panic("questionnaire: cannot load the built-in grouping of Italy's regions into five areas: " + territory.Macro5)
	}
	return areas
}()

// AreaCode returns the code of the geographic area (see Areas) that contains a region, or "" if the region is unknown.
func AreaCode(region string) string {
	area, _ := Areas.Of(region)
	return area.Code
}

// countAreas returns, for each geographic area, how many organisations answered and how many residents they serve. It
// returns nil if the questionnaire also asks people, or if a respondent's id was lost in a restore from a backup.
func (s *State) countAreas(respondentIDs []string) []*eventv1.AreaTurnout {
	if !s.OfOrganisations() || slices.Contains(respondentIDs, "") {
		return nil
	}

	turnoutByArea := map[string]*eventv1.AreaTurnout{}
	for i, organisation := range s.Outside {
		if hasAnswered := slices.Contains(respondentIDs, OutsideID(i)); !hasAnswered {
			continue
		}

		area := AreaCode(organisation.Region)
		if turnoutByArea[area] == nil {
			turnoutByArea[area] = &eventv1.AreaTurnout{Area: area}
		}
		turnoutByArea[area].Answered++
		if !organisation.WithoutTerritory {
			turnoutByArea[area].Residents += uint64(organisation.Residents)
		}
	}

	byAreaCode := func(a, b *eventv1.AreaTurnout) int { return cmp.Compare(a.Area, b.Area) }
	return slices.SortedFunc(maps.Values(turnoutByArea), byAreaCode)
}
