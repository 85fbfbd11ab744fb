package decisions

import (
	"slices"
	"strings"

	"tavolo/internal/figures/peopletable"
	"tavolo/internal/outcomes/followup"
	"tavolo/internal/wording/edition"
	"tavolo/internal/wording/roletext"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site/doc"
)

// GroupRoles returns a table with the role (such as decisive or consultative) that each stakeholder group had in the
// decision, and the reason. If readerID is not empty, the table also includes that participant's role.
func (b Builder) GroupRoles(readerID string) []doc.Block {
	var rows [][]doc.Line
	for _, judgement := range rolesInDisplayOrder(b.Roles) {
		switch judgement.Participant {
		case "": // the role of a stakeholder group
			rows = append(rows, b.roleRow(doc.Plain(b.Subject(judgement)), judgement))
		case readerID:
			rows = append(rows, b.roleRow(doc.Strong(b.Say("page/me", "who", b.Name(readerID))), judgement))
		}
	}

	if b.Decision.AwaitsSides && !access.HasRolesOfSides(b.Roles) {
		blocks := []doc.Block{b.Note("page/roles-await-sides")}
		if len(rows) > 0 {
			blocks = append(blocks, b.roleTable(b.Say("page/roles-caption"), rows))
		}
		return blocks
	}
	if len(rows) == 0 && (b.hadNoVote() || b.Decision.ShowOfHands) {
		return []doc.Block{b.Empty("page/roles-after-meeting")}
	}
	if len(rows) == 0 {
		return []doc.Block{b.Empty("page/no-roles-yet")}
	}

	return append([]doc.Block{b.Note("page/users-what"), b.roleTable(b.Say("page/roles-caption"), rows)}, b.Settlement()...)
}

// RolesOfSides leaves out single people, because a person with the same reason as one side belongs to that side.
func (b Builder) RolesOfSides() []*apiv1.Judgement {
	return slices.DeleteFunc(rolesInDisplayOrder(b.Roles), func(j *apiv1.Judgement) bool { return j.Participant != "" })
}

// isFormerMemberWithoutRole reports whether a person had no role in the decision and had left the group before voting
// opened. Lists of roles omit such people, because "no role" would wrongly suggest that the group had excluded them.
func (b Builder) isFormerMemberWithoutRole(judgement *apiv1.Judgement) bool {
	membershipEnd := b.ByID[judgement.Participant].GetMembershipEnd()
	if membershipEnd == nil || role.Role(judgement.Role) != role.None {
		return false
	}
	return membershipEnd.At.AsTime().Before(b.Decision.OpenedAt.AsTime())
}

func (b Builder) roleTable(caption string, rows [][]doc.Line) doc.Block {
	columns := []string{b.Say("page/who"), b.Say("page/role"), b.Say("page/reason")}
	return doc.Block{Table: &doc.Table{Caption: caption, Columns: columns, Rows: rows}}
}

func (b Builder) roleRow(who doc.Line, judgement *apiv1.Judgement) []doc.Line {
	return []doc.Line{who, b.roleWord(judgement), doc.Plain(b.RoleReason(judgement))}
}

// WasAskedAgain reports whether a member denied the agreement, and a later meeting agreed anew. The record calls that
// replaced, although the words may be the same.
func (b Builder) WasAskedAgain() bool {
	inLaterMeeting := func(step *apiv1.ActView) bool { return followup.AsksAgain(step.GetAct(), doc.SessionOf(b.Decision.Id)) }
	return b.label() == decision.LabelReplaced && slices.ContainsFunc(b.Decision.Acts, inLaterMeeting)
}

func (b Builder) roleWord(judgement *apiv1.Judgement) doc.Line {
	c := b.roleCase(judgement)
	if c.IsOwn && role.Reason(judgement.Reason) == role.Absent && c.Absence == "" && !b.hadNoVote() {
		return doc.Strong(b.MarkWord(peopletable.DidNotVote))
	}
	return b.RoleIn(b.Decision.Summary, judgement.Role)
}

func (b Builder) roleCase(judgement *apiv1.Judgement) (c roletext.Case) {
	if b.reader != "" && judgement.Participant == b.reader {
		c = b.ownRole
		c.IsOwn = true
	}
	c.Judgement, c.Summary = judgement, b.Decision.Summary
	if b.Locale != b.InEdition(edition.Original) { // approved minutes keep their sentences
		c.HasDismissal = slices.ContainsFunc(b.Decision.Acts, isDismissal)
	}
	return c
}

func isDismissal(step *apiv1.ActView) bool {
	return step.GetAct().GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED
}

func (b Builder) explain(c roletext.Case) roletext.Explanation {
	explanation := roletext.Explain(string(b.Locale), c)
	explanation.Part += b.whyUndecided(c.Judgement)
	return explanation
}

func (b Builder) whyUndecided(judgement *apiv1.Judgement) string {
	if role.Reason(judgement.Reason) != role.NoDecision || b.Decision.GetUndecided() == "" {
		return ""
	}
	return " " + b.OutcomeReason() + "."
}

// Settlement says who settled the matter, once for a table of roles.
func (b Builder) Settlement() []doc.Block {
	text := roletext.Settlement(string(b.Locale), b.Roles, b.Decision.Summary)
	if text == "" || b.IsUnexplained {
		return nil
	}
	return []doc.Block{doc.Paragraph(doc.Plain(text))}
}

// showsPower is false for a member, who reads what she did and who had the last word. A facilitator chooses the rules,
// and so needs the voting power.
func (b Builder) showsPower() bool { return b.reader == "" || b.Anonymous || b.facilitates }

// chanceFlags are about voting power, which assumes random ballots. Pages have them only beside that assumption.
var chanceFlags = []string{role.Weak, role.PowerEstimated, role.PowerLater}

var powerFlags = []string{role.CanStop, role.PivotalUniform, "power_by_participation"}

// RoleReason explains a role in a table, which Settlement completes.
func (b Builder) RoleReason(judgement *apiv1.Judgement) string {
	if b.IsUnexplained && b.WasAskedAgain() {
		return b.Say("page/part-they-asked-again")
	}
	if b.IsUnexplained {
		key, flags := roletext.AsApproved(judgement, b.Decision.Summary)
		return b.Say(key) + b.whyUndecided(judgement) + b.remarks(judgement, flags)
	}

	c := b.roleCase(judgement)
	return b.explain(c).Part + b.remarks(judgement, roletext.Remarks(c))
}

// remarks words flags and, if later events changed the role, gives the one at the close. Each sentence follows a space.
func (b Builder) remarks(judgement *apiv1.Judgement, flags []string) (text string) {
	for _, flag := range flags {
		lacksAssumption := b.isPage && slices.Contains(chanceFlags, flag)
		if !lacksAssumption && (b.showsPower() || !slices.Contains(powerFlags, flag)) {
			text += " " + b.Say("flag/"+flag)
		}
	}

	if judgement.RoleAtDecision != "" && judgement.RoleAtDecision != judgement.Role {
		text += " " + b.Say("why/at-decision", "role", strings.ToLower(b.MarkWord(judgement.RoleAtDecision)))
	}
	return text
}

func rolesInDisplayOrder(judgements []*apiv1.Judgement) []*apiv1.Judgement {
	rank := func(j *apiv1.Judgement) int {
		switch {
		case j.Who == evidence.Strict:
			return 0
		case j.Who == evidence.Broad:
			return 1
		case j.Participant == "":
			return 2
		}
		return 3
	}

	return slices.SortedStableFunc(slices.Values(judgements), func(a, b *apiv1.Judgement) int {
		return rank(a) - rank(b)
	})
}
