package overhttp

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/gatewaytest"
)

func TestOpenData_ContainsOnlyPublicInitiatives(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	server.SetInitiative(false)
	for _, path := range []string{openDataPath, "/open-data/elsewhere/download", "/open-data/nowhere/download"} {
		server.Get(path, Anonymous...).WantRefusal(http.StatusNotFound, "gateway/not-found")
	}
	if got := len(Requests(server, query.ListRoles)) + len(Requests(server, query.GetDecision)); got != 0 {
		t.Errorf("%d queries about an initiative that is not public, want none", got)
	}

	server.SetInitiative(true)
	archive := Unzip(t, server.Get(openDataPath, Anonymous...).WantOK().WantHeader("Content-Type", "application/zip").Body)
	roles := archive["data/roles.csv"]
	if !strings.Contains(roles, "binding_vote") || regexp.MustCompile(`outvoted|0\.625|power`).MatchString(roles) {
		t.Errorf("roles = %s, want reasons without flags and power", roles)
	}
	for name, content := range archive {
		if strings.HasPrefix(name, "data/") && name != "data/roles.csv" {
			t.Errorf("the package has %s, want only the table of roles", name)
		}
		if strings.Contains(content, Canary) {
			t.Errorf("%s contains %s, want no personal data", name, Canary)
		}
	}

	server.Get(openDataPath+"?format=popolo", Anonymous...).WantOK().WantBody("Aprire il sabato?").WantBodyWithout(Canary)
}

// Many downloads cost one export, and a client that has the file gets only 304.
func TestOpenData_IsCachedUntilTheNextCommit(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	setSequence := func(sequence uint64) {
		Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
			{Id: "dsm", Name: "DSM di prova", Sequence: sequence, Initiatives: []*apiv1.InitiativeSummary{{Id: "orari"}}},
		}})
	}
	exports := func() int { return len(Requests(server, query.ListRoles)) }

	for _, path := range []string{openDataPath, openDataPath + "?format=popolo"} {
		server.SetInitiative(true)
		setSequence(7)
		first := server.Get(path, Anonymous...).WantOK()
		before := exports()

		if second := server.Get(path, Anonymous...).WantOK(); second.Body != first.Body || exports() != before {
			t.Errorf("%s was exported again, want the cached file", path)
		}
		server.Get(path, "Authorization", "", "If-None-Match", first.Header.Get("ETag")).WantStatus(http.StatusNotModified)

		setSequence(8)
		server.Get(path, Anonymous...).WantOK()
		if exports() == before {
			t.Errorf("%s came from the cache after a commit, want a new export", path)
		}

		setSequence(9)
		server.SetInitiative(false)
		server.Get(path, Anonymous...).For("no longer public").WantStatus(http.StatusNotFound)
	}
}

// A department decided 130 times in a month. A feed reader that loads the newest page once a month gets all of it.
func TestPublicFeed_CoversThirtyDays(t *testing.T) {
	t.Parallel()

	const recent, old = 130, 200
	server := Start(t)
	Respond(server, feedcall.Entries, func(req *feedv1.EntriesRequest) (*feedv1.PullResponse, error) {
		page := &feedv1.PullResponse{Authority: "localhost"}
		for number := cmp.Or(req.After, recent+old+1) - 1; number > 0 && len(page.Entries) < int(req.Limit); number-- {
			age := time.Duration(recent+old-number) * 5 * time.Hour
			if number <= old {
				age += 60 * 24 * time.Hour
			}

			id := fmt.Sprint("dsm:", number)
			entry := &feedv1.Entry{Id: id, About: id, RecordedAt: timestamppb.New(testclock.Now().Add(-age))}
			page.Entries, page.More = append(page.Entries, &feedv1.NumberedEntry{N: number, Entry: entry}), number > 1
		}

		return page, nil
	})

	for parameters, want := range map[string]int{"": 200, "?limit=10": 10, "?before=100": 50} {
		if got := strings.Count(server.Get("/public/feed.atom"+parameters).WantOK().Body, "<entry>"); got != want {
			t.Errorf("feed.atom%s has %d entries, want %d", parameters, got, want)
		}
	}
}
