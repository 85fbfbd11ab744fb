package store_test

import (
	"reflect"
	"testing"

	"tavolo/pkg/domain/aggregate"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
	"tavolo/services/views/internal/viewstest"
)

func mustGet(t *testing.T, server *viewstest.Server, kind aggregate.Kind, id string) *aggregate.Aggregate {
	agg, err := server.CatchUp("dsm").Get(t.Context(), kind, id)
	if err != nil {
		t.Fatal(err)
	}
	return agg
}

func TestCachedFold_KeepsAggregateThatBecameLarge(t *testing.T) {
	t.Parallel()

	server := viewstest.LargeMeeting(t, 4)
	mustGet(t, server, aggregate.Item, "csm:i1")
	sealed := &eventv1.Sealed{KeyId: make([]byte, 16), Version: 1, Ciphertext: make([]byte, 2000)}

	for range store.MaxFoldBytes/len(sealed.Ciphertext) + 1 {
		server.Do(&commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{{
			By: "p-00000000", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT,
			Text: &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}},
		}}})
	}

	if first := mustGet(t, server, aggregate.Item, "csm:i1"); mustGet(t, server, aggregate.Item, "csm:i1") != first {
		t.Error("got a new fold although no commit followed, want the cached one")
	}
}

func TestCachedFold_AddsNewBallotsToCopy(t *testing.T) {
	t.Parallel()

	server := viewstest.LargeMeeting(t, 4)
	key := aggregate.Key{Kind: aggregate.Decision, ID: "csm:s1:d2"}
	before := mustGet(t, server, key.Kind, key.ID)
	server.Do(viewstest.Cast(key.ID, viewstest.Ballot(before.Decision.Awaited()[0], viewstest.No)))
	after := mustGet(t, server, key.Kind, key.ID)

	whole, err := server.CatchUp("dsm").Fold(t.Context(), key, tables.NoSeqLimit, nil)
	if err != nil {
		t.Fatal(err)
	}

	if len(before.Decision.Ballots) != 2 || len(after.Decision.Ballots) != 3 {
		t.Errorf("%d ballots before and %d after, want 2 and 3", len(before.Decision.Ballots), len(after.Decision.Ballots))
	}
	if after.Seq != whole.Seq || after.Version != whole.Version ||
		!reflect.DeepEqual(after.Decision.Ballots, whole.Decision.Ballots) {
		t.Errorf("ballots of the cached fold: got %+v, want those of a fresh one, %+v", after.Decision.Ballots,
			whole.Decision.Ballots)
	}
}
