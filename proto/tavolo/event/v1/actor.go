package eventv1

// IsFacilitatingProgram reports whether a program acted with a facilitator's token. It has no seat, so no event names it.
func (a *Actor) IsFacilitatingProgram() bool {
	return a.GetCapacity() == Capacity_CAPACITY_FACILITATOR && a.Token != ""
}
