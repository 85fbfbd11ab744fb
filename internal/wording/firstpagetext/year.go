package firstpagetext

import (
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var roleInKeys = map[evidence.RowWord]string{
	evidence.WordDecisive: "page/year-decisive", evidence.WordConsultative: "page/year-consultative",
	evidence.WordNone: "page/year-none", evidence.WordOther: "page/year-other", evidence.WordQuestioned: "page/year-questioned",
}

// RolesInYear is the sentence that opens a territory. parts has the year's decisions on the matter, of any departments.
func (w Writer) RolesInYear(year string, matter eventv1.Matter, parts []*apiv1.RowPart) Text {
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
	if roles == nil {
		return nil
	}

	key := "page/year-roles"
	if w.Broad {
		key = "page/year-roles-broad"
	}
	return emphasized(w.say(key, "year", year, "on", w.On(matter), "list", w.list(roles)))
}
