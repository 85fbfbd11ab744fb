package decisions

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// GroupRoles returns the role of each group and of the reader, with reasons.
func (c Builder) GroupRoles(me string) []doc.Block {
	var rows [][]doc.Line
	for _, j := range sortJudgements(c.Roles) {
		switch {
		case j.Participant == "":
			rows = append(rows, c.judgement(doc.Plain(c.Subject(j)), j))
		case j.Participant == me && me != "":
			rows = append(rows, c.judgement(doc.Strong(c.Say("page/me", "who", c.Name(me))), j))
		}
	}

	if len(rows) == 0 {
		return []doc.Block{c.Empty("page/no-roles-yet")}
	}

	return []doc.Block{c.Note("page/users-what"), c.roleTable(c.Say("page/roles-caption"), rows)}
}

// PersonRoles returns the role of each person, with reasons.
func (c Builder) PersonRoles() []doc.Block {
	var rows [][]doc.Line
	for _, j := range sortJudgements(c.Roles) {
		if j.Participant != "" {
			rows = append(rows, c.judgement(doc.Plain(c.Subject(j)), j))
		}
	}

	if len(rows) == 0 {
		return nil
	}

	return []doc.Block{c.roleTable(c.Say("page/person-roles-caption"), rows)}
}

func (c Builder) roleTable(caption string, rows [][]doc.Line) doc.Block {
	return doc.Block{
		Table: &doc.Table{
			Caption: caption, Columns: []string{c.Say("page/who"), c.Say("page/role"), c.Say("page/reason")}, Rows: rows,
		},
	}
}

func (c Builder) judgement(who doc.Line, j *apiv1.Judgement) []doc.Line {
	why := c.Say("reason/" + j.Reason)
	if j.Reason == "no_decision" && c.Decision.GetUndecided() != "" {
		why += " " + OutcomeReason(c.Locale, c.Decision) + "."
	}

	for _, f := range role.Observations(j.Flags, j.CanStop) {
		why += " " + c.Say("flag/"+f)
	}

	if j.RoleAtDecision != "" && j.RoleAtDecision != j.Role {
		why += " " + c.Say("why/at-decision", "role", strings.ToLower(c.Say("role/"+j.RoleAtDecision)))
	}

	return []doc.Line{who, c.RoleName(j.Role), doc.Plain(why)}
}

// sortJudgements sorts judgements: users:strict, users:broad, constituencies, persons.
func sortJudgements(all []*apiv1.Judgement) []*apiv1.Judgement {
	place := func(j *apiv1.Judgement) int {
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

	sorted := slices.Clone(all)
	slices.SortStableFunc(sorted, func(a, b *apiv1.Judgement) int { return place(a) - place(b) })
	return sorted
}
