package operations

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/testkit/testrace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/reply"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

const (
	floodSize = 64
	// floodSenders share a member's flood, because one device has only six requests in progress.
	floodSenders = 11
	maxFloodGB   = 0.4
	retryPause   = 100 * time.Millisecond
	// floodSample is the distance between the routes that the usual run takes beside the worst ones.
	floodSample = 200

	floodedDepartment, votingDepartment = "dsm", "altro"
)

// worstRoutes are the ends of the routes that took most memory.
var worstRoutes = []string{
	"/ImportMinutes", "/CastBallots", "/AmendProposal", "/sessions/{session}/documents", "/questions/new", "/rispondi",
}

// floodIDs has the values of the fields and wildcards that say what a request is about.
var floodIDs = map[string][]string{
	"workspace": {floodedDepartment}, "initiative": {"casa"}, "session": {"casa:s"}, "item": {"casa:i"},
	"decision": {"casa:s:d"}, "questionnaire": {"casa:q"},
}

func TestLargestRequests_LeaveTheServerSmall(t *testing.T) {
	testrace.Skip(t)
	t.Setenv("GOGC", "") // the tasks raise it for the tests

	for i, route := range floodRoutes() {
		isWorst := slices.ContainsFunc(worstRoutes, func(end string) bool { return strings.HasSuffix(route.pattern, end) })
		if !isWorst && i%floodSample != floodSample-1 && !longrun.Enabled() {
			continue
		}

		t.Run(strings.ReplaceAll(route.pattern, "/", "_"), func(t *testing.T) {
			f := startFlood(t)
			path := PathsFor(route.pattern, floodIDs)[0]
			bodies := route.largestBodies(t, f, path)

			f.sendAll(t, "stranger", []*http.Client{NewPhone()}, path, bodies)
			f.sendAll(t, "member", f.members, path, bodies)

			got := peakGB(t, f.pid)
			t.Logf("peak %.3f GB", got)
			if got > maxFloodGB {
				t.Errorf("the server needed %.3f GB, want at most %.1f", got, maxFloodGB)
			}
		})
	}
}

// floodRoute is a route that takes a body.
type floodRoute struct {
	pattern       string
	largestBodies func(t *testing.T, f *flood, path string) []floodBody
}

func floodRoutes() (routes []floodRoute) {
	for _, method := range APIMethods() {
		routes = append(routes, floodRoute{method.Procedure, func(t *testing.T, _ *flood, _ string) []floodBody {
			return largestRequests(t, method)
		}})
	}

	for _, route := range slices.Concat(pages.Routes(true), gateway.FileRoutes(new(files.Files))) {
		if route.Post != nil {
			routes = append(routes, floodRoute{route.Path, largestForms})
		}
	}
	for _, pattern := range []string{gateway.DocumentsPath, gateway.BallotBoxPath} {
		routes = append(routes, floodRoute{pattern, largestForms})
	}

	slices.SortFunc(routes, func(a, b floodRoute) int { return strings.Compare(a.pattern, b.pattern) })
	return routes
}

// flood sends large requests to one department while a person votes in another.
type flood struct {
	base            string
	pid             int
	operator, voter *http.Client
	voterID         string
	members         []*http.Client // facilitators, who may send most
}

func startFlood(t *testing.T) *flood {
	t.Helper()

	data := filepath.Join(t.TempDir(), "data")
	server, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0")
	f := &flood{base: base, pid: server.Process.Pid, operator: OperatorClient(t, data)}
	f.openVote(t, floodedDepartment)
	f.voter, f.voterID = f.openVote(t, votingDepartment)

	for range floodSenders {
		member, _ := f.enter(t, floodedDepartment, apiv1.Grant_GRANT_FACILITATE)
		f.members = append(f.members, member)
	}
	return f
}

func (f *flood) record(t *testing.T, commands ...proto.Message) {
	t.Helper()
	for _, command := range commands {
		MustCall(t, f.operator, f.base, command, &commandv1.Receipt{})
	}
}

func (f *flood) enter(t *testing.T, workspace string, grant apiv1.Grant) (phone *http.Client, participant string) {
	t.Helper()

	phone, invitation, me := NewPhone(), &apiv1.InvitationMade{}, &apiv1.MeView{}
	MustCall(t, f.operator, f.base, &apiv1.InviteRequest{Workspace: workspace, Initiative: "casa", Grant: grant}, invitation)
	MustCall(t, phone, f.base, &apiv1.EnterRequest{
		Secret: invitation.Secret, Name: "Persona " + NewID(), Constituency: "user", Id: NewID(),
	}, me)
	return phone, me.Memberships[0].Participant
}

