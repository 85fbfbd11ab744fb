package decision

import (
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Matters returns the matters in the order in which pages show them.
func Matters() []eventv1.Matter {
	return []eventv1.Matter{eventv1.Matter_MATTER_PLANS, eventv1.Matter_MATTER_SERVICE, eventv1.Matter_MATTER_GROUP}
}

// MatterClaim is what a decision's own record says about its matter: a stated eventv1.Matter, or one of the values
// below. Its group's classification supplies the rest.
type MatterClaim int32

// The values of MatterClaim that state no matter.
const (
	Unstated        MatterClaim = 0
	UnstatedByGroup MatterClaim = -1 // the group decided it by itself
	ForOtherBody    MatterClaim = -2
)

// IsStated reports whether the record names the matter.
func (c MatterClaim) IsStated() bool { return c > 0 }

// MatterClaim returns what the decision says about its matter.
func (s *State) MatterClaim() MatterClaim {
	switch stated := s.Charter.GetMatter(); {
	case s.Charter.GetToOtherBody():
		return ForOtherBody
	case stated != eventv1.Matter_MATTER_UNSPECIFIED:
		return MatterClaim(stated)
	case s.Kind() == KindDecision:
		return UnstatedByGroup
	}
	return Unstated
}

func dropMatterOfOtherBody(c *eventv1.Charter) {
	if c.ToOtherBody {
		c.Matter = eventv1.Matter_MATTER_UNSPECIFIED
	}
}
