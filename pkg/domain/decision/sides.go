package decision

import (
	"maps"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// CountsSides reports whether it matters under a rule for which side a voter sits.
func CountsSides(rule *eventv1.Rule) bool {
	return len(rule.GetConstituencies()) > 0 || len(rule.GetRequires()) > 0 ||
		len(rule.GetQuorum().GetConstituencies()) > 0
}

// HasFiguresBySide reports whether members and the public get numbers by side under a rule. They get them only where the
// outcome depends on them.
func HasFiguresBySide(rule *eventv1.Rule) bool { return CountsSides(rule) && !WithoutVote(rule) }

// ReleasesFiguresBySide reports whether a vote has closed under such a rule, and the state has the sides that it counted.
func (s *State) ReleasesFiguresBySide() bool {
	return s.Phase == Closed && HasFiguresBySide(s.Charter.GetRule()) && !s.CountsHiddenSides()
}

// NeededSides returns the sides whose votes or presence a rule needs, sorted. It omits the part of a double majority that
// has everyone else.
func NeededSides(rule *eventv1.Rule) []string {
	sides := slices.Clone(rule.GetRequires())
	sides = slices.AppendSeq(sides, maps.Keys(rule.GetQuorum().GetConstituencies()))
	for _, part := range rule.GetConstituencies() {
		if part != partOfOthers(rule) {
			sides = append(sides, part.Of...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(sides)))
}

// OnlySomeSidesVote reports whether a person's side decides whether they have a vote.
func OnlySomeSidesVote(charter *eventv1.Charter) bool {
	return len(charter.GetElectorate().GetConstituencies()) > 0
}

// TotalWithoutSides adds up head counts into one that names no constituency.
func TotalWithoutSides(counts []*eventv1.ConstituencyCount) []*eventv1.ConstituencyCount {
	if len(counts) == 0 {
		return nil
	}

	total := &eventv1.ConstituencyCount{}
	for _, count := range counts {
		total.People += count.People
	}

	return []*eventv1.ConstituencyCount{total}
}

// UnnamedWithoutSides is TotalWithoutSides for the people whom imported minutes count but do not name.
func UnnamedWithoutSides(peopleBySide map[string]uint32) map[string]uint32 {
	if len(peopleBySide) == 0 {
		return nil
	}

	total := map[string]uint32{}
	for _, people := range peopleBySide {
		total[""] += people
	}

	return total
}
