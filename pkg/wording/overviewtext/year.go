package overviewtext

import (
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var roleInKeys = map[evidence.RowWord]string{
	evidence.WordDecisive: "page/year-decisive", evidence.WordConsultative: "page/year-consultative",
	evidence.WordNone: "page/year-none", evidence.WordOther: "page/year-other", evidence.WordQuestioned: "page/year-questioned",
}

var onMatterInDepartmentsKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/year-on-plans", eventv1.Matter_MATTER_SERVICE: "page/year-on-service",
	eventv1.Matter_MATTER_GROUP: "page/year-on-group",
}

var onMatterInSomeDepartmentsKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/year-on-plans-of", eventv1.Matter_MATTER_SERVICE: "page/year-on-service-of",
	eventv1.Matter_MATTER_GROUP: "page/year-on-group-of",
}

// RolesInPeriod is the sentence that opens a territory. It begins with when, such as "In 2025". parts has the period's
// decisions on the matter, which some of all the departments took.
func (w Writer) RolesInPeriod(when string, matter eventv1.Matter, deciding, all int, parts []*apiv1.RowPart) Text {
	roles := w.roleList(parts)
	if roles == "" {
		return emphasized(w.say("page/year-no-decision", "when", when, "on", w.OnOf(matter, all)))
	}

	key := "page/year-roles"
	if w.Broad {
		key = "page/year-roles-broad"
	}
	on := w.say(onMatterInDepartmentsKeys[matter], "n", all)
	if deciding < all {
		on = w.say(onMatterInSomeDepartmentsKeys[matter], "n", deciding, "all", all)
	}
	return emphasized(w.say(key, "when", when, "on", on, "list", roles))
}

// Roles returns a text such as "decisive in 2 of 3 decisions and consultative in 1". It is "" without decisions.
func (w Writer) Roles(parts []*apiv1.RowPart) string { return emphasized(w.roleList(parts)).String() }

func (w Writer) roleList(parts []*apiv1.RowPart) string {
	var all uint32
	byKind := map[evidence.RowWord]uint32{}
	for _, part := range parts {
		all += part.Decisions
		byKind[evidence.RowWord(part.Kind)] += part.Decisions
	}

	var roles []string
	for _, kind := range evidence.PartKinds() {
		switch n := byKind[kind]; {
		case n == 0:
		case roles == nil:
			share := w.say("page/year-share", "n", n, "all", all)
			roles = []string{"*" + w.say(roleInKeys[kind], "count", share) + "*"}
		default:
			roles = append(roles, w.say(roleInKeys[kind], "count", n))
		}
	}
	return w.list(roles)
}
