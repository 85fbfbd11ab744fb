package overviewtext

import (
	"cmp"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

var onMatterKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/first-on-plans", eventv1.Matter_MATTER_SERVICE: "page/first-on-service",
	eventv1.Matter_MATTER_GROUP: "page/first-on-group",
}

var onMatterOfSeveralKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/first-on-plans-of-several", eventv1.Matter_MATTER_GROUP: "page/first-on-group-of-several",
}

// On continues a sentence with a matter, such as "on the services".
func (w Writer) On(matter eventv1.Matter) string { return w.say(onMatterKeys[matter]) }

// OnOf is On for a number of departments.
func (w Writer) OnOf(matter eventv1.Matter, departments int) string {
	if key := onMatterOfSeveralKeys[matter]; key != "" && departments > 1 {
		return w.say(key)
	}
	return w.On(matter)
}

func (w Writer) onMatters(matters []eventv1.Matter) string {
	var parts []string
	for _, matter := range matters {
		parts = append(parts, w.On(matter))
	}
	return w.list(parts)
}

var titleKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/matter-plans", eventv1.Matter_MATTER_SERVICE: "page/matter-service",
	eventv1.Matter_MATTER_GROUP: "page/matter-group",
}

var wordKeys = map[string]string{
	"decisive": "role/decisive", "consultative": "role/consultative", "other": "role/other", "none": "page/first-word-none",
	"not_confirmed": "page/first-word-not-confirmed", "questioned": "page/first-word-questioned",
	"too_few": "page/first-word-too-few", "nothing": "page/first-word-nothing", "withheld": "page/figure-withheld",
}

// Title returns the name of a matter.
func (w Writer) Title(matter eventv1.Matter) string { return w.say(titleKeys[matter]) }

// Word names a code of MatterRow.word. An unknown code reads like too_few.
func (w Writer) Word(code string) string { return w.say(cmp.Or(wordKeys[code], wordKeys["too_few"])) }
