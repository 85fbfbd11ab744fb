package durability

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

const preparing = "Tavolo is preparing this page"

// viewsHold stops the tables of faultyDSM just before the commit at from, until release is called.
type viewsHold struct {
	from      uint64
	isReached atomic.Bool
	released  chan struct{}
	release   func()
}

// restartWithHold stops the server, and lets prepare change its folder before it starts again.
func restartWithHold(server *NodeServer, from uint64, prepare func()) *viewsHold {
	hold := &viewsHold{from: from, released: make(chan struct{})}
	hold.release = sync.OnceFunc(func() { close(hold.released) })

	server.Stop()
	prepare()
	server.Options.BeforeViewsApply = hold.beforeApply
	server.Start()
	return hold
}

func (h *viewsHold) beforeApply(ctx context.Context, workspace string, batch []eventlog.Recorded) error {
	if workspace != faultyDSM || batch[0].Seq > h.from || batch[len(batch)-1].Seq < h.from {
		return nil
	}
	if h.from > batch[0].Seq {
		return errors.New("apply these commits one by one")
	}

	h.isReached.Store(true)
	select {
	case <-h.released:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// expectPreparing repeats a request that a busy machine lets time out.
func expectPreparing(t *testing.T, server *NodeServer, client *http.Client, path string) {
	t.Helper()
	Until(t, path+" responds", func() bool {
		response, page := MustSend(t, client, http.MethodGet, server.URL+path, "", "Accept-Language", "en")
		if response.StatusCode == http.StatusGatewayTimeout {
			return false
		}

		text := string(Unzip(t, page))
		if response.StatusCode != http.StatusServiceUnavailable || !strings.Contains(text, preparing) ||
			response.Header.Get("Refresh") == "" {
			t.Errorf("%s = %s, Refresh %q, %.300s; want a page that waits and reloads",
				path, response.Status, response.Header.Get("Refresh"), text)
		}
		return true
	})
}

func TestHalfRebuiltViewsAnswerNothing(t *testing.T) {
	t.Parallel()

	server, _ := startTwoDepartments(t, node.Options{})
	stranger := NewPhone()
	publicPage := func(workspace string) string { return "/public/" + workspace }
	read := func(path string) string { return server.Read(stranger, "en", http.MethodGet, path, "") }
	ExpectTexts(t, "the public group", read(publicPage(faultyDSM)), "200 ", Orari)

	withdrawal := &commandv1.Receipt{}
	code, _ := Call(server.Operator().Client, server.URL,
		&commandv1.SetPublication{Workspace: faultyDSM, Initiative: Orari}, withdrawal)
	ExpectCode(t, "making the group private", code, "")

	var hold *viewsHold
	for _, prepare := range []func(){
		func() { _ = os.RemoveAll(filepath.Join(server.Options.Dir, "views")) },
		func() {}, // the restart finds the half-built tables
	} {
		hold = restartWithHold(server, withdrawal.Sequence, prepare)
		Until(t, "the rebuild reaches the withdrawal", hold.isReached.Load)

		for range 3 { // together these outlast the wait after a start
			expectPreparing(t, server, stranger, publicPage(faultyDSM))
		}
		expectPreparing(t, server, stranger, "/public")
		expectPreparing(t, server, server.Operator().Client, "/w/"+faultyDSM+"/i/"+Orari+"/decisions")
		ExpectTexts(t, "the feed", read("/public/feed.json"), "503 ", "projection/not-followed")
		ExpectTexts(t, "departments", readAsOperator(server, "/v1/workspaces"), "200 {", DSM, "projection/not-followed")
		Until(t, "the other department answers", func() bool { return strings.HasPrefix(read(publicPage(DSM)), "200 ") })
	}

	hold.release()
	Until(t, "the group is private", func() bool {
		page := read(publicPage(faultyDSM))
		return !strings.HasPrefix(page, "50") && !strings.Contains(page, Orari)
	})
}

func TestViewsThatHaveCaughtUpAnswerWhileBehind(t *testing.T) {
	t.Parallel()

	server, _ := startTwoDepartments(t, node.Options{})
	receipt := &commandv1.Receipt{}
	code, _ := Call(server.Operator().Client, server.URL,
		&commandv1.ProposeItem{Workspace: faultyDSM, Item: Orari + ":prima", Title: ClearText("Prima")}, receipt)
	ExpectCode(t, "a proposal", code, "")

	hold := restartWithHold(server, receipt.Sequence+1, func() { _ = os.RemoveAll(filepath.Join(server.Options.Dir, "views")) })
	Until(t, "a command is recorded", func() bool { return proposeIn(server, faultyDSM, "dopo") })
	Until(t, "the views meet it", hold.isReached.Load)

	restartWithHold(server, receipt.Sequence+1, func() {})
	Until(t, "the group is shown", func() bool {
		return strings.HasPrefix(readAsOperator(server, "/v1/workspaces/"+faultyDSM+"/initiatives/"+Orari), "200 ")
	})
}

func TestCitedPagesSayThatTheyArePrepared(t *testing.T) {
	t.Parallel()

	server, _ := startTwoDepartments(t, node.Options{})
	cited := testclock.Now().Add(time.Second).Truncate(time.Second)
	Until(t, "the cited moment has passed", func() bool { return testclock.Now().After(cited) })
	if !proposeIn(server, faultyDSM, "dopo") { // so that the cited tables are no copy of the current ones
		t.Fatal("the proposal was refused")
	}
	Until(t, "the views have the proposal", func() bool {
		return strings.Contains(readAsOperator(server, "/v1/workspaces/"+faultyDSM+"/initiatives/"+Orari), Orari+":dopo")
	})

	invitation, evaluator := &apiv1.InvitationMade{}, NewPhone()
	Call(server.Operator().Client, server.URL, &apiv1.InviteRequest{Workspace: faultyDSM, Grant: apiv1.Grant_GRANT_READ}, invitation)
	code, _ := Call(evaluator, server.URL, &apiv1.EnterRequest{Secret: invitation.Secret, Name: "Eva", Id: NewID()}, &apiv1.MeView{})
	ExpectCode(t, "the evaluator's entry", code, "")

	hold := restartWithHold(server, 1, func() {})
	knownAt := "knownAt=" + url.QueryEscape(cited.UTC().Format(time.RFC3339))
	paths := []string{"/table3?" + knownAt, "/w/" + faultyDSM + "/coding?n=1&seed=a&who=" + evidence.Strict + "&" + knownAt}
	for _, path := range paths {
		expectPreparing(t, server, evaluator, path)
	}

	hold.release()
	for _, path := range paths {
		Until(t, path+" comes", func() bool {
			return strings.HasPrefix(server.Read(evaluator, "en", http.MethodGet, path, ""), "200 ")
		})
	}
}
