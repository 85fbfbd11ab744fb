package decisions

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/peopletable"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// sidePanelRole is a role in the side panel of a decision's page. Label is a heading such as "Your role".
type sidePanelRole struct {
	Label        string
	Role, Reason doc.Line
}

// sidePanelRoles gives the reader's own role and those by standing, or else that of service users. Only the first says who
// settled the matter.
func (b Builder) sidePanelRoles(readerID string) (roles []sidePanelRole) {
	add := func(label string, judgement *apiv1.Judgement) {
		explanation := b.explain(b.roleCase(judgement))
		if len(roles) > 0 {
			explanation.Settlement = ""
		}

		row := sidePanelRole{Label: label, Reason: doc.Plain(explanation.String())}
		if judgement.Role != "other" { // the word explains nothing, and its reason says what happened
			row.Role = b.roleWord(judgement)
		}
		roles = append(roles, row)
	}

	isReader := func(j *apiv1.Judgement) bool { return readerID != "" && j.Participant == readerID }
	if i := slices.IndexFunc(b.Roles, isReader); i >= 0 {
		add(b.Say("page/your-role"), b.Roles[i])
	}
	for _, judgement := range b.Roles {
		switch {
		case judgement.Who == evidence.Strict && len(roles) == 0:
			add(b.Say("page/role-of-users"), judgement)
		case role.IsByStanding(judgement.Who):
			add(b.Subject(judgement), judgement)
		}
	}
	return roles
}

// rolesOfGroups returns a table with the role of each side or standing, and its reason.
func (b Builder) rolesOfGroups() []doc.Block {
	var rows [][]doc.Line
	for _, judgement := range b.GroupRoles() {
		rows = append(rows, b.roleRow(doc.Plain(b.Subject(judgement)), judgement))
	}

	var blocks []doc.Block
	if b.hasRoleOf(evidence.Strict) {
		blocks = append(blocks, b.Note("page/users-what"))
	}
	blocks = append(blocks, b.roleTable(b.Say("page/roles-caption"), rows))
	return append(blocks, b.AfterRoles()...)
}

// GroupRoles leaves out single people.
func (b Builder) GroupRoles() []*apiv1.Judgement {
	return slices.DeleteFunc(rolesInDisplayOrder(b.Roles), func(j *apiv1.Judgement) bool { return j.Participant != "" })
}

func (b Builder) hasRoleOf(who string) bool {
	return slices.ContainsFunc(b.Roles, func(j *apiv1.Judgement) bool { return j.Who == who })
}

func (b Builder) readsByStanding() bool {
	return slices.ContainsFunc(b.Roles, func(j *apiv1.Judgement) bool { return role.IsByStanding(j.Who) })
}

// RoleNotes say what roles by standing tell about service users. It is empty for a reader who gets the roles of sides.
func (b Builder) RoleNotes() (notes []string) {
	if !b.readsByStanding() {
		return nil
	}

	if sides := b.Decision.Charter.GetElectorate().GetConstituencies(); len(sides) > 0 {
		notes = append(notes, b.Say("page/rule-lets-vote", "sides", b.Constituencies(sides)))
	}
	if sides := decision.NeededSides(b.Decision.Charter.GetRule()); len(sides) > 0 {
		notes = append(notes, b.Say("page/rule-needs-sides", "sides", b.Constituencies(sides)))
	}
	if !b.hasRoleOf(role.ShownUsers) {
		notes = append(notes, b.Say("page/users-not-told"))
	}
	return notes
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

// AfterRoles follows a table of roles. It says once who settled the matter, and what the table leaves open.
func (b Builder) AfterRoles() (blocks []doc.Block) {
	if text := roletext.Settlement(string(b.Locale), b.Roles, b.Decision.Summary); text != "" && !b.IsUnexplained {
		blocks = append(blocks, doc.Paragraph(doc.Plain(text)))
	}
	for _, note := range b.RoleNotes() {
		blocks = append(blocks, doc.Note(note))
	}
	return blocks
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
		key, flags := roletext.AsApproved(judgement)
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
