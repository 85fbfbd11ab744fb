package access

import "testing"

func TestEvaluatorsReadNumbersInsteadOfShortIDs(t *testing.T) {
	t.Parallel()

	checkReaders(t, "people's roles", Reader.RedactPersonRoles, `people: {who: "u4" number: 7}`,
		becomes{evaluators: `people: {who: "persona 7" number: 7}`})
}
