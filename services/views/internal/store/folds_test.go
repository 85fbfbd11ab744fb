package store_test

import (
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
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

func TestCachedFold_BelongsToOneWorkspaceAndTime(t *testing.T) {
	t.Parallel()

	// Both departments have the same row ids and sequences, and differ in one field.
	server := viewstest.New(t)
	server.Import(viewstest.Minutes("dsm-a", "Toscana", "meeting", "D"))
	server.Import(viewstest.Minutes("dsm-b", "Toscana", "focus_group", "D"))
	server.CatchUp("dsm")
	past, release, err := server.Store.AsKnownAt(t.Context(), "", timestamppb.New(server.Store.Now().Add(time.Hour)))
	if err != nil {
		t.Fatal(err)
	}
	defer release()

	session := func(reader *store.Reader, workspaceID string) *aggregate.Aggregate {
		ws, err := reader.Workspace(t.Context(), workspaceID, store.Freshness{})
		if err != nil {
			t.Fatal(err)
		}
		agg, err := ws.Get(t.Context(), aggregate.Session, "csm:s1")
		if err != nil {
			t.Fatal(err)
		}
		return agg
	}

	current := server.Store.Current()
	first := session(current, "dsm-a")
	viewstest.Equal(t, "kind in dsm-b", session(current, "dsm-b").Session.Kind, eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP)
	viewstest.Equal(t, "earlier tables get the current fold", session(past, "dsm-a") == first, false)
	viewstest.Equal(t, "the first fold is still cached", session(current, "dsm-a") == first, true)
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
