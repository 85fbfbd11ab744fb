package decisions

import (
	"testing"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRuleNamesTheSidesThatVote(t *testing.T) {
	t.Parallel()

	const everyone, staff = "Everyone here", "The rule gives the vote to: Professionals."
	terms := sampleTerms(t, `method: METHOD_MAJORITY`, `rule: ELECTORATE_RULE_HERE constituencies: "professional"`)

	section := ruleSection(t, terms, true)
	doctest.WantTexts(t, "public page", section, staff)
	doctest.WantNoTexts(t, "public page", section, everyone)

	approved := Builder{People: doc.NewGroupPeople(doc.Locale("en").InEdition(edition.Formal), nil), Decision: viewOfTerms(terms)}
	annex := doctest.Markdown(t, doc.Document{Blocks: []doc.Block{approved.Charter()}})
	doctest.WantTexts(t, "annex that was approved earlier", annex, everyone)
	doctest.WantNoTexts(t, "annex that was approved earlier", annex, staff)
}

func TestPublicRuleHidesHowManyItNames(t *testing.T) {
	t.Parallel()

	one := sampleTerms(t, `method: METHOD_MAJORITY veto: "a" requires_for: "b"`, "")
	two := sampleTerms(t, `method: METHOD_MAJORITY veto: ["a", "b"] requires_for: ["a", "b"]`, "")

	doctest.Want(t, "public rule that names two people", ruleSection(t, two, true), ruleSection(t, one, true))
	doctest.WantTexts(t, "public rule", ruleSection(t, one, true), "Someone has a veto", "the people whom the rule names")
	doctest.WantTexts(t, "members' rule", ruleSection(t, two, false), "Right of veto: Ada and Bruno.")
}

func TestBallotStatesTheRarerRules(t *testing.T) {
	t.Parallel()

	const neutral = "I abstain: neither yes nor no"
	for _, c := range []struct {
		rule             string
		standing         eventv1.Standing
		summary, abstain string
	}{
		{`method: METHOD_MAJORITY`, 0, "It needs more votes for than against. ", neutral},
		{`method: METHOD_MAJORITY`, eventv1.Standing_STANDING_VETO, "Majority. Someone has a veto: their no stops the proposal. ", neutral},
		{`method: METHOD_MAJORITY`, eventv1.Standing_STANDING_CONSULTED, "against. Not all participants have a vote. ", neutral},
		{`method: METHOD_MAJORITY base: BASE_PRESENT`, 0, "Majority. An abstention counts as a no. ", "I abstain: it counts as a no"},
		{`method: METHOD_MAJORITY min_members_for: 3`, 0, "An abstention can count as a no. ", "I abstain: it can count as a no"},
		{`method: METHOD_APPROVAL requires: "user"`, 0, "half of this side behind it: Service users. ", neutral},
	} {
		terms := sampleTerms(t, c.rule, "")
		if c.standing != 0 {
			terms.Electors[1].Standing = c.standing
		}

		page := ballotPage("en", ballotInput(viewOfTerms(terms), &apiv1.OwnBallot{Participant: "a", Open: true}))
		doctest.WantTexts(t, "summary of "+c.rule, page.RuleSummary, c.summary)
		doctest.Want(t, "third choice of "+c.rule, page.BallotForms[0].Choices[2].Text, c.abstain)
	}
}
