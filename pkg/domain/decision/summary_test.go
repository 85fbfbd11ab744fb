package decision_test

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestSummaryHasTheFirstStateThatApplies(t *testing.T) {
	t.Parallel()

	acts := map[string]*eventv1.ActRecorded{
		"confirm": {Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true},
		"differ":  {Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT},
		"replace": {Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true},
		"reverse": {Kind: eventv1.ActKind_ACT_KIND_REVERSED, By: "d1"},
		"due":     {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: "2026-07-02"},
		"past":    {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: "2026-07-01"},
		"explain": {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED},
		"do":      {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED},
		"decline": {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED},
		"defer":   {Kind: eventv1.ActKind_ACT_KIND_DEFERRED},
	}
	for life, want := range map[string]decision.Status{
		"": "adopted", "due": "adopted", "past": "overdue", "past due": "adopted", "past explain": "overdue",
		"due explain": "in_progress", "past do": "done", "past decline": "not_done", "defer": "no_decision",
		"do replace": "replaced", "reverse": "reversed", "differ": "reversed",
		"ratified past": "awaiting_management", "ratified confirm": "adopted", "ratified past confirm": "overdue",
		"ratified past differ": "refused", "ratified differ confirm": "adopted", "ratified confirm differ": "reversed",
	} {
		vote := &decision.State{Phase: decision.Closed, Outcome: adopted}
		for step := range strings.FieldsSeq(life) {
			if step == "ratified" {
				vote.Charter = &eventv1.Charter{Ratification: eventv1.Ratification_RATIFICATION_MERIT}
			} else {
				vote.Acts = append(vote.Acts, decision.Act{ActRecorded: acts[step]})
			}
		}

		if got := vote.Summary().At(time.Date(2026, 7, 2, 0, 0, 0, 0, time.UTC)).Status; got != want {
			t.Errorf("state after %q = %s, want %s", life, got, want)
		}
	}
}

func TestWordingIsTheLastTextToBeDecided(t *testing.T) {
	t.Parallel()

	amended := &eventv1.ProposalAmended{Text: sealed}
	before := given(t, charter(&eventv1.Rule{Method: consent}), amended)
	if s := before.State(); s.Wording() != s.Proposal || s.AmendedInRound() {
		t.Errorf("wording before the rounds = %v (in a round: %t), want the proposal", s.Wording(), s.AmendedInRound())
	}
	after := before.Given(&eventv1.RoundBegun{Round: eventv1.Round_ROUND_AMEND}, amended)
	if s := after.State(); s.Wording() != s.Amendments[1].Text || !s.AmendedInRound() {
		t.Errorf("wording after a round = %v (in a round: %t), want the changed text", s.Wording(), s.AmendedInRound())
	}
	if s := given(t).State(); s.Wording() != s.Question {
		t.Errorf("wording without a proposal = %v, want the question", s.Wording())
	}

	got := decision.ShortLine("è\n" + strings.Repeat("così ", 50))
	if !strings.HasPrefix(got, "è così") || utf8.RuneCountInString(got) != 160 {
		t.Errorf("ShortLine = %q, want one line of 160 characters", got)
	}
}
