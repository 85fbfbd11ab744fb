package firstpagetext

import (
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var onMatterKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/first-on-plans", eventv1.Matter_MATTER_SERVICE: "page/first-on-service",
	eventv1.Matter_MATTER_GROUP: "page/first-on-group",
}

// On continues a sentence with a matter, such as "on the services".
func (w Writer) On(matter eventv1.Matter) string { return w.say(onMatterKeys[matter]) }

func (w Writer) onMatters(matters []eventv1.Matter) string {
	var parts []string
	for _, matter := range matters {
		parts = append(parts, w.On(matter))
	}
	return w.list(parts)
}
