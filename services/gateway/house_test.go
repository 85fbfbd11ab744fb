package gateway_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/services/gateway"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testServer is a gateway on a real bus with fakes of the other services: a ledger that counts,
// a people service that marks encrypted texts, and views that return what the test sets.
type testServer struct {
	known   uint64 // what the query that is being answered says its caller knows
	t       testing.TB
	server  *bus.Server
	gateway *gateway.Gateway
	views   *nats.Conn
	people  *nats.Conn
	stops   map[string]func()
	logged  *strings.Builder

	mu             sync.Mutex
	commands       []*commandv1.CommandBatch
	sealed         []*peoplev1.SealRequest
	enrolled       []*peoplev1.EnrolRequest
	queries        map[string][]proto.Message
	devices        map[string]*peoplev1.IdentifyResponse // by token
	belongRequests []*peoplev1.BelongRequest
	ledger         func(*commandv1.CommandBatch) (*commandv1.Receipt, error)
	sequence       uint64
	seats          int // empty seats in the session
	responses      map[string]func(proto.Message) (proto.Message, error)
}

// lock synchronizes the logger with the test.
type lock struct {
	mu sync.Mutex
	w  io.Writer
}

func (l *lock) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(p)
}

func open(t testing.TB, limits ...gateway.Limit) *testServer {
	t.Helper()
	return openWith(t, gateway.Options{}, limits...)
}

func openWith(t testing.TB, o gateway.Options, limits ...gateway.Limit) *testServer {
	t.Helper()

	h := &testServer{
		t: t, logged: &strings.Builder{}, queries: map[string][]proto.Message{},
		devices: map[string]*peoplev1.IdentifyResponse{}, stops: map[string]func(){},
		responses: map[string]func(proto.Message) (proto.Message, error){},
	}

	var err error
	if h.server, err = bus.Start(bus.Options{StoreDir: t.TempDir(), Temporary: true, Listen: "127.0.0.1:0"}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.server.Shutdown)

	// Over the network, so that the requests are visible on the bus.
	conn, err := bus.Dial(h.server.URL(), bus.Gateway, h.server.Password(bus.Gateway))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)

	h.serve(bus.Ledger, map[string]bus.Handler{"cmd.*": h.command})
	h.serve(bus.Ballots, map[string]bus.Handler{"ballots.do": h.ballot})
	h.people = h.serve(bus.People, map[string]bus.Handler{"people.seal": h.seal, "people.enrol": h.enrol, "people.identify": h.identify, "people.belong": h.belong, "people.me": h.me,
		"people.check_passkey": func(context.Context, []byte) ([]byte, error) { return nil, nil },
		"people.right_used":    func(context.Context, []byte) ([]byte, error) { return nil, nil },
		"people.grants":        h.replies("grants", &apiv1.ListGrantsRequest{}, &apiv1.ListGrantsResponse{}), "people.come_back": h.replies("come_back", &peoplev1.ComeBackRequest{}, &peoplev1.ComeBackResponse{}),
		"people.make_icon": h.replies("make_icon", &peoplev1.MakeIconRequest{}, &peoplev1.MakeIconResponse{Made: true}),
		"people.opened":    h.replies("opened", &peoplev1.OpenedRequest{}, &peoplev1.OpenedResponse{}),
		"people.invite_organisations": h.replies(
			"invite_organisations", &peoplev1.InviteOrganisationsRequest{}, &peoplev1.InviteOrganisationsResponse{},
		),
		"people.invite":        h.replies("invite", &peoplev1.InviteRequest{}, &peoplev1.InviteResponse{}),
		"people.confirm":       h.replies("confirm", &peoplev1.ConfirmRequest{}, &peoplev1.ConfirmResponse{}),
		"people.keep_way_back": h.replies("keep_way_back", &peoplev1.KeepWayBackRequest{}, &peoplev1.KeepWayBackResponse{})})

	h.views = h.serve(bus.Views, h.questions())
	o.Conn, o.Listen, o.Sentence, o.Version, o.OperatorToken = conn, "127.0.0.1:0", sentence, "1.2.3", operator
	o.Logger = slog.New(slog.NewTextHandler(&lock{w: h.logged}, nil))
	if h.gateway, err = gateway.StartWith(o, limits...); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		if err := h.gateway.Stop(ctx); err != nil {
			t.Errorf("stop: %v", err)
		}
		http.DefaultClient.CloseIdleConnections()
	})

	return h
}

func (h *testServer) connect(service string) *nats.Conn {
	nc, err := h.server.Connect(service)
	if err != nil {
		h.t.Fatal(err)
	}
	return nc
}

