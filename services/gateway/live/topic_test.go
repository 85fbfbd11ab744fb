package live_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/apidoc"
	"tavolo/services/gateway/live"
	. "tavolo/tests/gatewaytest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const rolesTopic = "roles:orari"

func subscribe(server *Server, sequence string, headers ...string) *Socket {
	server.T.Helper()
	socket := server.Dial(headers...)
	socket.Subscribe(SessionTopic)
	socket.Expect("snapshot", SessionTopic, sequence, "")
	return socket
}

func commit(server *Server, title string, sequence uint64) {
	server.SetSession(title, sequence)
	server.Announce("dsm", "orari", sequence)
}

func sessionReads(server *Server) int { return len(Requests(server, query.GetSession)) }

func lastMinSequence(server *Server) uint64 {
	return LastRequest(server, query.GetSession).GetAtLeastSequence()
}

func waitForReads(server *Server, reads int) {
	server.T.Helper()
	Eventually(server.T, fmt.Sprint("the session was read ", reads, " times"), func() bool {
		return sessionReads(server) == reads
	})
}

func waitForSequence(server *Server, sequence string) {
	server.T.Helper()
	Eventually(server.T, "the session is known at "+sequence, func() bool {
		socket := server.Dial()
		socket.Subscribe(SessionTopic)
		return socket.Next().Sequence == sequence
	})
}

func waitForSockets(server *Server, sockets int) {
	server.T.Helper()
	Eventually(server.T, fmt.Sprint(sockets, " sockets are open"), func() bool {
		return server.Gateway.LiveCounts().Sockets == sockets
	})
}

func expectWorking(socket *Socket) {
	socket.T.Helper()
	socket.Subscribe(rolesTopic)
	socket.Expect("snapshot", rolesTopic, "0", "")
}

func pause(duration time.Duration) func(*gateway.Limits) {
	return func(limits *gateway.Limits) { limits.Live.Pause = duration }
}

func fastRetry(limits *gateway.Limits) { limits.Live.RetryDelay = 20 * time.Millisecond }

// noRetry is for tests that count reads. A commit that is announced during a read causes one more after RetryDelay.
func noRetry(limits *gateway.Limits) { limits.Live.RetryDelay = time.Hour }

func TestSubscribersGetASnapshotThenPatches(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.SetSession("uno", 5)
	first := server.Dial()
	first.Subscribe(SessionTopic)
	first.Expect("snapshot", SessionTopic, "5", SessionJSON("uno", 5))

	commit(server, "due", 6)
	first.Expect("patch", SessionTopic, "6", SessionPatch("due", 6))
	Eventually(t, "the announced sequence is requested", func() bool { return lastMinSequence(server) == 6 })

	second := server.Dial()
	second.Subscribe(SessionTopic)
	second.Expect("snapshot", SessionTopic, "6", SessionJSON("due", 6))

	commit(server, "due", 7) // unchanged content at a later sequence
	waitForSequence(server, "7")
	third := server.Dial()
	third.Subscribe(SessionTopic)
	third.Expect("snapshot", SessionTopic, "7", SessionJSON("due", 6)) // current up to 7, although read at 6

	third.Subscribe("roles:altro")
	third.Expect("snapshot", "roles:altro", "0", "")
	Return(server, query.ListRoles, &apiv1.ListRolesResponse{Rules: "roles/1"})
	server.Announce("altro", "orari", 8) // another workspace
	server.Announce("dsm", "altro", 9)   // another initiative
	third.Expect("patch", "roles:altro", "9", "")
	if got := lastMinSequence(server); got > 7 {
		t.Errorf("after commits elsewhere the session was read at %d, want at most 7", got)
	}

	commit(server, "tre", 10)
	first.Expect("patch", SessionTopic, "10", SessionPatch("tre", 10))
}

