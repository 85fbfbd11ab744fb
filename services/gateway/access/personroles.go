package access

import apiv1 "tavolo/proto/tavolo/api/v1"

// RedactPersonRoles gives evaluators numbers instead of short ids, which can reveal a side. Members get nothing: they
// read their own year, and a change in the list of service users would tell them whether a newcomer is a service user.
func (r Reader) RedactPersonRoles(list *apiv1.ListPersonRolesResponse) {
	if r.isPlainMember() {
		list.People, list.Users, list.DecisionsWithheld, list.Withheld = nil, nil, 0, true
	}

	if r.IsEvaluator {
		for _, person := range list.People {
			person.Who = pseudonym(person.Number)
		}
	}
}

// RedactPeopleTable gives members nothing. They know who came when, so every row would name a service user.
func (r Reader) RedactPeopleTable(table *apiv1.PeopleTable) {
	if r.isPlainMember() {
		table.Groups, table.Rows, table.Decisions, table.Incomplete, table.Withheld = nil, nil, 0, false, true
	}
}
