package evidence

import (
	"testing"

	"tavolo/pkg/domain/item"
)

func TestDuplicateUncoversNoSingleUsersMarks(t *testing.T) {
	t.Parallel()

	isUser := perUserDefinition[bool]{true, true}
	for _, isDuplicate := range []bool{false, true} {
		facts := Assemble([]Part{
			{initiative: &initiativeFacts{id: "g", members: []classifiedMember{
				{participant: "u1", isServiceUser: isUser}, {participant: "u2", isServiceUser: isUser, isDuplicate: isDuplicate},
			}}},
			{item: &itemFacts{id: "g:i", importanceMarks: []item.Mark{{By: "u1"}}}},
			{decision: &decisionFacts{id: "g:s:d", item: "g:i"}},
		})
		if got := facts.decisions[0].userInfluence[0].markedImportant; got == isDuplicate {
			t.Errorf("the second user is a duplicate: %t; the mark counts: %t", isDuplicate, got)
		}
	}
}
