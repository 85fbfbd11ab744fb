package decisions

import (
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestRoles_NoSideCanStopAfterADismissal(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Facilitates = true
	input.Roles = []*apiv1.Judgement{
		{Who: evidence.Strict, Role: "consultative", Rule: 10, Reason: "objection_dismissed", CanStop: true},
		{Who: "constituency:professional", Role: "decisive", Rule: 13, Reason: "binding_vote", CanStop: true},
	}
	dismissal := []*apiv1.ActView{{Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED}}}

	for name, c := range map[string]struct {
		edition uint32
		acts    []*apiv1.ActView
		want    bool
	}{
		"no dismissal":     {edition.Current, nil, true},
		"dismissal":        {edition.Current, dismissal, false},
		"approved minutes": {edition.Original, dismissal, true},
	} {
		loc := doc.Locale("it").InEdition(c.edition)
		input.Decision.Acts = c.acts
		for _, judgement := range input.Roles {
			why := roleExplanationsPage(loc, input, []*apiv1.WhyResponse{{Judgement: judgement}})
			for _, text := range []string{newBuilder(loc, input).RoleReason(judgement), doctest.Markdown(t, why)} {
				if got := strings.Contains(text, loc.Say("flag/can_stop")); got != c.want {
					t.Errorf("%s: %s can stop the proposal: %t, want %t in:\n%s", name, judgement.Who, got, c.want, text)
				}
			}
		}
	}
}

func TestRoles_PostponementIsNoProofOfAgreement(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Decision.Charter.Rule = &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}
	input.Decision.Summary = &feedv1.Summary{Kind: "decision", Way: "agreement"}
	for outcome, want := range map[eventv1.Outcome]bool{
		eventv1.Outcome_OUTCOME_ADOPTED: true, eventv1.Outcome_OUTCOME_NO_DECISION: false,
	} {
		input.Decision.Outcome = outcome
		got := newBuilder("en", input).evidenceWithoutVote(&apiv1.Proof{Events: []string{"voting_closed"}})
		if slices.Contains(got, "Agreed by the group") != want {
			t.Errorf("proof of %v = %q, want an agreement: %t", outcome, got, want)
		}
	}
}
