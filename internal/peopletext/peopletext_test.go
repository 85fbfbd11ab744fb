package peopletext

import (
	"slices"
	"testing"

	"tavolo/internal/peopletable"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestEveryReasonOfAMarkHasASentence(t *testing.T) {
	t.Parallel()

	inNoMark := []role.Reason{
		role.CapacityUndeclared, role.Unattributable, role.OnlySidePresent, role.Erased, role.NoDecision, role.AdviceAdopted,
	}
	reasons := []string{peopletable.NotAtMeeting, peopletable.NotInRoom, peopletable.Questioned}
	for _, rule := range role.Rules {
		for _, given := range rule.Gives {
			if !slices.Contains(inNoMark, given.Reason) {
				reasons = append(reasons, string(given.Reason))
			}
		}
	}

	for _, summary := range []*feedv1.Summary{
		nil, {Outside: &feedv1.OutsideSummary{}}, {Outside: &feedv1.OutsideSummary{ByManagement: true}},
		{Request: &feedv1.RequestSummary{ToOtherBody: true}},
	} {
		for _, reason := range reasons {
			if key := "page/part-they-" + reasonCode(&apiv1.RoleMark{Reason: reason}, summary); !catalogue.Pages.Has(key) {
				t.Errorf("%s has no text, want one", key)
			}
		}
	}
}
