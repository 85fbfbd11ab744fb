package evidence

// IsReplaced reports whether the group was asked again, so that a later outcome takes this agreement's place.
func (v *Vote) IsReplaced() bool { return v.isReplaced }

// MayBeNamed is false for a questioned agreement about which so few could answer that it would point at them.
func (v *Vote) MayBeNamed() bool { return v.mayBeQuoted() }