// openVote founds a department with the subjects of floodIDs, and returns its only voter.
func (f *flood) openVote(t *testing.T, workspace string) (phone *http.Client, participant string) {
	t.Helper()
	const session, item, decision = "casa:s", "casa:i", "casa:s:d"

	f.record(t,
		&commandv1.FoundWorkspace{Workspace: workspace, Name: ClearText("DSM")},
		&commandv1.OpenInitiative{Workspace: workspace, Initiative: "casa", Title: ClearText("Casa")},
		&commandv1.PrepareSession{Workspace: workspace, Session: session, Title: ClearText("Incontro")},
		&commandv1.ProposeItem{Workspace: workspace, Item: item, Title: ClearText("Punto")},
		&commandv1.SetAgenda{Workspace: workspace, Session: session, Items: []string{item}},
		&commandv1.OpenSession{Workspace: workspace, Session: session})

	phone, participant = f.enter(t, workspace, apiv1.Grant_GRANT_TAKE_PART)
	f.record(t,
		&commandv1.PoseDecision{Workspace: workspace, Decision: decision, Item: item, Question: ClearText("Si fa?")},
		&commandv1.WriteCharter{Workspace: workspace, Decision: decision, Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		}},
		&commandv1.OpenVoting{Workspace: workspace, Decision: decision, Electors: []*eventv1.Elector{BindingElector(participant)}},
		&commandv1.OpenQuestionnaire{
			Workspace: workspace, Questionnaire: "casa:q", Title: ClearText("Idee"),
			ClosesAt:  timestamppb.New(time.Now().AddDate(0, 0, 7)),
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
			Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: ClearText("Che cosa manca?")}},
		})
	return phone, participant
}

// sendAll sends floodSize requests at once, and ballots until the last has its response. One request of each shape is
// repeated until it finds room, as clients do.
func (f *flood) sendAll(t *testing.T, who string, senders []*http.Client, path string, bodies []floodBody) {
	t.Helper()

	var mu sync.Mutex
	outcomes := map[string]int{}
	var requests sync.WaitGroup
	for i := range floodSize {
		requests.Go(func() {
			body := bodies[i%len(bodies)]
			status, code, err := f.send(t, senders[i%len(senders)], path, body)
			isFirstOfShape := i < len(bodies) && !body.isCompressed
			for isFirstOfShape && (code == "gateway/busy" || code == "gateway/too-fast") {
				time.Sleep(retryPause)
				status, code, err = f.send(t, senders[i%len(senders)], path, body)
			}

			isUnclear := status >= http.StatusInternalServerError && (code == "" || code == reply.CodeInternal)
			if err != nil || isUnclear {
				t.Errorf("%s, %s: status %d, code %q, error %v; want a result or a refusal", who, body.name, status, code, err)
			}

			mu.Lock()
			defer mu.Unlock()
			outcomes[fmt.Sprint(status, " ", code)]++
		})
	}

	done := make(chan struct{})
	go func() {
		requests.Wait()
		close(done)
	}()
	slowest := f.voteUntil(t, done)
	t.Logf("%s: %v; slowest ballot %s", who, outcomes, slowest.Round(time.Millisecond))
}

func (f *flood) send(t *testing.T, sender *http.Client, path string, body floodBody) (status int, code string, err error) {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, f.base+path+body.query, bytes.NewReader(body.content))
	if err != nil {
		return 0, "", err
	}
	request.Header.Set("Origin", f.base)
	request.Header.Set("Content-Type", body.contentType)
	if body.isCompressed {
		request.Header.Set("Content-Encoding", "gzip")
	}

	client := *sender
	client.Timeout = 5 * time.Minute
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := client.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()

	_, err = io.Copy(io.Discard, response.Body)
	return response.StatusCode, response.Header.Get(reply.HeaderCode), err
}

func (f *flood) voteUntil(t *testing.T, done <-chan struct{}) (slowest time.Duration) {
	const pause = 250 * time.Millisecond
	choices := []eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST}

	for i := 0; ; i++ {
		began := time.Now()
		code, err := TryCall(f.voter, f.base, &commandv1.CastBallots{
			Workspace: votingDepartment, Decision: "casa:s:d",
			Ballots: []*eventv1.BallotCast{{Participant: f.voterID, Choice: choices[i%len(choices)]}},
		}, &commandv1.Receipt{})
		if code != "" || err != nil {
			t.Errorf("a ballot in the other department: refusal %q, error %v; want a receipt", code, err)
		}
		slowest = max(slowest, time.Since(began))

		select {
		case <-done:
			return slowest
		case <-time.After(pause):
		}
	}
}
