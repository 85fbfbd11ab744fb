package evidence

import (
	"maps"
	"slices"

	"tavolo/pkg/domain/role"
)

// This file summarizes the roles in many decisions as a median role (see package role), with the details that
// docs/rules/earlier-figures.md requires to be shown with it.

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
	// Unjudged counts the departments that this summary skips for having too few decisions. OverDepartments sets it.
	Unjudged int
	// TooFew is true if there are too few usable decisions for a median. The role is then Other.
	TooFew bool
}

// Summarize computes the median of the roles (none < consultative < decisive) that one person or group had in many
// decisions. Each line gives their role in one decision. key labels the result. The median needs at least minIncluded
// usable decisions; 0 selects the default.
func Summarize(key string, lines []Line, minIncluded int) Aggregate {
	weighted := make([]role.Weighted, len(lines))
	ids := make([]string, len(lines))
	reasons := map[role.Reason]int{}
	for i, line := range lines {
		if isUsable := !line.Reason.Excludes(); isUsable {
			reasons[line.Reason]++
		}
		weighted[i] = role.Weighted{Role: line.Role, Reason: line.Reason, Weight: line.Weight}
		ids[i] = line.Workspace + "/" + line.Decision
	}

	slices.Sort(ids)
	if minIncluded <= 0 {
		minIncluded = role.LeastIncluded
	}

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

// The levels within one workspace. Across workspaces, each department counts once with its median role (see table3.go),
// so that a large department does not outweigh a small one.
const (
	ByPerson     Level = "who" // groups by whose role it is: a participant's or a stakeholder group's
	ByDecision   Level = "decision"
	BySession    Level = "session"
	ByInitiative Level = "initiative"
	ByWorkspace  Level = "workspace"
	ByQuarter    Level = "quarter" // groups by workspace and calendar quarter
)

// SummarizeBy summarizes roles per session, department or other level. Each Line gives someone's role in one decision.
// A summary reports a median role only if it includes at least minDecisions decisions; see Summarize.
//
// The results are sorted by key. Each key starts with the workspace, because ids are unique only within a workspace.
func SummarizeBy(level Level, lines []Line, minDecisions int) []Aggregate {
	linesByKey := map[string][]Line{}
	for _, l := range lines {
		groupingKey := l.key(level)
		linesByKey[groupingKey] = append(linesByKey[groupingKey], l)
	}

	aggregates := make([]Aggregate, len(linesByKey))
	for i, groupingKey := range slices.Sorted(maps.Keys(linesByKey)) {
		aggregates[i] = Summarize(groupingKey, linesByKey[groupingKey], minDecisions)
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
	case ByPerson:
		return l.Workspace + "/" + l.Who
	default:
		return l.Workspace
	}
}

// OverDepartments combines the statistical summaries of several departments. The overall role is the median of their
// median roles, with equal weights. It skips and counts departments with too few decisions. key labels the result.
func OverDepartments(key string, departments []Aggregate) (overall Aggregate, skipped int) {
	var weighted []role.Weighted
	for _, d := range departments {
		if d.TooFew {
			skipped++
			continue
		}
		weighted = append(weighted, role.Weighted{Role: d.Role})
		overall.Decisions = append(overall.Decisions, d.Decisions...)
	}

	const minDepartments = 1
	overall.Key, overall.Unjudged = key, skipped
	overall.Summary = role.Median(weighted, minDepartments)
	overall.TooFew = len(weighted) < minDepartments
	return overall, skipped
}
