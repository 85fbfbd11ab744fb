package minutes

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// usersRoles counts the meeting's decisions by matter and by the role of service users. Minutes that an earlier
// version approved name no matter, and keep their words.
func (b builder) usersRoles() []doc.Block {
	counts, hasOther := map[eventv1.Matter]map[string]int{}, false
	for _, item := range b.input.Session.GetItems() {
		for _, d := range item.Decisions {
			for _, judgement := range b.roles(d) {
				if judgement.Who != evidence.Strict || !hasResult(d) || d.Contested {
					continue
				}
				var matter eventv1.Matter
				if b.saysOnlyAgreed() {
					matter = b.judged(d).Matter
				}
				if counts[matter] == nil {
					counts[matter] = map[string]int{}
				}
				role := b.shownRole(d, judgement.Role)
				counts[matter][role]++
				hasOther = hasOther || role == "other"
			}
		}
	}
	if len(counts) == 0 {
		return nil
	}

	line, separator := b.Plain("page/users-role"), " "
	for _, matter := range append(decision.Matters(), eventv1.Matter_MATTER_UNSPECIFIED) {
		if counts[matter] == nil {
			continue
		}
		for _, role := range slices.Concat(doc.RoleOrder, []string{questioned}) {
			if n := counts[matter][role]; n > 0 {
				line, separator = line.Add(separator, b.roleName(role)...).Add(" "+b.Say("page/times", "n", n)), ", "
			}
		}
		if b.saysOnlyAgreed() {
			line, separator = line.Add(" "+b.Say(onMatterKeys[matter])), "; "
		}
	}

	line = line.Add(".")
	switch {
	case hasOther && b.input.Session.GetMinutesFrame().GetUnexplained():
		line = line.Add(" " + b.Say("page/users-role-other"))
	case hasOther:
		line = line.Add(" " + b.Say("page/users-role-unclear"))
	}
	return []doc.Block{doc.Paragraph(line)}
}

const questioned = string(decision.LabelQuestioned)

func (b builder) shownRole(outcome *apiv1.DecisionView, role string) string {
	if b.input.Session.GetMinutesFrame().GetRolesAsOnPages() && outcome.GetSummary().GetLabel() == questioned {
		return questioned
	}
	return role
}

func (b builder) roleName(shownRole string) doc.Line {
	switch {
	case shownRole == questioned:
		return doc.Strong(b.MarkWord(questioned))
	case b.input.Session.GetMinutesFrame().GetRolesAsOnPages():
		return b.RoleOnPage(shownRole)
	}
	return b.RoleName(shownRole)
}

var onMatterKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/first-on-plans", eventv1.Matter_MATTER_SERVICE: "page/first-on-service",
	eventv1.Matter_MATTER_GROUP: "page/first-on-group", eventv1.Matter_MATTER_UNSPECIFIED: "page/on-unknown-matter",
}