func TestEveryTopicShowsItsQuerysResponse(t *testing.T) {
	t.Parallel()

	documented, served := map[string]string{}, map[string]string{}
	for _, topic := range apidoc.Topics {
		documented[topic.Word] = topic.Message
	}
	for prefix, kind := range live.TopicKinds {
		for _, method := range query.Service.Methods() {
			if method.Request == kind.Request("", "", 0).ProtoReflect().Type() {
				served[prefix] = string(method.Response.Descriptor().FullName())
			}
		}
	}
	if diff := cmp.Diff(documented, served); diff != "" {
		t.Errorf("types of the live documents (-documented +served):\n%s", diff)
	}

	server := Start(t)
	socket := server.Dial()
	for topic, lastRequest := range map[string]func() proto.Message{
		"initiative:orari":   func() proto.Message { return LastRequest(server, query.GetInitiative) },
		"group:orari":        func() proto.Message { return LastRequest(server, query.GetInitiative) },
		"session:orari:s":    func() proto.Message { return LastRequest(server, query.GetSession) },
		"room:orari:s":       func() proto.Message { return LastRequest(server, query.GetSession) },
		"decision:orari:s:d": func() proto.Message { return LastRequest(server, query.GetDecision) },
		"roles:orari":        func() proto.Message { return LastRequest(server, query.ListRoles) },
	} {
		socket.Subscribe(topic)
		socket.Expect("snapshot", topic, "0", "")

		_, id, _ := strings.Cut(topic, ":")
		if got := fmt.Sprint(lastRequest()); !strings.Contains(got, id) || !strings.Contains(got, "dsm") {
			t.Errorf("query of %s = {%s}, want one for %s in dsm", topic, got, id)
		}
	}
}

func TestReturningClientGetsOnlyMissedPatches(t *testing.T) {
	t.Parallel()

	server := Start(t, noRetry)
	server.BlankParticipants = 50 // a document larger than its changes
	server.SetSession("uno", 5)
	staying := subscribe(server, "5")
	waitForReads(server, 2) // each version is read twice

	commit(server, "due", 10)
	staying.Expect("patch", SessionTopic, "10", "")
	waitForReads(server, 4)

	commit(server, "tre", 20)
	staying.Expect("patch", SessionTopic, "20", "")
	waitForReads(server, 6)

	commit(server, "tre", 25)
	waitForSequence(server, "25")

	readsBefore := sessionReads(server)
	for since, messages := range map[string][]string{
		"25": {"current 25"}, "22": {"current 25"}, "20": {"current 25"},
		"10": {"patch 20"},
		"5":  {"patch 10", "patch 20"},
		"7":  {"snapshot 25"}, // between two reads: no version covers it
		"15": {"snapshot 25"}, "4": {"snapshot 25"}, "26": {"snapshot 25"}, "": {"snapshot 25"}, "0": {"snapshot 25"},
		"18446744073709551615": {"snapshot 25"},
	} {
		socket := server.Dial()
		socket.Subscribe(SessionTopic, since)
		for _, want := range messages {
			if got := socket.Next(); got.Kind+" "+got.Sequence != want {
				t.Errorf("since %q: got %v, want %s", since, got, want)
			}
		}
	}
	if got := sessionReads(server) - readsBefore; got != 0 {
		t.Errorf("returning clients caused %d reads, want none", got)
	}

	commit(server, "fine", 1000) // if this is its next message, the staying client received nothing in between
	staying.Expect("patch", SessionTopic, "1000", SessionPatch("fine", 1000))
}

func TestSubscribersShareOneRead(t *testing.T) {
	t.Parallel()

	server := Start(t, noRetry)
	server.SetSession("uno", 5)
	var sockets []*Socket
	for range 40 {
		sockets = append(sockets, subscribe(server, "5"))
	}

	commit(server, "due", 6)
	for _, socket := range sockets {
		socket.Expect("patch", SessionTopic, "6", SessionPatch("due", 6))
	}

	if got := sessionReads(server); got > 4 {
		t.Errorf("%d reads for 40 clients and one change, want at most two for each version", got)
	}
}

// When the Wi-Fi of a hall returns, three hundred phones reconnect at once.
func TestReconnectingPhonesShareOneRead(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.SetSession("uno", 5)
	phones := make([][]string, 300)
	for i := range phones {
		name := fmt.Sprint("p", i)
		phones[i] = server.SignIn(name, Member(TakePart, name))
	}

	subscribe(server, "5", phones[0]...)
	readsBefore := sessionReads(server)

	var reconnecting sync.WaitGroup
	for _, phone := range phones {
		reconnecting.Go(func() {
			socket := server.Dial(phone...)
			socket.Subscribe(SessionTopic, "5")
			socket.Send(`{"ping":{}}`)
			got := []string{socket.Next().Kind, socket.Next().Kind}
			if !slices.Contains(got, "current") || !slices.Contains(got, "pong") { // a pong does not wait for a read
				t.Errorf("messages = %v, want current and pong in any order", got)
			}
		})
	}
	reconnecting.Wait()

	if got := sessionReads(server) - readsBefore; got > 4 {
		t.Errorf("300 phones caused %d reads, want at most 4", got)
	}
}

