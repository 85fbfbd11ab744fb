package tabs

import (
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Mark is the round sign of a role in one decision. The template "mark" draws it, and "marked" adds its word.
type Mark struct {
	// Kind is decisive, consultative, none, other, questioned or absent.
	Kind, Word string
}

// NewMark returns the mark of a kind with its usual word.
func NewMark(loc doc.Locale, kind string) Mark { return Mark{kind, loc.MarkWord(kind)} }

var shortMatterKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/short-plans", eventv1.Matter_MATTER_SERVICE: "page/short-service",
	eventv1.Matter_MATTER_GROUP: "page/short-group", eventv1.Matter_MATTER_UNSPECIFIED: "page/short-unknown",
}

// ShortMatter names a matter in one word, such as "Plans".
func ShortMatter(loc doc.Locale, matter eventv1.Matter) string {
	return loc.Say(shortMatterKeys[matter])
}
