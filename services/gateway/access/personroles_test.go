package access

import "testing"

func TestMembersReadNoTableOfPeople(t *testing.T) {
	t.Parallel()

	const rest = ` users: {} decisions_withheld: 2 workspace: "dsm"`
	checkReaders(t, "people's roles", Reader.RedactPersonRoles, `people: {who: "u4" number: 7}`+rest, becomes{
		members: `workspace: "dsm" withheld: true`, evaluators: `people: {who: "persona 7" number: 7}` + rest,
	})
	checkReaders(t, "table of people", Reader.RedactPeopleTable, `workspace: "dsm" groups: {} rows: {} decisions: 3 incomplete: true`,
		becomes{members: `workspace: "dsm" withheld: true`})
	checkReaders(t, "who decided", Reader.RedactEvaluatedDecisions, `decisions: {kind: "vote" deciders: {people: 5 users: 1}}`,
		becomes{members: `decisions: {kind: "vote"}`})
}
