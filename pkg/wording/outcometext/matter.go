package outcometext

import (
	"tavolo/pkg/text/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var matterKeys = map[eventv1.Matter]struct{ heading, sentence string }{
	eventv1.Matter_MATTER_PLANS:   {"page/matter-plans", "page/outcome-about-plans"},
	eventv1.Matter_MATTER_SERVICE: {"page/matter-service", "page/outcome-about-service"},
	eventv1.Matter_MATTER_GROUP:   {"page/matter-group", "page/outcome-about-group"},
}

// MatterHeading names all decisions on a matter, such as "The services". It is empty for an unknown matter.
func MatterHeading(lang string, matter eventv1.Matter) string {
	keys, isKnown := matterKeys[matter]
	if !isKnown {
		return ""
	}
	return catalogue.Pages.Say(lang, keys.heading)
}

// About says what one outcome is about, and whether that is only assumed. It is empty if both matters are unknown.
func About(lang string, stated, assumed eventv1.Matter) string {
	o := outcome{lang: lang}
	if keys, isStated := matterKeys[stated]; isStated {
		return o.say(keys.sentence)
	}
	if keys, isAssumed := matterKeys[assumed]; isAssumed {
		return join(o.say(keys.sentence), o.say("page/outcome-about-assumed"))
	}
	return ""
}
