package evidence

import (
	"maps"
	"slices"

	"tavolo/pkg/domain/role"
)

// This file summarizes the roles in many decisions as counts and a median role (see package role).

// Aggregate is a statistical summary of the roles (none, consultative or decisive) that one person or group had in many
// decisions. It holds the median role and the counts behind it. The name is unrelated to event sourcing.
type Aggregate struct {
	role.Summary
	// Key labels this statistical summary with what its decisions have in common, for example their session.
	Key string
	// BestDecision is the latest decision in which the person or group had their strongest role, and WorstDecision the
	// latest in which they had their weakest role. Each is "workspace/id", or empty if there is none.
	BestDecision, WorstDecision string
	// Decisions lists all summarized decisions as "workspace/id", sorted. It includes those with unusable data.
	Decisions []string
	// Reasons counts the usable decisions of this summary by why the person or group had their role.
	Reasons map[role.Reason]int
	// TooFew is true if there are too few usable decisions for a median. The role is then Other.
	TooFew bool
}

// Summarize computes the median of the roles (none < consultative < decisive) that one person or group had in many
// decisions. Each line gives their role in one decision. key labels the result. One usable decision is enough
// for a median.
func Summarize(key string, lines []Line) Aggregate {
	weighted := make([]role.Weighted, len(lines))
	ids := make([]string, len(lines))
	reasons := map[role.Reason]int{}
	for i, line := range lines {
		if isUsable := !line.Reason.Excludes(); isUsable {
			reasons[line.Reason]++
		}
		weighted[i] = role.Weighted{Role: line.Role, Reason: line.Reason}
		ids[i] = line.Workspace + "/" + line.Decision
	}

	slices.Sort(ids)

	const minIncluded = 1
	medianSummary := role.Median(weighted, minIncluded)
	return Aggregate{
		Key: key, Summary: medianSummary, TooFew: medianSummary.Included < minIncluded,
		Decisions: slices.Compact(ids), Reasons: reasons,
		BestDecision:  latestDecision(lines, medianSummary.Best),
		WorstDecision: latestDecision(lines, medianSummary.Worst),
	}
}

// latestDecision returns the latest decision in which a person or group had the wanted role, as "workspace/id", or "".
// Each line gives their role in one decision. It skips decisions with unusable data.
func latestDecision(lines []Line, wanted role.Role) string {
	var latest *Line
	for i := range lines {
		line := &lines[i]
		if wanted == "" || line.Role != wanted || line.Reason.Excludes() {
			continue
		}
		if latest == nil || line.ClosedAt.After(latest.ClosedAt) {
			latest = line
		}
	}

	if latest == nil {
		return ""
	}

	return latest.Workspace + "/" + latest.Decision
}

// Share returns the share of the given role among the decisions that are included in the median.
func (a *Aggregate) Share(r role.Role) Share { return Share{a.Distribution[r], a.Included} }

// Total returns the number of decisions, including those that are excluded from the median.
func (a *Aggregate) Total() int {
	decisionCount := a.Included
	for _, excludedCount := range a.Excluded {
		decisionCount += excludedCount
	}
	return decisionCount
}

// Level is the unit by which decisions are grouped before their roles are summarized.
type Level string

// The levels within one workspace.
const (
	ByDecision   Level = "decision"
	BySession    Level = "session"
	ByInitiative Level = "initiative"
	ByWorkspace  Level = "workspace"
	ByQuarter    Level = "quarter" // groups by workspace and calendar quarter
)

// SummarizeBy summarizes roles per session, department or other level. Each Line gives someone's role in one decision.
//
// The results are sorted by key. Each key starts with the workspace, because ids are unique only within a workspace.
func SummarizeBy(level Level, lines []Line) []Aggregate {
	linesByKey := map[string][]Line{}
	for _, l := range lines {
		groupingKey := l.key(level)
		linesByKey[groupingKey] = append(linesByKey[groupingKey], l)
	}

	aggregates := make([]Aggregate, len(linesByKey))
	for i, groupingKey := range slices.Sorted(maps.Keys(linesByKey)) {
		aggregates[i] = Summarize(groupingKey, linesByKey[groupingKey])
	}

	return aggregates
}

func (l *Line) key(level Level) string {
	switch level {
	case ByDecision:
		return l.Workspace + "/" + l.Decision
	case BySession:
		return l.Workspace + "/" + l.Session
	case ByInitiative:
		return l.Workspace + "/" + l.Initiative
	case ByQuarter:
		return l.Workspace + "/" + Quarter(l.ClosedAt)
	default:
		return l.Workspace
	}
}
