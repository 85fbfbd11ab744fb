package roletext

import (
	"testing"

	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// TestExplanationsAreTrueOfTheRecord in pkg/domain/role has all sentences that minutes can lead to.

func TestEveryPartHasASentence(t *testing.T) {
	t.Parallel()

	for result, byWay := range parts {
		for _, part := range byWay {
			if part != "" && !catalogue.Pages.Has("page/part-they-"+part) {
				t.Errorf("%v has the part %q, which has no text", result, part)
			}
		}
	}
}

func TestExplain_Marks(t *testing.T) {
	t.Parallel()

	rejected := &feedv1.Summary{Kind: "decision", Label: "rejected"}
	agreement := func(label string, circumstances ...string) *feedv1.Summary {
		return &feedv1.Summary{Kind: "decision", Way: "agreement", Label: label, Circumstances: circumstances}
	}
	questioned := &apiv1.RoleMark{Kind: "questioned", Reason: "questioned"}
	for _, test := range []struct {
		mark    *apiv1.RoleMark
		summary *feedv1.Summary
		want    string
	}{
		{&apiv1.RoleMark{Kind: "absent", Role: "none", Reason: "not_at_meeting"}, rejected,
			"You were not at the meeting. The proposal did not pass."},
		{&apiv1.RoleMark{Kind: "absent", Role: "none", Reason: "not_at_meeting", Excused: true, Proposed: true}, agreement("questioned"),
			"You proposed this item. You were not at the meeting, and had sent your apologies."},
		{&apiv1.RoleMark{Kind: "absent", Role: "none", Reason: "not_in_room"}, agreement("decided"),
			"You came to the meeting, but were not in the room for this decision. The group had the last word."},
		{&apiv1.RoleMark{Kind: "did_not_vote", Role: "none", Reason: "silent"}, rejected,
			"You sat this decision out. The proposal did not pass."},
		{&apiv1.RoleMark{Kind: "did_not_vote", Role: "none", Reason: "absent"}, rejected,
			"You could vote, but no vote of yours is recorded. The proposal did not pass."},
		{&apiv1.RoleMark{Kind: "other", Role: "other", Reason: "participation_unknown"}, rejected,
			"You may have had a say, but the record does not show it. The proposal did not pass."},
		{&apiv1.RoleMark{Kind: "other", Role: "other", Rule: 3, Reason: "no_decision"},
			&feedv1.Summary{Kind: "decision", Label: "decided", Circumstances: []string{"rule_replaced"}},
			"Nothing was decided. The rule was replaced after the vote, so each role and its reason follow whichever rule gives less say."},
		{questioned, agreement("replaced", "denied"), "The minutes record an agreement, but someone says it was not so."},
		{questioned, agreement("replaced", "denied", "asked_again"), catalogue.Pages.Say("en", "page/part-they-asked-again")},
		{questioned, agreement("decided"), "Someone questioned an earlier agreement, and this one, which replaces it, is not confirmed yet."},
	} {
		c := OfMark(test.mark, test.summary)
		c.IsOwn = true
		if got := Explain("en", c).String(); got != test.want {
			t.Errorf("Explain(%v) = %q, want %q", test.mark, got, test.want)
		}
	}
}

func TestSideReadsAlikeIfAbsentUnaskedOrRecused(t *testing.T) {
	t.Parallel()

	for _, way := range []string{"", "agreement", "elsewhere"} {
		explain := func(reason string, flags ...string) Explanation {
			why := &apiv1.WhyResponse{
				Judgement: &apiv1.Judgement{Who: "users:strict", Role: "none", Rule: 4, Reason: reason, Flags: flags},
				Summary:   &feedv1.Summary{Way: way}, Obstacles: []*apiv1.Obstacle{{Remedy: "binding_vote"}}, DecisiveWithout: true,
			}
			if shown, wouldBeDecisive := Obstacles("en", OfWhy(why), why); shown != nil || wouldBeDecisive {
				t.Errorf("obstacles of %s by %q = %v, %t, want none", reason, way, shown, wouldBeDecisive)
			}
			return Explain("en", OfWhy(why))
		}
		if absent, unasked, recused := explain("not_invited"), explain("silent"), explain("silent", "recused"); absent != unasked || absent != recused {
			t.Errorf("by %q: absent %q, not asked %q, recused %q, want one text", way, absent, unasked, recused)
		}
	}
}
