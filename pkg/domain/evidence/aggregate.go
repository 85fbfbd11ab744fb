package evidence

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/role"
)

// This file summarizes the roles in many decisions as a median role (see package role), with the details that
// docs/rules/figures.md requires to be shown with it.

// Aggregate summarizes the roles that one person or group had in many decisions: the median role and the numbers behind
// it. It is a statistic, not an event-sourced aggregate.
type Aggregate struct {
	role.Summary
	// Key identifies what the decisions have in common, for example their session, initiative or workspace.
	Key string
	// BestDecision and WorstDecision are the latest decisions with the best and with the worst role, in the form
	// "workspace/id". They are empty if there is none.
	BestDecision, WorstDecision string
	// Decisions lists all decisions as "workspace/id", sorted, including those excluded from the median.
	Decisions []string
	// Reasons counts the decisions that are included in the median, by the reason for their role.
	Reasons map[role.Reason]int
	// Unjudged counts the departments with too few decisions for a median role. Only OverDepartments sets it.
	Unjudged int
	// TooFew is true if there are too few usable decisions for a median. The role is then Other.
	TooFew bool
}

// Summarize computes the median role over many decisions, with the counts behind it. Each line gives the role in one
// decision, and all lines must be about the same person or group. key labels the result. The median needs at least
// minIncluded usable decisions; 0 selects the default.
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

	summary := role.Median(weighted, minIncluded)
	return Aggregate{
		Key: key, Summary: summary, TooFew: summary.Included < minIncluded,
		Decisions: slices.Compact(ids), Reasons: reasons,
		BestDecision: latestDecision(lines, summary.Best), WorstDecision: latestDecision(lines, summary.Worst),
	}
}

// latestDecision returns the most recently closed decision with the wanted role, as "workspace/id", or "" if there is
// none. It skips decisions that are excluded from the median role.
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
	n := a.Included
	for _, excluded := range a.Excluded {
		n += excluded
	}
	return n
}

// Level is the unit by which decisions are grouped before their roles are summarized.
type Level string

// The levels within one workspace. Across workspaces, each department counts once with its median role (see table3.go),
// so that a large department does not outweigh a small one.
const (
	ByPerson     Level = "who" // by person or group; see Line.Who
	ByDecision   Level = "decision"
	BySession    Level = "session"
	ByInitiative Level = "initiative"
	ByWorkspace  Level = "workspace"
	ByQuarter    Level = "quarter" // quarter of a year in UTC, by workspace
)

// SummarizeBy groups the lines (roles in single decisions) at the given level, for example by session, and computes
// each group's median role. The results are sorted by key. Each key starts with the workspace, because ids are unique
// only within a workspace.
func SummarizeBy(level Level, lines []Line, minIncluded int) []Aggregate {
	linesByKey := map[string][]Line{}
	for _, l := range lines {
		key := l.key(level)
		linesByKey[key] = append(linesByKey[key], l)
	}

	aggregates := make([]Aggregate, len(linesByKey))
	for i, key := range slices.Sorted(maps.Keys(linesByKey)) {
		aggregates[i] = Summarize(key, linesByKey[key], minIncluded)
	}

	return aggregates
}

// key returns the key for grouping lines at the given level, for example "workspace/session" for BySession.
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

// Quarter returns the calendar quarter of at in UTC, in the form "2026-Q1".
func Quarter(at time.Time) string {
	at = at.UTC()
	quarterNumber := (at.Month()-time.January)/monthsPerQuarter + 1
	return fmt.Sprintf("%d-Q%d", at.Year(), quarterNumber)
}

// OverDepartments computes the median of the departments' median roles, giving each department the same weight. It
// skips the departments that have too few decisions, and returns how many it skipped. key labels the result.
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