func TestBurstOfChangesIsPushedOnce(t *testing.T) {
	t.Parallel()

	server := Start(t, pause(2*time.Second))
	server.SetSession("uno", 1)
	socket := subscribe(server, "1")

	for i := range 10 { // each is received before the next
		commit(server, fmt.Sprint(i), uint64(i+2))
		if err := errors.Join(server.Views.Flush(), server.Conn.Flush()); err != nil {
			t.Fatal(err)
		}
	}

	socket.Expect("patch", SessionTopic, "11", SessionPatch("9", 11))
	if got := sessionReads(server); got != 2 {
		t.Errorf("%d reads, want one at the start and one for the whole burst", got)
	}
}

func TestFailedReadIsReportedOnceAndRetried(t *testing.T) {
	t.Parallel()

	server := Start(t, fastRetry)
	server.SetSession("uno", 5)
	socket := subscribe(server, "5", "Accept-Language", "en")

	Refuse(server, query.GetSession, "bus/unavailable", "service", "views")
	server.Announce("dsm", "orari", 6)
	const want = "en: gateway/behind cause=bus/unavailable"
	if got := socket.ExpectError(SessionTopic, "gateway/behind").Sentence; got != want {
		t.Errorf("sentence = %q, want %q", got, want)
	}

	Eventually(t, "the read is retried", func() bool { return sessionReads(server) > 4 })
	later := server.Dial()
	later.Subscribe(SessionTopic)
	later.ExpectError(SessionTopic, "bus/unavailable")

	server.SetSession("uno", 6)
	socket.Expect("current", SessionTopic, "6", "")
	commit(server, "due", 7)
	socket.Expect("patch", SessionTopic, "7", SessionPatch("due", 7))
}

func TestDocumentWithoutSequenceIsAlwaysSentWhole(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.ListRoles, &apiv1.ListRolesResponse{Rules: "roles/1"})
	expectWorking(server.Dial())
	server.Announce("dsm", "orari", 7)
	Eventually(t, "the roles are read again", func() bool { return len(Requests(server, query.ListRoles)) == 2 })

	returning := server.Dial()
	returning.Subscribe(rolesTopic, "7")
	if got := returning.Next(); got.Kind != "snapshot" {
		t.Errorf("got %v, want a snapshot", got)
	}
}

func TestChangesWithoutACommitArePushed(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Live.RereadInterval = 50 * time.Millisecond })
	server.BlankParticipants = 50
	server.SetSession("uno", 5)
	socket := subscribe(server, "5")
	Eventually(t, "version 5 is proven", func() bool { return sessionReads(server) >= 2 })

	server.SetSession("scaduto", 5) // no notification: a deadline passed, or the notification was lost
	socket.Expect("patch", SessionTopic, "5", `{"session":{"title":"scaduto"}}`)

	returning := server.Dial()
	returning.Subscribe(SessionTopic, "5") // it may have either version and must end with the later one
	returning.Expect("patch", SessionTopic, "5", `{"session":{"title":"scaduto"}}`)
}

// A response shows at least the commit that it names. Here it names 5 but already contains commit 6, as happens when a
// commit arrives during the read. A client that has only seen 5 must not be told that its document is current.
func TestSingleReadProvesNoSequence(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Respond(server, query.GetSession, func(*apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
		view := &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: "sei"}, Sequence: 6}
		if sessionReads(server) == 1 {
			view.Sequence = 5
		}
		return view, nil
	})

	socket := server.Dial()
	socket.Subscribe(SessionTopic, "5") // the client got version 5 elsewhere
	socket.Expect("snapshot", SessionTopic, "6", SessionJSON("sei", 5))
}

func TestReturningClientWaitsForTheSecondRead(t *testing.T) {
	t.Parallel()

	server := Start(t, pause(200*time.Millisecond))
	server.SetSession("uno", 5)
	socket := subscribe(server, "5") // read once so far

	socket.Subscribe(SessionTopic, "5")
	socket.Expect("current", SessionTopic, "5", "")
}

func TestReadTimesAreNoChange(t *testing.T) {
	t.Parallel()

	server := Start(t)
	setSequences := func(read, contribution uint64) {
		Return(server, query.GetSession, &apiv1.SessionView{Sequence: read, Items: []*apiv1.ItemView{{
			Decisions:     []*apiv1.DecisionView{{Id: "orari:s:d", Item: "i", Sequence: read}},
			Contributions: []*apiv1.ContributionView{{Number: 1, Sequence: contribution}},
		}}})
	}

	setSequences(5, 3)
	socket := subscribe(server, "5")

	setSequences(6, 3) // the decision was read later, with the same content
	server.Announce("dsm", "orari", 6)
	Eventually(t, "the session is read at 6", func() bool { return lastMinSequence(server) >= 6 })

	setSequences(7, 4) // the sequence of a contribution is evidence
	server.Announce("dsm", "orari", 7)
	socket.Expect("patch", SessionTopic, "7", "")
}

