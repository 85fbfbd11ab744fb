package evidence

import (
	"math/big"
	"slices"
	"time"

	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Line records the role (none, consultative or decisive) of one person or group in one decision. It is a row of a
// table, and includes all properties by which rows can be filtered and grouped.
type Line struct {
	Workspace, Region, Initiative string
	// Session and Decision are full ids.
	Session, Decision string
	Scope             eventv1.Scope
	Area              eventv1.Area
	Stage             eventv1.Stage
	Kind              eventv1.SessionKind
	ClosedAt          time.Time
	// Who says whose role this row gives. It is a participant id, or the id of a stakeholder group: "users:strict" or
	// "users:broad" for service users, narrowly or widely defined, or "constituency:<code>".
	Who string
	// Role is the person's or group's role in the decision as of now. RoleAtDecision ignores later reversals.
	Role, RoleAtDecision role.Role
	// Rule is the number of the rule in docs/rules/roles.md that determined the role.
	Rule   int
	Reason role.Reason
	// Power is the voting power as an absolute Banzhaf index. It is nil if it is not defined.
	Power *big.Rat
	// Pivotal says whether the person or group could have changed the outcome by voting differently.
	Pivotal role.Pivotal
	// Flags lists codes that add detail on how the person or group took part in the decision, such as "outvoted".
	Flags []string
	// Weight is how much this row's decision counts when many decisions are summarized. 0 is treated as 1.
	Weight uint64
}

// The two definitions of "service users". Comparing them shows how much the statistics depend on the definition.
const (
	// Strict is the id of the narrow definition of service users, which the main statistics use. It excludes the users
	// whom the department employs.
	Strict = "users:strict"
	// Broad is the id of the wide definition of service users. It adds family members, peer workers, and the users whom
	// the department employs.
	Broad = "users:broad"
)

// Filter selects among rows that each give someone's role in a decision. A zero field matches every row.
type Filter struct {
	Workspaces, Regions []string
	Initiative, Session string
	// Who is the id of a participant or a stakeholder group. Only the rows that give their role are selected.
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
	switch {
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

// Choose returns the rows (each gives someone's role in a decision) that match the filter, in their original order.
func (f *Filter) Choose(rows []Line) []Line { return filter(rows, f.Matches) }
