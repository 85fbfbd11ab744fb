package evidence

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/role"
)

// Aggregates of ledger lines: the median role (package role) with the details that figures.md requires beside it.

// Aggregate is the role of one party over many decisions, with the numbers behind it.
type Aggregate struct {
	role.Summary
	// Key is the common property of the lines, such as the id of a session, an initiative or a workspace.
	Key string
	// BestDecision and WorstDecision are the latest decisions with the best and the worst role: workspace/id or "".
	BestDecision, WorstDecision string
	// Decisions lists all decisions, included or not, as workspace/id in ascending order.
	Decisions []string
	// Reasons counts the included decisions by reason.
	Reasons map[role.Reason]int
	// Unjudged counts the departments with too few decisions, in aggregates of departments.
	Unjudged int
	// TooFew is true if the role is Other only because fewer decisions are included than a median requires.
	TooFew bool
}

// Over aggregates the lines of one party. A median requires minIncluded included decisions; 0 is role.LeastIncluded.
func Over(key string, lines []Line, minIncluded int) Aggregate {
	weighted := make([]role.Weighted, len(lines))
	ids := make([]string, len(lines))
	reasons := map[role.Reason]int{}
	for i, l := range lines {
		if !l.Reason.Excludes() {
			reasons[l.Reason]++
		}
		weighted[i] = role.Weighted{Role: l.Role, Reason: l.Reason, Weight: l.Weight}
		ids[i] = l.Workspace + "/" + l.Decision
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

// latestDecision returns the last closed decision with a role as workspace/id, or "".
func latestDecision(lines []Line, wanted role.Role) string {
	var last *Line
	for i := range lines {
		l := &lines[i]
		hasRole := wanted != "" && l.Role == wanted && !l.Reason.Excludes()
		if hasRole && (last == nil || l.ClosedAt.After(last.ClosedAt)) {
			last = l
		}
	}

	if last == nil {
		return ""
	}

	return last.Workspace + "/" + last.Decision
}

// Share returns the share of included decisions with a role.
func (a *Aggregate) Share(r role.Role) Share { return Share{a.Distribution[r], a.Included} }

// Total returns the number of decisions, included and excluded.
func (a *Aggregate) Total() int {
	n := a.Included
	for _, excluded := range a.Excluded {
		n += excluded
	}
	return n
}

// Level is the unit for which decisions are aggregated.
type Level string

// The levels within a workspace. Above it, each department counts once by its role (table3.go), so that a large
// department does not outweigh a small one.
const (
	ByPerson     Level = "who"
	ByDecision   Level = "decision"
	BySession    Level = "session"
	ByInitiative Level = "initiative"
	ByWorkspace  Level = "workspace"
	ByQuarter    Level = "quarter" // quarter of a year in UTC, by workspace
)

// By aggregates lines at a level, sorted by key. Keys start with the workspace, within which ids are unique.
func By(level Level, lines []Line, minIncluded int) []Aggregate {
	groups := map[string][]Line{}
	for _, l := range lines {
		key := l.key(level)
		groups[key] = append(groups[key], l)
	}

	aggregates := make([]Aggregate, len(groups))
	for i, key := range slices.Sorted(maps.Keys(groups)) {
		aggregates[i] = Over(key, groups[key], minIncluded)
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

// Quarter names the quarter of a year, in UTC: 2026-Q1.
func Quarter(at time.Time) string {
	at = at.UTC()
	return fmt.Sprintf("%d-Q%d", at.Year(), (at.Month()+2)/3)
}

// OverDepartments aggregates departments by their roles, each with equal weight. Departments with too few decisions
// are not part of the median; it returns their number.
func OverDepartments(key string, departments []Aggregate) (overall Aggregate, tooFew int) {
	var weighted []role.Weighted
	for _, d := range departments {
		if d.TooFew {
			tooFew++
			continue
		}
		weighted = append(weighted, role.Weighted{Role: d.Role})
		overall.Decisions = append(overall.Decisions, d.Decisions...)
	}

	overall.Key, overall.Summary = key, role.Median(weighted, 1)
	overall.TooFew, overall.Unjudged = len(weighted) == 0, tooFew
	return overall, tooFew
}
