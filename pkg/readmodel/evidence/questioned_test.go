package evidence

import (
	"slices"
	"testing"
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOnlyTheAnswerToADenialReplacesIt(t *testing.T) {
	t.Parallel()

	march, april, may := in2026(time.March, 5), in2026(time.April, 2), in2026(time.May, 7)
	trip := onItem("g:trip")
	askedAgain := func(d *decisionFacts) { d.denial.askedAgainIn = "g:2026-04-02" }
	undecided := func(d *decisionFacts) { d.fate = fateUndecided }
	for name, test := range map[string]struct {
		group *planningTable
		want  []RowWord
	}{
		"a decision in another meeting": {table().agree(1, may, trip), []RowWord{WordQuestioned, WordDecisive}},
		"a vote that decided nothing":   {table().agree(1, april, trip, undecided), []RowWord{WordQuestioned, WordDecisive}},
		"a decision on another item":    {table().agree(1, april), []RowWord{WordQuestioned, WordDecisive}},
		"one answer for two denials": {
			table().agree(1, march.Add(time.Hour), trip, denied, askedAgain).agree(1, april, trip), []RowWord{"", WordQuestioned, WordDecisive},
		},
	} {
		list := test.group.agree(1, march, trip, denied, askedAgain).reading().List(Strict, time.Time{}, time.Time{}, nextSpring)
		slices.SortFunc(list, func(a, b ListedVote) int { return a.ClosedAt.Compare(b.ClosedAt) })

		var got []RowWord
		for _, v := range list {
			got = append(got, v.Kind)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: the decisions count as %q, want %q", name, got, test.want)
		}
	}
}

func TestDenialAmongFewHidesItsSuccessorWhileQuestioned(t *testing.T) {
	t.Parallel()

	march, april, trip := in2026(time.March, 5), in2026(time.April, 2), onItem("g:trip")
	askedAgain := func(d *decisionFacts) { d.denial.askedAgainIn = "g:2026-04-02" }
	for answer, want := range map[usersAnswer]int{notCounted: 0, unconfirmed: 1} {
		page := table().agree(1, march, trip, denied, amongFew, askedAgain).agree(1, april, trip, answered(answer)).page()
		if got := page.Rows[0].Parts[0].Latest; len(got) != want {
			t.Errorf("with answer %d the row quotes %v, want %d quotes", answer, got, want)
		}
	}
}

func TestQuestionedAgreementIsNeverConfirmed(t *testing.T) {
	t.Parallel()

	march := in2026(time.March, 5)
	group := table().agree(1, march, denied).visit(march, Visit{Confirmed: []eventv1.Matter{plans}})
	if got := group.period(time.Time{}, nextSpring).Basis().Vouching.ConfirmedByUsers; got != 0 {
		t.Errorf("a visit has confirmed %d denied agreements, want none", got)
	}
}

func TestSecondDenialAmongFewIsNotQuoted(t *testing.T) {
	t.Parallel()

	trip, askedAgain := onItem("g:trip"), func(d *decisionFacts) { d.denial.askedAgainIn = "g:2026-04-02" }
	page := table().agree(1, in2026(time.March, 5), trip, denied, askedAgain).agree(1, in2026(time.April, 2), trip, denied, amongFew).page()
	if got := page.Rows[0].Parts[0].Latest; len(got) > 0 {
		t.Errorf("the row quotes %v, want nothing", got)
	}
}

func TestDenialWithoutTotalsWasAmongFew(t *testing.T) {
	t.Parallel()

	for answers, want := range map[*eventv1.AgreementAnswers]bool{
		{AnyDenied: true}: true, {AnyDenied: true, Confirmed: new(uint32(4)), Denied: new(uint32(1))}: false, {}: false,
	} {
		agreement, _ := liveAgreement("--", &eventv1.AgreementAnswersCounted{Answers: answers})
		if got := denialOf(agreement).fewCouldAnswer; got != want {
			t.Errorf("%v: a quote would point at those who answered: %t, want %t", answers, got, want)
		}
	}
}
