package aggregate

// LimitedEventsByCommand returns the event whose list each limited command adds to.
func LimitedEventsByCommand() map[string]string {
	events := map[string]string{}
	for _, limit := range listLimits {
		for _, command := range limit.commands {
			events[command] = limit.event
		}
	}
	return events
}

// FillLists makes every list of the aggregate as long as its limit.
func (a *Aggregate) FillLists() {
	for i, limit := range listLimits {
		a.lists[i].events = limit.most
	}
}
