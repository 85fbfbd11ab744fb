package pages

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// groupRoles returns the role of each group and of the reader, with reasons.
func (c decisionPage) groupRoles(me string) []Block {
	var rows [][]Line
	for _, j := range sortJudgements(c.roles) {
		switch {
		case j.Participant == "":
			rows = append(rows, c.judgement(plain(c.subject(j)), j))
		case j.Participant == me && me != "":
			rows = append(rows, c.judgement(strong(c.say("page/me", "who", c.name(me))), j))
		}
	}

	if len(rows) == 0 {
		return []Block{c.Empty("page/no-roles-yet")}
	}

	return []Block{c.Note("page/users-what"), c.roleTable(c.say("page/roles-caption"), rows)}
}

// personRoles returns the role of each person, with reasons.
func (c decisionPage) personRoles() []Block {
	var rows [][]Line
	for _, j := range sortJudgements(c.roles) {
		if j.Participant != "" {
			rows = append(rows, c.judgement(plain(c.subject(j)), j))
		}
	}

	if len(rows) == 0 {
		return nil
	}

	return []Block{c.roleTable(c.say("page/person-roles-caption"), rows)}
}

func (c decisionPage) roleTable(caption string, rows [][]Line) Block {
	return Block{Table: &Table{Caption: caption, Columns: []string{c.say("page/who"), c.say("page/role"), c.say("page/reason")}, Rows: rows}}
}

func (c decisionPage) judgement(who Line, j *apiv1.Judgement) []Line {
	why := c.say("reason/" + j.Reason)
	if j.Reason == "no_decision" && c.d.GetUndecided() != "" {
		why += " " + c.outcomeReason(c.d) + "."
	}

	for _, f := range role.Observations(j.Flags, j.CanStop) {
		why += " " + c.say("flag/"+f)
	}

	if j.RoleAtDecision != "" && j.RoleAtDecision != j.Role {
		why += " " + c.say("why/at-decision", "role", strings.ToLower(c.say("role/"+j.RoleAtDecision)))
	}

	return []Line{who, c.roleName(j.Role), plain(why)}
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
