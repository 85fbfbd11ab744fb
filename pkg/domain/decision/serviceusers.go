package decision

import (
	"slices"
	"strings"
)

// UserView is a definition of who is a service user (docs/rules/roles.md). Its value is the id of that group.
type UserView string

const (
	// StrictUsers sit for the side "user", and the department does not employ them.
	StrictUsers UserView = "users:strict"
	// BroadUsers also include families, peer support workers, and those of all three whom the department employs.
	BroadUsers UserView = "users:broad"
)

var strictSides, broadSides = []string{"user"}, []string{"user", "family", "psw"}

// Sides returns the sides that make up the view. The caller must not change them.
func (v UserView) Sides() []string {
	if v == BroadUsers {
		return broadSides
	}
	return strictSides
}

// Includes reports whether a participant is a service user. An organisation that says whom it speaks for is one if it
// speaks only for service users, whichever side it sits for.
func (v UserView) Includes(c Capacity) bool {
	if c.EmployedByDepartment && v != BroadUsers {
		return false
	}
	if c.SpeaksFor == "" {
		return slices.Contains(v.Sides(), c.Constituency)
	}

	isOtherSide := func(side string) bool { return !slices.Contains(v.Sides(), side) }
	return !slices.ContainsFunc(c.Sides(), isOtherSide)
}

// Affiliated is a message that states a participant's capacity, such as an elector or a participant's view.
type Affiliated interface {
	GetConstituency() string
	GetEmployedByDepartment() bool
	GetSpeaksFor() []string
}

// StatedCapacity returns the capacity that a message states.
func StatedCapacity(a Affiliated) Capacity {
	return Capacity{
		Constituency: a.GetConstituency(), EmployedByDepartment: a.GetEmployedByDepartment(),
		SpeaksFor: strings.Join(a.GetSpeaksFor(), " "),
	}
}
