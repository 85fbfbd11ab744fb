package item_test

import (
	"testing"
	"time"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const proposal = eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL

func proposalRecorded(number uint32) *eventv1.ContributionRecorded {
	return &eventv1.ContributionRecorded{Session: "a:s1", Number: number, By: "u1", Kind: proposal}
}

func TestAmendmentReplacesAnEarlierProposal(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(proposed, proposalRecorded(1), recorded("a:s1", 2))

	amend := func(number uint32) *commandv1.Contribution {
		return &commandv1.Contribution{By: "u2", Kind: proposal, Amends: number, TakesUp: 2}
	}

	given.When(record(amend(1))).Then(&eventv1.ContributionRecorded{Session: "a:s1", Number: 3, By: "u2", Kind: proposal, Amends: 1, TakesUp: 2})
	given.When(record(amend(2))).Refused("item/amends-nothing") // a statement
	given.When(record(amend(3))).Refused("item/amends-nothing")
	given.When(record(amend(1), amend(3))).Then(&eventv1.ContributionRecorded{Session: "a:s1", Number: 3, By: "u2", Kind: proposal, Amends: 1, TakesUp: 2},
		&eventv1.ContributionRecorded{Session: "a:s1", Number: 4, By: "u2", Kind: proposal, Amends: 3, TakesUp: 2})
	given.When(record(&commandv1.Contribution{By: "u2", Kind: statement, Amends: 1})).Refused("item/amends-without-proposal")
	scenario(t).Given(proposed, &eventv1.ContributionRecorded{Session: "a:s2", Number: 1, By: "u1", Kind: proposal}).When(record(amend(1))).Refused("item/takes-up-nothing")
	scenario(t).Given(proposed, &eventv1.ContributionRecorded{Session: "a:s2", Number: 1, By: "u1", Kind: proposal}).
		When(record(&commandv1.Contribution{By: "u2", Kind: proposal, Amends: 1})).Refused("item/amends-nothing")
}

func TestTakenUpContributionMustPrecede(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(proposed, recorded("a:s1", 1))
	given.When(record(&commandv1.Contribution{By: "u2", Kind: statement, TakesUp: 1})).Then(&eventv1.ContributionRecorded{Session: "a:s1", Number: 2, By: "u2", Kind: statement, TakesUp: 1})
	given.When(record(&commandv1.Contribution{By: "u2", Kind: statement, TakesUp: 2})).Refused("item/takes-up-nothing")
	given.When(&commandv1.CorrectContributions{Session: "a:s1", Contributions: []*commandv1.Contribution{{By: "u1", Kind: proposal, TakesUp: 1}}}).Refused("item/takes-up-nothing")
}

func TestTextCanBeAddedToAContribution(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(proposed, recorded("a:s1", 1), recorded("a:s2", 1))

	word := func(change func(*commandv1.WordContribution)) *commandv1.WordContribution {
		c := &commandv1.WordContribution{Session: "a:s1", Number: 1, By: "u1", Text: words}
		change(c)
		return c
	}

	worded := func(kind eventv1.ContributionKind) *eventv1.ContributionWorded {
		return &eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: kind, Text: sealed}
	}

	given.When(word(func(*commandv1.WordContribution) {})).Then(worded(statement))
	given.When(word(func(c *commandv1.WordContribution) { c.Kind = advice })).Then(worded(advice))
	given.When(word(func(c *commandv1.WordContribution) { c.EnteredBy = "u2" })).
		Then(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: sealed, EnteredBy: "u2"})
	given.When(word(func(c *commandv1.WordContribution) { c.Text, c.Kind = nil, advice })).Then(&eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: advice})
	given.When(word(func(c *commandv1.WordContribution) { c.Text, c.Kind = nil, statement })).Then()
	given.When(word(func(c *commandv1.WordContribution) { c.Text = nil })).Refused("item/nothing-said")
	given.When(word(func(c *commandv1.WordContribution) { c.Number = 2 })).Refused("item/no-such-contribution")
	given.When(word(func(c *commandv1.WordContribution) { c.Session = "a:s3" })).Refused("item/no-such-contribution")
	given.When(word(func(c *commandv1.WordContribution) { c.By = "u2" })).Refused("item/not-their-words")
	given.When(word(func(c *commandv1.WordContribution) { c.EnteredBy = "x9" })).Refused("item/not-enrolled")
}

func TestWordContributionKeepsAmendments(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(proposed, proposalRecorded(1), &eventv1.ContributionRecorded{
		Session: "a:s1", Number: 2, By: "u1", Kind: proposal, Amends: 1,
	})

	for _, number := range []uint32{1, 2} {
		given.When(&commandv1.WordContribution{Session: "a:s1", Number: number, By: "u1", Kind: statement}).Refused("item/amends-without-proposal")
		given.When(&commandv1.WordContribution{Session: "a:s1", Number: number, By: "u1", Text: words}).
			Then(&eventv1.ContributionWorded{Session: "a:s1", Number: number, Kind: proposal, Text: sealed})
	}
}

func TestWordContributionChangesOnlyTextAndKind(t *testing.T) {
	t.Parallel()

	later := decidertest.Now.Add(time.Hour)
	given := scenario(t).Given(proposed, &eventv1.ContributionRecorded{Session: "a:s1", Number: 1, By: "u1", Kind: statement, Seconds: 40, Text: sealed})
	c := given.Given(decidertest.At(later, &eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement, Text: sealed, EnteredBy: "u2"})).State().ContributionsIn("a:s1")[0]
	if c.Words.Commit != "c3" || c.EnteredBy != "u2" || c.By != "u1" || c.Seconds != 40 || !c.At.Equal(decidertest.Now) || c.Seq != 2 || c.SortedSeq != 0 || !c.SortedAt.IsZero() {
		t.Errorf("after a new text: got %+v, want only the text (c3) and its typist (u2) changed", c)
	}

	c = given.Given(decidertest.At(later, &eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: advice})).State().ContributionsIn("a:s1")[0]
	if c.Words.Commit != "c2" || c.Kind != advice || c.SortedSeq != 3 || !c.SortedAt.Equal(later) || c.Seq != 2 {
		t.Errorf("after a new kind: got %+v, want advice since commit 3, with the text of c2", c)
	}

	soon := decidertest.Now.Add(time.Minute) // recorded later, but it happened earlier
	c = given.Given(decidertest.At(later, &eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: advice}), decidertest.At(soon, &eventv1.ContributionWorded{Session: "a:s1", Number: 1, Kind: statement})).State().ContributionsIn("a:s1")[0]
	if c.Kind != statement || c.SortedSeq != 4 || !c.SortedAt.Equal(later) {
		t.Errorf("after a backdated kind: got %+v, want a statement since commit 4, sorted at %v", c, later)
	}
}

func TestSaidSeqIsKeptBySession(t *testing.T) {
	t.Parallel()
	s := scenario(t).Given(proposed, recorded("a:s1", 1), recorded("a:s2", 1), handRaised("u1"), &eventv1.ContributionWorded{Session: "a:s1", Number: 1, Text: sealed},
		&eventv1.ContributionsCorrected{Session: "a:s2"}, admitted).State()
	if len(s.SaidSeq) != 2 || s.SaidSeq["a:s1"] != 5 || s.SaidSeq["a:s2"] != 6 {
		t.Errorf("SaidSeq = %v, want 5 for a:s1 and 6 for a:s2", s.SaidSeq)
	}
}
