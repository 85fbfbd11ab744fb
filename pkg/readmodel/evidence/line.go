package evidence

import (
	"time"

	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Line records the role (none, consultative or decisive) of one person or group in one decision.
type Line struct {
	Workspace, Initiative string
	// Session and Decision are full ids.
	Session, Decision string
	Scope             eventv1.Scope
	Area              eventv1.Area
	ClosedAt          time.Time
	// Role is the person's or group's role in the decision as of now.
	Role   role.Role
	Reason role.Reason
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

// IsUserGroup reports whether a stakeholder group's id stands for the service users, either narrowly or widely defined.
func IsUserGroup(groupID string) bool { return groupID == Strict || groupID == Broad }
