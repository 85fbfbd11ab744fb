package access

import apiv1 "tavolo/proto/tavolo/api/v1"

// RedactPersonRoles gives evaluators numbers instead of short ids, which can reveal a side.
func (r Reader) RedactPersonRoles(list *apiv1.ListPersonRolesResponse) {
	if r.IsEvaluator {
		for _, person := range list.People {
			person.Who = pseudonym(person.Number)
		}
	}
}
