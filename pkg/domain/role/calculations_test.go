package role_test

import (
	"fmt"
	"slices"
	"testing"

	"tavolo/pkg/domain/role"
)

// The worked figures of the proof: "users have 6 votes, 14 are needed, any two members of staff have 14".
func TestCalculations_CompareVotesOfEachRule(t *testing.T) {
	t.Parallel()

	const people = "u1 u2 p1 p2 p3"

	weighted := func(rule string) string {
		return `decision: {id: d1, charter: {rule: ` + rule + `}, electorate: [
			{participant: u1, standing: binding_vote, weight: 2, ballot: for}, {participant: u2, standing: binding_vote, weight: 4, ballot: for},
			{participant: p1, standing: binding_vote, weight: 7, ballot: for}, {participant: p2, standing: binding_vote, weight: 7, ballot: for},
			{participant: p3, standing: binding_vote, weight: 7, ballot: against}]}`
	}

	consent := `decision: {id: d1, charter: {rule: {method: consent}}, electorate: [
		{participant: u1, standing: consent, ballot: for}, {participant: p1, standing: consent, ballot: for}, {participant: p2, standing: consent, ballot: for}]}`
	sole := `decision: {id: d1, charter: {rule: {method: sole, holder: p1}}, electorate: [
		{participant: u1, standing: consulted, advice: for}, {participant: p1, standing: binding_vote, ballot: for}]}`

	for _, test := range []struct{ item, who, want string }{
		{weighted("{method: majority}"), "users:strict", "6 of 27, 14 needed, any 2 professional have 14"},
		{weighted("{method: majority}"), "constituency:professional", "21 of 27, 14 needed, any 0  have 0"},
		{consent, "users:strict", "1 of 3, 3 needed, any 0  have 0"},
		{sole, "users:strict", "0 of 1, 1 needed, any 1 professional have 1"},
		{sole, "constituency:professional", "1 of 1, 1 needed, any 0  have 0"},
	} {
		c := caseOf(t, parseMinutes(t, meetingYAML(people, test.item)))
		parties := c.Parties()
		i := slices.IndexFunc(parties, func(p role.Party) bool { return p.Who == test.who })

		got := c.Calculations(parties[i])
		if len(got) != 1 {
			t.Errorf("Calculations(%s) = %v, want one", test.who, got)
			continue
		}

		calculation := got[0]
		if text := fmt.Sprintf("%d of %d, %d needed, any %d %s have %d", calculation.Votes, calculation.All, calculation.Needed, calculation.People, calculation.Constituency, calculation.Have); text != test.want {
			t.Errorf("Calculations(%s) = %s, want %s", test.who, text, test.want)
		}
	}
}

func TestCalculations_NeedAVoteThatWasUsed(t *testing.T) {
	t.Parallel()

	for _, item := range []string{
		decisionYAML(majority, entry("u1", "binding_vote", "present: false")+vote("for", "p1"), ""),
		decisionYAML("rule: {method: agreement}", entry("u1", "consent", "")+entry("p1", "consent", ""), ""),
	} {
		if c := caseIn(t, "u1 p1", item); c.Calculations(partyOf(c, "u1")) != nil {
			t.Errorf("%s: got %v, want no calculation", item, c.Calculations(partyOf(c, "u1")))
		}
	}
}