func (h *testServer) serve(service string, endpoints map[string]bus.Handler) *nats.Conn {
	nc := h.connect(service)
	stop, err := bus.Serve(nc, service, "0.0.0", endpoints)
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(stop)

	h.stops[service] = stop
	return nc
}

// sentence is the test catalogue: it returns its arguments.
func sentence(code, lang string, args map[string]string) string {
	if code == "panic/please" {
		panic("secret words of Ada")
	}

	s := lang + ": " + code
	for _, k := range slices.Sorted(maps.Keys(args)) {
		s += " " + k + "=" + args[k]
	}

	return s
}

func (h *testServer) command(_ context.Context, data []byte) ([]byte, error) {
	batch := &commandv1.CommandBatch{}
	if err := proto.Unmarshal(data, batch); err != nil {
		return nil, err
	}
	if len(batch.Ballots) > 0 { // the gateway then sends them one by one
		return nil, decider.Refuse("command/empty")
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	if !batch.Trial { // a trial records nothing
		h.commands = append(h.commands, batch)
	}

	if h.ledger != nil {
		r, err := h.ledger(batch)
		if err != nil {
			return nil, err
		}
		return proto.Marshal(r)
	}

	if batch.Trial {
		return nil, nil
	}

	h.sequence++
	return proto.Marshal(&commandv1.Receipt{Sequence: h.sequence, Commits: 1})
}

// ballot handles commands to the ballots service like the ledger.
func (h *testServer) ballot(ctx context.Context, data []byte) ([]byte, error) {
	cmd := &commandv1.Command{}
	if err := proto.Unmarshal(data, cmd); err != nil {
		return nil, err
	}

	batch, err := proto.Marshal(&commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}})
	if err != nil {
		return nil, err
	}

	return h.command(ctx, batch)
}

