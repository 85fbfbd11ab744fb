package durability

import (
	"context"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Each service stops in turn while it is busy, partly with requests whose callers have given up.
func TestStoppedServiceLeavesNothingBehind(t *testing.T) {
	t.Parallel()

	nodes := startServicesApart(t)
	gateway := nodes[bus.Gateway]
	awaitTraffic := sendImpatientRequests(t, gateway)

	names := slices.Sorted(maps.Keys(nodes))
	names = append(slices.DeleteFunc(names, func(name string) bool { return name == bus.Gateway }), bus.Gateway)
	for _, name := range names {
		awaitTraffic()
		nodes[name].stopAndExpectNothingLeft(t)
		if name != bus.Gateway {
			nodes[name].start(t)
		}
	}
}

// labelledNode is a node whose goroutines all carry a profiler label, which tells them from others in this process.
type labelledNode struct {
	*node.Node
	options node.Options
	label   string
}

func startServicesApart(t *testing.T) map[string]*labelledNode {
	t.Helper()
	outside, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Listen: "127.0.0.1:0", Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(outside.Shutdown)
	secrets, _ := WriteSecrets(t, outside)

	nodes := map[string]*labelledNode{}
	for _, name := range node.AllServices {
		services := []string{name}
		switch name {
		case bus.Ballots:
			continue
		case bus.People: // the ballots need its keys
			services = append(services, bus.Ballots)
		}

		n := &labelledNode{label: "stop-test-" + strings.Join(services, "-"), options: node.Options{
			Dir: t.TempDir(), Services: services, NATS: outside.URL(), Secrets: secrets, Temporary: true,
			Listen: "127.0.0.1:0", Limits: WithoutRateLimits(), Logger: slog.New(slog.DiscardHandler),
		}}
		n.start(t)
		t.Cleanup(func() { _ = n.Close() }) // the test has checked the error, unless it has failed before
		nodes[name] = n
	}
	return nodes
}

func (n *labelledNode) start(t *testing.T) {
	t.Helper()
	pprof.Do(context.Background(), pprof.Labels("node", n.label), func(ctx context.Context) {
		started, err := StartNode(ctx, n.options)
		if err != nil {
			t.Fatalf("start %s: %v", n.options.Services, err)
		}
		n.Node = started
	})
}

// waitingGoroutine matches the stack of a goroutine that waits inside Tavolo's code, and so is not about to end.
var waitingGoroutine = regexp.MustCompile(`(?s)^goroutine \d+ \[(select|chan|sleep|IO wait|sync\.[WC]).*\ntavolo/`)

func (n *labelledNode) stopAndExpectNothingLeft(t *testing.T) {
	t.Helper()
	services := n.options.Services
	if len(n.goroutines()) == 0 {
		t.Fatalf("%s: found no goroutine of the running service, so the test would see none that is left", services)
	}

	if err := n.Close(); err != nil {
		t.Fatalf("stop %s: %v", services, err)
	}
	openFiles, stacks := openFilesBelow(t, n.options.Dir), n.goroutines()

	if len(openFiles) > 0 {
		t.Errorf("%s: these files are still open: %v", services, openFiles)
	}
	for _, pattern := range []string{"*.db-*", "*/*.db-*"} {
		if journals, _ := filepath.Glob(filepath.Join(n.options.Dir, pattern)); len(journals) > 0 {
			t.Errorf("%s: SQLite has not removed %v", services, journals)
		}
	}
	for _, stack := range stacks {
		if waitingGoroutine.MatchString(stack) {
			t.Errorf("%s: a goroutine still waits:\n%s", services, stack)
		}
	}

	// The libraries do not wait for their own goroutines, such as those of a closed connection.
	deadline := time.Now().Add(time.Minute)
	for ; len(stacks) > 0; stacks = n.goroutines() {
		if time.Now().After(deadline) {
			t.Fatalf("%s: these goroutines do not end:\n%s", services, strings.Join(stacks, "\n\n"))
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func (n *labelledNode) goroutines() []string {
	var dump strings.Builder
	const fullStacks = 2
	_ = pprof.Lookup("goroutine").WriteTo(&dump, fullStacks) // a strings.Builder never fails

	return slices.DeleteFunc(strings.Split(dump.String(), "\n\n"), func(stack string) bool {
		header, _, _ := strings.Cut(stack, "\n")
		return !strings.Contains(header, n.label)
	})
}

func openFilesBelow(t *testing.T, dir string) (paths []string) {
	t.Helper()
	descriptors, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}

	for _, descriptor := range descriptors {
		path, err := os.Readlink("/proc/self/fd/" + descriptor.Name()) // fails if it has been closed meanwhile
		if err == nil && (path == dir || strings.HasPrefix(path, dir+"/")) {
			paths = append(paths, path)
		}
	}
	return paths
}

// sendImpatientRequests keeps all services busy until the test ends, and gives up most requests after a moment.
// awaitTraffic returns once the services have responded to each kind of request again.
func sendImpatientRequests(t *testing.T, gateway *labelledNode) (awaitTraffic func()) {
	t.Helper()
	size := bench.MeetingSize{People: MinSecretVoters, Items: 1}
	meeting, err := bench.OpenMeeting(t.Context(), benchhost.Node{Node: gateway.Node}, 0, size)
	if err != nil {
		t.Fatal(err)
	}
	watchMeeting(t, gateway, meeting)

	base := "http://" + gateway.Gateway.Addr()
	requests := requestsForEveryService(t, OperatorClient(t, gateway.options.Dir), base, meeting)

	var senders sync.WaitGroup
	t.Cleanup(senders.Wait)

	for _, request := range requests {
		if response, refusal, err := request.send(t.Context(), base); err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("%T = %s, %v; want success", request.message, refusal, err)
		}
	}

	responses := make([]atomic.Int64, len(requests))
	for i, request := range requests {
		random := rand.New(rand.NewPCG(1, uint64(i)))
		senders.Go(func() {
			for attempt := 1; t.Context().Err() == nil; attempt++ {
				patience := time.Duration(random.IntN(5000)) * time.Microsecond
				if attempt%4 == 0 {
					patience = TestTimeout
				}

				ctx, cancel := context.WithTimeout(t.Context(), patience)
				response, _, err := request.send(ctx, base)
				cancel()
				// A refusal counts, because a ballot may change only so often.
				if err == nil && response.StatusCode < http.StatusInternalServerError {
					responses[i].Add(1)
				}
				time.Sleep(time.Millisecond) // spares the processors while a service is down
			}
		})
	}

	return func() {
		for i, request := range requests {
			before := responses[i].Load()
			Until(t, Procedure(request.message)+" gets a response", func() bool { return responses[i].Load() > before })
		}
	}
}

// watchMeeting follows a meeting over a WebSocket, whose connection the HTTP server does not track.
func watchMeeting(t *testing.T, gateway *labelledNode, meeting *bench.Meeting) {
	t.Helper()
	header := http.Header{"Authorization": {"Bearer " + MustReadToken(t, gateway.options.Dir)}}
	conn, response, err := websocket.DefaultDialer.DialContext(t.Context(), "ws://"+gateway.Gateway.Addr()+"/v1/live", header)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()

	topic := map[string]string{"workspace": meeting.Workspace, "topic": "session:" + meeting.Session}
	if err := conn.WriteJSON(map[string]any{"subscribe": topic}); err != nil {
		t.Fatal(err)
	}

	var reader sync.WaitGroup
	reader.Go(func() {
		for {
			if _, _, err := conn.ReadMessage(); err != nil {
				return
			}
		}
	})
	t.Cleanup(func() {
		_ = conn.Close()
		reader.Wait()
	})
}

type clientRequest struct {
	client  *http.Client
	message proto.Message
}

func (r clientRequest) send(ctx context.Context, base string) (*http.Response, []byte, error) {
	body, err := protojson.Marshal(r.message)
	if err != nil {
		return nil, nil, err
	}
	return Send(ctx, r.client, http.MethodPost, base+Procedure(r.message), string(body), "Origin", base)
}

// seatNewVoter adds a person with her own phone to a meeting, because no one else can cast her secret ballot.
func seatNewVoter(t *testing.T, operator *http.Client, base string, meeting *bench.Meeting) (phone *http.Client, voter string) {
	t.Helper()
	initiative, _, _ := strings.Cut(meeting.Session, ":")
	invitation, me := &apiv1.InvitationMade{}, &apiv1.MeView{}
	MustCall(t, operator, base, &apiv1.InviteRequest{
		Workspace: meeting.Workspace, Initiative: initiative, Grant: apiv1.Grant_GRANT_TAKE_PART,
	}, invitation)

	phone = NewPhone()
	MustCall(t, phone, base, &apiv1.EnterRequest{Secret: invitation.Secret, Name: "Ada", Constituency: "user", Id: NewID()}, me)
	voter = me.Memberships[0].Participant

	meeting.People = append(meeting.People, voter)
	MustCall(t, operator, base, &commandv1.SeatParticipants{
		Workspace: meeting.Workspace, Session: meeting.Session, Seats: []*eventv1.ParticipantSeated{{Participant: voter}},
	}, &commandv1.Receipt{})
	return phone, voter
}

func requestsForEveryService(t *testing.T, operator *http.Client, base string, meeting *bench.Meeting) []clientRequest {
	t.Helper()
	phone, voter := seatNewVoter(t, operator, base, meeting)

	workspace := meeting.Workspace
	openVote := func(id string, isSecret bool) string {
		decision, charter := meeting.Session+":"+id, bench.SimpleMajority()
		charter.Boxed = isSecret
		_, err := meeting.Record(t.Context(),
			&commandv1.PoseDecision{Workspace: workspace, Decision: decision, Item: meeting.Item, Question: ClearText("Si apre?")},
			&commandv1.WriteCharter{Workspace: workspace, Decision: decision, Charter: charter})
		if err != nil {
			t.Fatal(err)
		}

		opening := &commandv1.OpenVoting{Workspace: workspace, Decision: decision, Electors: meeting.Electors()}
		MustCall(t, operator, base, opening, &commandv1.Receipt{})
		return decision
	}
	open, secret := openVote("aperto", false), openVote("segreto", true)

	requests := []clientRequest{
		{phone, &apiv1.GetSessionRequest{Workspace: workspace, Session: meeting.Session}},
		{operator, &apiv1.ListGrantsRequest{Workspace: workspace}},
		{operator, &apiv1.ListSubscriptionsRequest{}},
	}
	for _, choice := range []eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST} {
		secretBallot := &commandv1.CastSecretBallot{Workspace: workspace, Decision: secret, Participant: voter, Choice: choice}
		openBallot := &commandv1.CastBallots{
			Workspace: workspace, Decision: open, Ballots: []*eventv1.BallotCast{{Participant: voter, Choice: choice}},
		}
		requests = append(requests, clientRequest{phone, secretBallot}, clientRequest{phone, openBallot})
	}
	return requests
}
