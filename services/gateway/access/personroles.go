package access

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// RedactPersonRoles gives evaluators numbers instead of short ids, which can reveal a side. Members get nothing: they
// read their own year, and a change in the spread would tell them whether a newcomer is a service user.
func (r Reader) RedactPersonRoles(list *apiv1.ListPersonRolesResponse) {
	if r.isPlainMember() {
		list.People, list.Users, list.Spread, list.DecisionsWithheld = nil, nil, nil, 0
	}

	if r.IsEvaluator {
		for _, person := range list.People {
			person.Who = pseudonym(person.Number)
		}
	}
}

// RedactPeopleTable removes the groups of which the reader is an ordinary member, also if they evaluate the department.
// A member knows who came when, so every row would name a service user.
func (r Reader) RedactPeopleTable(table *apiv1.PeopleTable) {
	if r.isPlainMember() {
		table.Groups, table.Rows, table.Decisions, table.Incomplete, table.Withheld = nil, nil, 0, false, true
		return
	}

	for _, membership := range r.caller.Memberships {
		group := InitiativeRef{Workspace: membership.Workspace, Initiative: membership.Initiative}
		if inGroup := (Reader{Audience: r.caller.Audience(group)}); group.Workspace == table.Workspace && inGroup.isPlainMember() {
			table.Incomplete, table.Withheld = true, true
			table.Groups = slices.DeleteFunc(table.Groups, func(g *apiv1.PeopleOfGroup) bool {
				return g.Table.Initiative == group.Initiative
			})
		}
	}
}