func (h *testServer) seal(_ context.Context, data []byte) ([]byte, error) {
	q, a := &peoplev1.SealRequest{}, &peoplev1.SealResponse{}
	if err := proto.Unmarshal(data, q); err != nil {
		return nil, err
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	h.sealed = append(h.sealed, q)
	for _, w := range q.Words {
		a.Sealed = append(a.Sealed, &eventv1.Sealed{Version: 1, Ciphertext: []byte("sealed:" + w.Text)})
	}

	return proto.Marshal(a)
}

func (h *testServer) enrol(_ context.Context, data []byte) ([]byte, error) {
	q, a := &peoplev1.EnrolRequest{}, &peoplev1.EnrolResponse{}
	if err := proto.Unmarshal(data, q); err != nil {
		return nil, err
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	h.enrolled = append(h.enrolled, q)
	for _, r := range q.Refs {
		a.Participants = append(a.Participants, "p-of-"+r)
	}

	return proto.Marshal(a)
}

func (h *testServer) identify(_ context.Context, data []byte) ([]byte, error) {
	q := &peoplev1.IdentifyRequest{}
	if err := proto.Unmarshal(data, q); err != nil {
		return nil, err
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	for token, who := range h.devices {
		if sum := sha256.Sum256([]byte(token)); string(sum[:]) == string(q.Token) {
			return proto.Marshal(who)
		}
	}

	return nil, nil
}

func (h *testServer) me(_ context.Context, data []byte) ([]byte, error) {
	q, a := &peoplev1.MeRequest{}, &peoplev1.MeResponse{Me: &apiv1.MeView{}}
	if err := proto.Unmarshal(data, q); err != nil {
		return nil, err
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	for _, who := range h.devices {
		if who.Device == q.Device {
			a.Me = &apiv1.MeView{Account: who.Account, Memberships: who.Memberships}
		}
	}

	return proto.Marshal(a)
}

func (h *testServer) belong(_ context.Context, data []byte) ([]byte, error) {
	q := &peoplev1.BelongRequest{}
	if err := proto.Unmarshal(data, q); err != nil {
		return nil, err
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	h.belongRequests = append(h.belongRequests, q)
	return nil, nil
}

// signIn signs an account in on a device of that name, and returns the headers of its browser.
func (h *testServer) signIn(name string, memberships ...*apiv1.Membership) (browser []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.devices[name] = &peoplev1.IdentifyResponse{
		Device: "device-" + name, Account: "account-" + name, Memberships: memberships,
	}
	return []string{"Cookie", "tavolo-device=" + name, "Origin", "http://" + h.gateway.Addr()}
}

func (h *testServer) stopPeople() { h.stops[bus.People]() }

// signOut signs the device out and publishes the notification of the people service.
func (h *testServer) signOut(name string) {
	h.mu.Lock()
	delete(h.devices, name)
	h.mu.Unlock()
	if err := h.people.Publish("left.device-"+name, nil); err != nil {
		h.t.Fatal(err)
	}
}

// in returns a membership in the initiative orari of dsm, or in another one.
func in(grant apiv1.Grant, participant string, initiative ...string) *apiv1.Membership {
	return &apiv1.Membership{Workspace: "dsm", Initiative: append(initiative, "orari")[0], Participant: participant, Grant: grant}
}

// replies answers a query with the response that the test set, or with an empty one.
func (h *testServer) replies(subject string, question, nothing proto.Message) bus.Handler {
	return func(ctx context.Context, data []byte) ([]byte, error) {
		q := question.ProtoReflect().New().Interface()
		if err := proto.Unmarshal(data, q); err != nil {
			return nil, err
		}

		h.mu.Lock()
		defer h.mu.Unlock()

		if subject != "standing" { // the gateway polls it continuously
			h.queries[subject] = append(h.queries[subject], q)
		}

		h.known = bus.KnownSequence(ctx)
		answer := nothing
		if say := h.responses[subject]; say != nil {
			var err error
			if answer, err = say(q); err != nil {
				return nil, err
			}
		}

		return proto.Marshal(answer)
	}
}

// questions returns the handlers of all queries.
func (h *testServer) questions() map[string]bus.Handler {
	all := map[string]bus.Handler{}
	for subject, pair := range map[string][2]proto.Message{
		"list_workspaces": {&apiv1.ListWorkspacesRequest{}, &apiv1.ListWorkspacesResponse{}},
		"standing":        {&apiv1.StandingRequest{}, &apiv1.StandingResponse{}},

		"list_role_ledger": {&apiv1.ListRoleLedgerRequest{}, &apiv1.ListRoleLedgerResponse{}},
		"get_table3":       {&apiv1.GetTable3Request{}, &apiv1.GetTable3Response{}},
		"list_findings":    {&apiv1.ListFindingsRequest{}, &apiv1.ListFindingsResponse{}},
		"get_figures":      {&apiv1.GetFiguresRequest{}, &apiv1.GetFiguresResponse{}},
		"compare_roles":    {&apiv1.CompareRolesRequest{}, &apiv1.CompareRolesResponse{}},
		"list_shares":      {&apiv1.ListSharesRequest{}, &apiv1.ListSharesResponse{}},
		"compare_shares":   {&apiv1.CompareSharesRequest{}, &apiv1.CompareSharesResponse{}},
		"list_events":      {&apiv1.ListEventsRequest{}, &apiv1.ListEventsResponse{}},
		"list_revisions":   {&apiv1.ListRevisionsRequest{}, &apiv1.ListRevisionsResponse{}},
		"list_trends":      {&apiv1.ListTrendsRequest{}, &apiv1.ListTrendsResponse{}},
		"get_tutoring":     {&apiv1.GetTutoringRequest{}, &apiv1.GetTutoringResponse{}},
		"get_signals":      {&apiv1.GetSignalsRequest{}, &apiv1.GetSignalsResponse{}},

		"get_retention":      {&apiv1.GetRetentionRequest{}, &apiv1.RetentionView{}},
		"get_initiative":     {&apiv1.GetInitiativeRequest{}, &apiv1.InitiativeView{}},
		"get_session":        {&apiv1.GetSessionRequest{}, &apiv1.SessionView{}},
		"list_contributions": {&apiv1.ListContributionsRequest{}, &apiv1.ListContributionsResponse{}},
		"recorded":           {&apiv1.RecordedRequest{}, &apiv1.RecordedResponse{}},
		"document":           {&apiv1.DocumentRequest{}, &apiv1.DocumentResponse{}},
		"dates":              {&apiv1.DatesRequest{}, &apiv1.DatesResponse{}},
		"leads":              {&apiv1.LeadsRequest{}, &apiv1.LeadsResponse{}},
		"get_decision":       {&apiv1.GetDecisionRequest{}, &apiv1.DecisionView{}},
		"list_roles":         {&apiv1.ListRolesRequest{}, &apiv1.ListRolesResponse{}},
		"why":                {&apiv1.WhyRequest{}, &apiv1.WhyResponse{}},
		"power":              {&apiv1.PowerRequest{}, &apiv1.PowerResponse{}},
		"summarise_roles":    {&apiv1.SummariseRolesRequest{}, &apiv1.SummariseRolesResponse{}},
		"export_minutes":     {&apiv1.ExportMinutesRequest{}, &apiv1.ExportMinutesResponse{}},
		"get_ballot_papers":  {&apiv1.GetBallotPapersRequest{}, &apiv1.GetBallotPapersResponse{}},
		"get_own_ballots":    {&apiv1.GetOwnBallotsRequest{}, &apiv1.GetOwnBallotsResponse{}},

		"list_questionnaires":   {&apiv1.ListQuestionnairesRequest{}, &apiv1.ListQuestionnairesResponse{}},
		"questionnaire_rows":    {&apiv1.ListQuestionnairesRequest{}, &apiv1.QuestionnaireRows{}},
		"get_meeting_influence": {&apiv1.GetMeetingInfluenceRequest{}, &apiv1.MeetingInfluence{}},
		"list_influence":        {&apiv1.ListInfluenceRequest{}, &apiv1.ListInfluenceResponse{}},
		"list_joint_documents":  {&apiv1.ListJointDocumentsRequest{}, &apiv1.ListJointDocumentsResponse{}},
		"list_working_groups":   {&apiv1.ListWorkingGroupsRequest{}, &apiv1.ListWorkingGroupsResponse{}},
	} {
		all["query."+subject] = h.replies(subject, pair[0], pair[1])
	}

	return all
}

// respond sets the response to a query.
func (h *testServer) respond(subject string, answer func(proto.Message) (proto.Message, error)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.responses[subject] = answer
}

// refuse sets the refusal of a query.
func (h *testServer) refuse(subject, code string, pairs ...string) {
	h.respond(subject, func(proto.Message) (proto.Message, error) { return nil, decider.Refuse(code, pairs...) })
}

func (h *testServer) queryCount(subject string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.queries[subject])
}

// lastMinimumSequence returns the minimum sequence in the last query of a subject.
func (h *testServer) lastMinimumSequence(subject string) uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	q := h.queries[subject][len(h.queries[subject])-1].ProtoReflect()
	return q.Get(q.Descriptor().Fields().ByName("at_least_sequence")).Uint()
}

// announce publishes the notification of views after a commit.
func (h *testServer) announce(workspace, initiative string, sequence uint64) {
	if err := h.views.Publish("changed."+workspace+"."+initiative, strconv.AppendUint(nil, sequence, 10)); err != nil {
		h.t.Fatal(err)
	}
}

func (h *testServer) url(path string) string { return "http://" + h.gateway.Addr() + path }

// reply is a complete response.
type reply struct {
	status int
	header http.Header
	body   string
}

func (r reply) json(t *testing.T) map[string]any {
	t.Helper()
	var v map[string]any
	if err := json.Unmarshal([]byte(r.body), &v); err != nil {
		t.Fatalf("%v in %s", err, r.body)
	}
	return v
}

// operator is the token of requests that set no credentials.
const operator = "operator-of-the-tests-0123456789"

// anonymous sends neither token nor cookie.
var anonymous = []string{"Authorization", ""}

// addOperator adds the operator's token to headers without credentials.
func addOperator(header http.Header) {
	_, said := header["Authorization"]
	switch {
	case header.Get("Authorization") == "" && said:
		header.Del("Authorization")
	case header.Get("Authorization") == "" && header.Get("Cookie") == "":
		header.Set("Authorization", "Bearer "+operator)
	}
}

// do sends a request; headers are pairs. Host sets the host. Without
// Authorization or Cookie, the operator sends it.
func (h *testServer) do(method, path, body string, headers ...string) reply {
	h.t.Helper()

	r, err := http.NewRequestWithContext(h.t.Context(), method, h.url(path), strings.NewReader(body))
	if err != nil {
		h.t.Fatal(err)
	}

	for p := range slices.Chunk(headers, 2) {
		if p[0] == "Host" {
			r.Host = p[1]
		}
		r.Header.Add(p[0], p[1])
	}

	addOperator(r.Header)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		h.t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()

	data, err := io.ReadAll(answer.Body)
	if err != nil {
		h.t.Fatal(err)
	}

	return reply{answer.StatusCode, answer.Header, string(data)}
}

// post sends JSON to a method.
func (h *testServer) post(method, body string, headers ...string) reply {
	h.t.Helper()
	return h.do(http.MethodPost, "/tavolo.api.v1."+method, body, append([]string{"Content-Type", "application/json"}, headers...)...)
}

// eventually waits until a condition holds.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not within a minute", what)
		}
	}
}

func code(t *testing.T, r reply) string {
	t.Helper()
	c := r.header.Get("Tavolo-Code")
	detail := fmt.Sprint(r.json(t)["details"])
	if c == "" || !strings.Contains(detail, c) {
		t.Errorf("the code %q of the header is not in the detail %s", c, detail)
	}
	return c
}
