package minutes

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// groupRoles counts the meeting's decisions by matter and by the group's role. Minutes that an earlier
// version approved name no matter, and keep their words.
func (b builder) groupRoles() []doc.Block {
	counts, hasOther := map[string]map[string]int{}, false
	for _, item := range b.input.Session.GetItems() {
		for _, d := range item.Decisions {
			for _, judgement := range b.roles(d) {
				if !role.IsOfGroup(judgement.Who) || !hasResult(d) || d.Contested {
					continue
				}
				matter := b.matterKey(d)
				if counts[matter] == nil {
					counts[matter] = map[string]int{}
				}
				shown := b.shownRole(d, judgement.Role)
				counts[matter][shown]++
				hasOther = hasOther || shown == "other"
			}
		}
	}
	if len(counts) == 0 {
		return nil
	}

	line, separator := b.Plain("page/role-of-group-is"), " "
	for _, matter := range []string{onPlans, onService, onGroup, onOtherBodies, onUnknown} {
		if counts[matter] == nil {
			continue
		}
		for _, role := range slices.Concat(doc.RoleOrder, []string{questioned}) {
			if n := counts[matter][role]; n > 0 {
				line, separator = line.Add(separator, b.roleInSentence(role)...).Add(" "+b.Say("page/times", "n", n)), ", "
			}
		}
		if b.saysOnlyAgreed() {
			line, separator = line.Add(" "+b.Say(matter)), "; "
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

func (b builder) roleInSentence(shownRole string) doc.Line {
	name := b.roleName(shownRole)
	if b.isFormal() {
		name[0].Text = b.Say(roleInSentenceKeys[shownRole])
	}
	return name
}

var roleInSentenceKeys = map[string]string{
	"decisive": "page/users-were-decisive", "consultative": "page/users-were-consultative", "none": "page/users-were-none",
	"other": "page/users-were-other", questioned: "page/users-were-questioned",
}

const (
	onPlans, onService, onGroup = "page/first-on-plans", "page/first-on-service", "page/first-on-group"
	onOtherBodies, onUnknown    = "page/on-other-bodies", "page/on-unknown-matter"
)

func (b builder) matterKey(outcome *apiv1.DecisionView) string {
	switch matter := b.judged(outcome).GetMatter(); {
	case !b.saysOnlyAgreed():
		return onUnknown
	case matter == eventv1.Matter_MATTER_PLANS:
		return onPlans
	case matter == eventv1.Matter_MATTER_SERVICE:
		return onService
	case matter == eventv1.Matter_MATTER_GROUP:
		return onGroup
	case b.isFormal() && outcome.GetCharter().GetToOtherBody():
		return onOtherBodies
	}
	return onUnknown
}