func TestRestoredRecordIsShownAfterASecondRead(t *testing.T) {
	t.Parallel()

	server := Start(t, fastRetry)
	server.SetSession("uno", 5)
	socket := subscribe(server, "5")

	server.SetSession("prima", 3)
	server.Announce("dsm", "orari", 6)
	socket.Expect("snapshot", SessionTopic, "3", SessionJSON("prima", 3))

	if got := sessionReads(server) - 1; got < 2 {
		t.Errorf("the older session was shown after %d reads, want at least 2", got)
	}
}

func TestReconnectRereadsAllDocuments(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.SetSession("uno", 5)
	socket := subscribe(server, "5")

	server.SetSession("nel frattempo", 6) // its notification was lost
	if err := server.Conn.ForceReconnect(); err != nil {
		t.Fatal(err)
	}

	got := socket.Next()
	if got.Kind == "error" { // a read failed while the connection was away, and is repeated
		got = socket.Next()
	}
	if got.Kind != "patch" || got.Sequence != "6" {
		t.Errorf("got %v, want the patch at 6", got)
	}
}

func TestUnusedDocumentsAreEvicted(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) {
		limits.Live.RereadInterval, limits.Live.IdleLifetime = 10*time.Millisecond, 50*time.Millisecond
	})
	server.SetSession("uno", 5)
	socket := subscribe(server, "5")
	if got := server.Gateway.LiveCounts().Topics; got != 1 {
		t.Errorf("%d topics with one subscriber, want 1", got)
	}

	_ = socket.Conn.Close()
	Eventually(t, "the topic is evicted", func() bool { return server.Gateway.LiveCounts() == live.Counts{} })
	readsBefore := sessionReads(server)

	Respond(server, query.GetSession, func(*apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
		if sessionReads(server) > readsBefore+2 { // periodic reads follow, but the client must not wait for them
			return &apiv1.SessionView{Sequence: 6}, nil
		}
		return &apiv1.SessionView{Sequence: 5}, nil
	})
	server.Announce("dsm", "orari", 6)
	returning := server.Dial()
	returning.Subscribe(SessionTopic, "5")
	returning.Expect("current", SessionTopic, "5", "")
	if got := sessionReads(server) - readsBefore; got < 2 {
		t.Errorf("%d reads for the returning client, want 2", got)
	}
}

func TestUnusedDocumentIsRefreshedForReturningClients(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.BlankParticipants = 50
	server.SetSession("uno", 5)
	socket := subscribe(server, "5")
	waitForReads(server, 2)

	_ = socket.Conn.Close()
	waitForSockets(server, 0)
	commit(server, "due", 6)
	Eventually(t, "the topic is stale", func() bool { return server.Gateway.LiveCounts().Stale == 1 })

	returning := server.Dial()
	returning.Subscribe(SessionTopic, "5")
	returning.Expect("patch", SessionTopic, "6", SessionPatch("due", 6))
}

func TestPanicInOneDocumentAffectsNoOther(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Refuse(server, query.GetSession, "panic/please")
	failing, other := server.Dial(), server.Dial()

	failing.Subscribe(SessionTopic)
	failing.ExpectError(SessionTopic, "gateway/internal")
	expectWorking(other)

	if !strings.Contains(server.Log.String(), "panicked") {
		t.Errorf("log = %q, want the panic", server.Log)
	}
}

func TestRefusedSecondSubscription_EndsTheFirst(t *testing.T) {
	t.Parallel()

	server := Start(t, fastRetry, func(limits *gateway.Limits) {
		limits.Live.RereadInterval, limits.Live.IdleLifetime = 10*time.Millisecond, 10*time.Millisecond
	})
	server.SetSession("uno", 5)
	socket := subscribe(server, "5")

	Refuse(server, query.GetSession, "bus/unavailable", "service", "views")
	socket.ExpectError(SessionTopic, "gateway/behind")
	socket.Subscribe(SessionTopic)
	socket.ExpectError(SessionTopic, "bus/unavailable")

	_ = socket.Conn.Close()
	Eventually(t, "the topic is evicted", func() bool { return server.Gateway.LiveCounts() == live.Counts{} })
}
