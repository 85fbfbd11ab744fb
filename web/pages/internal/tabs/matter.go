package tabs

import (
	"tavolo/pkg/formats/doc"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var shortMatterKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/short-plans", eventv1.Matter_MATTER_SERVICE: "page/short-service",
	eventv1.Matter_MATTER_GROUP: "page/short-group", eventv1.Matter_MATTER_UNSPECIFIED: "page/short-unknown",
}

// ShortMatter names a matter in one word, such as "Plans".
func ShortMatter(loc doc.Locale, matter eventv1.Matter) string {
	return loc.Say(shortMatterKeys[matter])
}
