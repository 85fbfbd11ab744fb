package access

import (
	"context"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func readsNamesOf(ctx context.Context, group InitiativeRef) bool {
	return audience.From(ctx).IsInside(audience.Group(group))
}

func TestOnlyThoseInsideAGroupReadItsNames(t *testing.T) {
	t.Parallel()

	twoGroups := &apiv1.ListRolesRequest{Workspace: "dsm", Initiative: "orari", Decision: "cucina:s:d"}
	for name, request := range map[string]proto.Message{
		"the group": aboutOurGroup(), "two groups": twoGroups,
		"the department": &apiv1.ListRolesRequest{Workspace: "dsm"}, "no place": &apiv1.PowerRequest{},
	} {
		checkWho(t, "reads the group's names in a query about "+name, members|facilitators, func(kind kinds) bool {
			return readsNamesOf(kind.request(nil, request).WithAudience(t.Context()), ourGroup)
		})
	}

	checkWho(t, "reads the other group's names", aNeighbour|administrators, func(kind kinds) bool {
		return readsNamesOf(kind.request(nil, twoGroups).WithAudience(t.Context()), otherGroup)
	})
	checkWho(t, "reads the group's names past the pipeline", members|facilitators, func(kind kinds) bool {
		return readsNamesOf(AsCaller(NewContext(t.Context(), &RequestContext{Caller: kind.caller()})), ourGroup)
	})
	checkWho(t, "reads the names in a live document", members|facilitators, func(kind kinds) bool {
		return kind&readers != 0 && readsNamesOf(kind.caller().Audience(ourGroup).WithAudience(t.Context()), ourGroup)
	})
}

func TestQueryOfOwnGroupNeedsNoLookUp(t *testing.T) {
	t.Parallel()

	if ctx := aMember.request(nil, aboutOurGroup()).WithAudience(t.Context()); !audience.From(ctx).IsInside(audience.Everywhere) {
		t.Errorf("audience = %+v, want one that is inside everywhere", audience.From(ctx))
	}
}

func TestNoNamesWithoutARightInTheGroup(t *testing.T) {
	t.Parallel()

	for name, caller := range map[string]Caller{
		"a member who asks as the department's evaluator": personWith(rightIn(department, mayRead), seatIn(ourGroup, mayTakePart)),
		"a seat whose right was withdrawn":                personWith(seatIn(ourGroup, apiv1.Grant_GRANT_UNSPECIFIED)),
		"a right that names no department":                personWith(rightIn(InitiativeRef{}, mayFacilitate)),
	} {
		if readsNamesOf(NewRequest(caller, nil, &apiv1.ListRolesRequest{Workspace: "dsm"}).WithAudience(t.Context()), ourGroup) {
			t.Errorf("%s reads the group's names, want none", name)
		}
	}
	if readsNamesOf(AsCaller(t.Context()), ourGroup) {
		t.Error("a context without a caller reads the group's names, want none")
	}
}

func TestReportHasMembersOrEvaluatorsFigures(t *testing.T) {
	t.Parallel()

	for period, asEvaluator := range map[string]kinds{
		`for_outsiders: true for_evaluators: true`: evaluators | facilitators,
		`for_outsiders: true`:                      evaluators,
		`for_evaluators: true`:                     evaluators,
	} {
		request := &apiv1.ListHeadlinesRequest{Period: parse[*apiv1.EvidencePeriod](t, period)}
		checkWho(t, "reads as an evaluator with "+period, asEvaluator, func(kind kinds) bool {
			return kind.reader().ForReport(request).Audience == Audience{IsEvaluator: true, IsReadOnly: true}
		})
	}

	if got := facilitator.ForReport(aboutOurGroup()); got.Audience != facilitator.Audience {
		t.Errorf("a facilitator reads a query without a period as %+v, want as a facilitator", got.Audience)
	}
}
