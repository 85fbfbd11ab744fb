package views

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
	"tavolo/services/views/internal/viewstest"
)

var features = []viewstest.EndpointsFunc{func(s *store.Store) []bus.Endpoint { return newRoutes(s).endpoints }}

func TestStartFailsIfAQueryHasNoHandler(t *testing.T) {
	t.Parallel()

	opened, err := store.Open(t.Context(), viewstest.New(t).Options(t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	views := &Views{store: opened}
	defer func() { _ = views.Stop() }()

	incomplete := newRoutes(views.store)
	incomplete.endpoints = slices.DeleteFunc(incomplete.endpoints, func(e bus.Endpoint) bool {
		return e.Method.Subject == query.Lot.Subject
	})
	viewstest.Equal(t, "error without a handler", fmt.Sprint(views.serve(t.Context(), incomplete)),
		"views: "+query.Lot.Subject+" has no handler")
	viewstest.Equal(t, "error with all handlers", views.serve(t.Context(), newRoutes(opened)), nil)
}

// After an upgrade with other tables, or with a damaged file, the views show the same data as before.
func TestTablesOfOtherVersionsAreRebuilt(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	want := server.Session()
	for name, spoil := range map[string]func(path string) error{
		"another schema": func(path string) error {
			db, err := sqlite.Open(path, sqlite.Options{
				Schema: "CREATE TABLE aggregate (id INTEGER PRIMARY KEY, kind TEXT, key TEXT) STRICT;",
			})
			if err != nil {
				return err
			}

			err = db.Write(t.Context(), func(tx *sql.Tx) error {
				_, err := tx.Exec(`INSERT INTO aggregate VALUES (1, 'session', 'csm:s1')`)
				return err
			})
			return errors.Join(err, db.Close())
		},
		"another fold": func(path string) error {
			db, err := sqlite.Open(path, sqlite.Options{Schema: tables.Schema + "CREATE VIEW fold AS SELECT 0 AS version;"})
			if err != nil {
				return err
			}
			return db.Close()
		},
		"no database": func(path string) error { return os.WriteFile(path, make([]byte, 8192), 0o600) },
	} {
		dir := t.TempDir()
		if err := spoil(filepath.Join(dir, "dsm.db")); err != nil {
			t.Fatal(name, err)
		}

		server.OpenStore(dir)
		viewstest.Equal(t, "session after a start with "+name, server.Session(), want)
	}
}

// A query that requires a workspace but names none is refused.
func TestQueryWithoutWorkspaceIsRefused(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)
	for _, method := range []call.Description{
		query.GetInitiative.Description, query.GetSession.Description, query.GetDecision.Description, query.Why.Description,
		query.ListContributions.Description, query.ExportMinutes.Description, query.FeedEntries.Description,
	} {
		_, err := server.Send(method, method.Request.New().Interface())
		viewstest.Equal(t, "refusal of "+method.Subject, decider.CodeOf(err), "workspace/unknown")
	}

	recorded := viewstest.Call(server, query.Recorded, &apiv1.RecordedRequest{CaughtUp: true})
	viewstest.Equal(t, "sequence that an import compares with", recorded.Sequence, 0)
}

func TestFacetsAreTheSameAfterARebuild(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t)
	var facets int
	row := server.CatchUp("dsm-b").DB.QueryRowContext(t.Context(), `SELECT count(*) FROM facet`)
	if err := row.Scan(&facets); err != nil {
		t.Fatal(err)
	}
	viewstest.Equal(t, "facets of an initiative with one session", facets, 2)

	rebuiltDir := t.TempDir()
	if _, err := Rebuild(t.Context(), server.Store.Reader, rebuiltDir, "dsm-b"); err != nil {
		t.Fatal(err)
	}

	live, liveErr := dump(server.Store.Dir, "dsm-b")
	rebuilt, rebuiltErr := dump(rebuiltDir, "dsm-b")
	if err := errors.Join(liveErr, rebuiltErr); err != nil {
		t.Fatal(err)
	}
	viewstest.Equal(t, "first difference after a rebuild", firstDifference(live, rebuilt), "")
}
