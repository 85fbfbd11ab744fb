package evidence

import (
	"math/big"
	"slices"
	"time"

	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Line is a row in the table of roles: the role of one person or group in one decision. It includes all properties by
// which rows can be filtered and grouped.
type Line struct {
	Workspace, Region, Initiative string
	// Session and Decision are full ids.
	Session, Decision string
	Scope             eventv1.Scope
	Area              eventv1.Area
	Stage             eventv1.Stage
	Kind              eventv1.SessionKind
	ClosedAt          time.Time
	// Who identifies the person or group: a participant id, "users:strict", "users:broad" or "constituency:<code>".
	Who string
	// Role is the current role. RoleAtDecision is the role when the vote closed, before any later reversal.
	Role, RoleAtDecision role.Role
	// Rule is the number of the rule in docs/rules/roles.md that determined the role.
	Rule   int
	Reason role.Reason
	// Power is the voting power as an absolute Banzhaf index. It is nil if it is not defined.
	Power *big.Rat
	// Pivotal says whether the person or group could have changed the outcome by voting differently.
	Pivotal role.Pivotal
	// Flags lists codes that add detail to the role without changing it, such as "outvoted".
	Flags []string
	// Weight is the decision's weight when a median role is computed. 0 is treated as 1.
	Weight uint64
}

// The two definitions of "service users". Comparing them shows how much the statistics depend on the definition.
const (
	// Strict defines service users narrowly, without those whom the department employs. The main statistics use it.
	Strict = "users:strict"
	// Broad is the wide definition of service users, which includes family members, peer workers and employed users.
	Broad = "users:broad"
)

// Filter selects rows from the table of roles. A field with its zero value matches every row.
type Filter struct {
	Workspaces, Regions []string
	Initiative, Session string
	// Who selects the rows of one participant or stakeholder group, by its id.
	Who   string
	Scope eventv1.Scope
	Area  eventv1.Area
	Stage eventv1.Stage
	Kind  eventv1.SessionKind
	// From (inclusive) and To (exclusive) limit the time at which the decision closed.
	From, To time.Time
}

// Matches reports whether the filter selects a line.
func (f *Filter) Matches(l *Line) bool {
	switch { // each field of the filter that is set must match
	case len(f.Workspaces) > 0 && !slices.Contains(f.Workspaces, l.Workspace),
		len(f.Regions) > 0 && !slices.Contains(f.Regions, l.Region),
		f.Initiative != "" && f.Initiative != l.Initiative,
		f.Session != "" && f.Session != l.Session,
		f.Who != "" && f.Who != l.Who,
		f.Scope != 0 && f.Scope != l.Scope,
		f.Area != 0 && f.Area != l.Area,
		f.Stage != 0 && f.Stage != l.Stage,
		f.Kind != 0 && f.Kind != l.Kind,
		!f.From.IsZero() && l.ClosedAt.Before(f.From),
		!f.To.IsZero() && !l.ClosedAt.Before(f.To):
		return false
	}

	return true
}

// Choose returns the lines that match the filter, in their original order.
func (f *Filter) Choose(lines []Line) []Line { return filter(lines, f.Matches) }
