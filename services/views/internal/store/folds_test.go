package views

import (
	"context"
	"reflect"
	"testing"

	"tavolo/pkg/domain/aggregate"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// cached returns the fold that responses use, after the views have read the whole log.
func (h *house) cached(kind aggregate.Kind, id string) *aggregate.Aggregate {
	h.t.Helper()
	h.session()
	a, err := h.views.mustFold(context.Background(), "dsm", kind, id)
	if err != nil {
		h.t.Fatal(err)
	}
	return a
}

func TestCachedFold_KeepsAggregateThatBecameLarge(t *testing.T) {
	t.Parallel()

	h := assembly(t, 4)
	h.servePeople("text")
	h.cached(aggregate.Item, "csm:i1")
	sealed := &eventv1.Sealed{KeyId: make([]byte, 16), Version: 1, Ciphertext: make([]byte, 2000)}

	for range maxFoldBytes/len(sealed.Ciphertext) + 1 {
		h.do(&commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{{
			By: "p-00000000", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT,
			Text: &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}},
		}}})
	}

	if first := h.cached(aggregate.Item, "csm:i1"); h.cached(aggregate.Item, "csm:i1") != first {
		t.Error("the item was folded again although no commit followed")
	}
}

func TestCachedFold_AddsNewBallotsToCopy(t *testing.T) {
	t.Parallel()

	h := assembly(t, 4)
	key := aggregate.Key{Kind: aggregate.Decision, ID: "csm:s1:d2"}
	before := h.cached(key.Kind, key.ID)
	h.do(&commandv1.CastBallots{Workspace: "dsm", Decision: key.ID, Ballots: []*eventv1.BallotCast{
		{Participant: before.Decision.Awaited()[0], Choice: eventv1.Choice_CHOICE_AGAINST},
	}})
	after := h.cached(key.Kind, key.ID)

	whole, err := h.views.foldOf(context.Background(), "dsm", key, func(uint64, *eventv1.Event) bool { return true })
	if err != nil {
		t.Fatal(err)
	}

	if len(before.Decision.Ballots) != 2 || len(after.Decision.Ballots) != 3 {
		t.Errorf("%d ballots before and %d after, want 2 and 3", len(before.Decision.Ballots), len(after.Decision.Ballots))
	}
	if after.Seq != whole.Seq || after.Version != whole.Version || !reflect.DeepEqual(after.Decision.Ballots, whole.Decision.Ballots) {
		t.Errorf("got %+v, but all commits give %+v", after.Decision.Ballots, whole.Decision.Ballots)
	}
}
