package publiclist

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Title names what a filter selects, such as "Day centre, DSM Nord, “transport”". It is empty for the list of all
// decisions. departments has at least the public groups that the filter covers.
func Title(lang string, filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView) string {
	var parts []string
	for _, department := range departments {
		if title := GroupTitle(department, filter.GetInitiative()); title != "" && !slices.Contains(parts, title) {
			parts = append(parts, title)
		}
	}
	if len(departments) == 1 && filter.GetWorkspace() != "" && departments[0].Name != "" {
		parts = append(parts, departments[0].Name)
	}
	if _, area := catalogue.EnumCode(filter.GetArea()); area != "" {
		parts = append(parts, catalogue.Feeds.Say(lang, "area/"+area))
	}
	if filter.GetWords() != "" {
		parts = append(parts, catalogue.Feeds.Say(lang, "feed/words", "words", usertext.Isolate(filter.Words)))
	}
	if filter.GetState() != "" {
		parts = append(parts, StateTitle(lang, decision.Status(filter.State)))
	}
	if filter.GetLabel() != "" {
		parts = append(parts, outcometext.Label(lang, decision.Label(filter.Label)))
	}
	if filter.GetPart() != "" {
		parts = append(parts, Part(filter.Part).Title(lang))
	}

	return strings.Join(parts, ", ")
}

// StateTitle names what a state selects. The state "adopted" also has opinions and the decisions of others.
func StateTitle(lang string, state decision.Status) string {
	if state == decision.StatusAdopted {
		return catalogue.Feeds.Say(lang, "feed/state-adopted")
	}
	return outcometext.Label(lang, decision.Label(state))
}

// GroupTitle returns the title of a department's group, or "" if it has no such group. id is the id of the group, or of
// one of its meetings or decisions.
func GroupTitle(department *apiv1.WorkspaceView, id string) string {
	groupID, _, _ := strings.Cut(id, ":")
	for _, group := range department.GetInitiatives() {
		if group.Id == groupID {
			return usertext.Isolate(cmp.Or(group.Title, group.Id))
		}
	}
	return ""
}

// Origin names the group of a meeting or decision, and also its department unless the filter has only one.
func Origin(filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView, workspace, id string) string {
	for _, department := range departments {
		switch {
		case department.Id != workspace:
		case filter.GetWorkspace() != "":
			return GroupTitle(department, id)
		default:
			return GroupTitle(department, id) + ", " + usertext.Isolate(cmp.Or(department.Name, department.Id))
		}
	}
	return ""
}
