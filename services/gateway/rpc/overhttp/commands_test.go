package overhttp

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"uuid"

	"connectrpc.com/connect"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/uuids"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/tests/gatewaytest"
)

const (
	openSession = apipath.SessionServiceOpenSession
	sessionBody = `{"workspace":"dsm","session":"orari:s"}`
)

func TestCommandsAreEncryptedAndSentToTheirWorkspace(t *testing.T) {
	t.Parallel()

	server := Start(t)
	response := server.Post(apipath.DecisionServicePoseDecision,
		`{"workspace":"dsm","decision":"orari:s:d","item":"orari:i1","question":{"clear":"Aprire?"}}`).WantOK()
	if want := `{"sequence":"1","commits":1}`; response.Body != want {
		t.Errorf("receipt = %s, want %s", response.Body, want)
	}

	cmd := server.WantCommands(1)[0]
	if _, ok := uuids.ParseV7(cmd.Id); !ok || cmd.Correlation == "" {
		t.Errorf("command id %q, correlation %q; want a UUIDv7 and a correlation", cmd.Id, cmd.Correlation)
	}

	question := &eventv1.Sealed{Version: 1, Ciphertext: []byte("sealed:Aprire?")}
	want := &commandv1.Command{
		Id: response.Header.Get("Tavolo-Command-Id"), Correlation: response.Header.Get("Tavolo-Correlation"),
		Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR},
		Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{
			Workspace: "dsm", Decision: "orari:s:d", Item: "orari:i1",
			Question: &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: question}},
		}},
	}
	if diff := cmp.Diff(want, cmd, protocmp.Transform()); diff != "" {
		t.Errorf("command (-want +got):\n%s", diff)
	}
}

func TestClientCommandIDIsKeptForRetries(t *testing.T) {
	t.Parallel()

	server := Start(t)
	id := uuid.NewV7().String()
	for range 2 {
		server.Post(openSession, sessionBody, "Tavolo-Command-Id", id).WantOK()
	}
	for _, cmd := range server.WantCommands(2) {
		if cmd.Id != id {
			t.Errorf("command id = %s, want %s", cmd.Id, id)
		}
	}

	for _, invalid := range []string{"x", uuid.NewV4().String(), strings.ToUpper(id), "urn:uuid:" + id} {
		server.Post(openSession, sessionBody, "Tavolo-Command-Id", invalid).
			WantRefusal(http.StatusBadRequest, "gateway/command-id")
	}
}

// A client that knows only Connect retries with the same id after the codes that allow it.
func TestClientRetriesRecordACommandOnce(t *testing.T) {
	t.Parallel()

	server := Start(t)
	client := connect.NewClient[commandv1.CloseVoting, commandv1.Receipt](
		operatorClient{}, server.URL(apipath.DecisionServiceCloseVoting), connect.WithProtoJSON())
	retryable := []connect.Code{
		connect.CodeUnavailable, connect.CodeDeadlineExceeded, connect.CodeUnknown, connect.CodeAborted,
	}
	send := func(id string) (attempts int, err error) {
		for attempts = 1; attempts < 10; attempts++ {
			ctx, info := connect.NewClientContext(t.Context())
			info.RequestHeader().Set("Tavolo-Command-Id", id)
			_, err = client.CallUnary(ctx, connect.NewRequest(&commandv1.CloseVoting{Workspace: "dsm", Decision: "orari:s:d"}))
			if err == nil || !slices.Contains(retryable, connect.CodeOf(err)) {
				break
			}
		}
		return attempts, err
	}

	failures := []string{
		"eventlog/storage", "eventlog/unknown-outcome", "bus/internal", "projection/stopped", "people/answer-incomplete",
		"eventlog/conflict",
	}
	server.LedgerResponse = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		if attempt := len(server.Commands); attempt <= len(failures) {
			return nil, decider.Refuse(failures[attempt-1])
		}
		return &commandv1.Receipt{Sequence: 7, Commits: 1}, nil
	}

	id := uuid.NewV7().String()
	if attempts, err := send(id); err != nil || attempts != 7 {
		t.Fatalf("after six failures: %d attempts, error %v; want 7 and none", attempts, err)
	}
	for _, cmd := range server.WantCommands(7) {
		if cmd.Id != id {
			t.Errorf("command id = %s, want %s", cmd.Id, id)
		}
	}

	server.RefuseCommands("decision/not-open")
	if attempts, err := send(uuid.NewV7().String()); err == nil || attempts != 1 {
		t.Errorf("after a refusal by a rule: %d attempts, error %v; want 1 and the refusal", attempts, err)
	}
}

func TestEnrol_AssignsParticipantIDs(t *testing.T) {
	t.Parallel()

	server := Start(t)
	enrol := func(enrolments string) Response {
		return server.Post(apipath.InitiativeServiceEnrolParticipants,
			`{"workspace":"dsm","initiative":"orari","enrolments":[`+enrolments+`]}`)
	}

	enrol(`{"ref":{"clear":"u1"},"name":{"clear":"Ada"}},{"participant":"p-of-u2","ref":{"clear":"u2"}}`).WantOK()
	for enrolment, code := range map[string]string{
		`{"participant":"Ada Rossi","ref":{"clear":"u1"}}`: "command/pseudonym-by-client",
		`{"participant":"p-of-u1"}`:                        "command/without-ref",
		`{"ref":{"sealed":{"version":1}}}`:                 "command/sealed-by-client",
	} {
		enrol(enrolment).WantRefusal(http.StatusBadRequest, code)
	}

	got := server.WantCommands(1)[0].GetEnrolParticipants().Enrolments
	if got[0].Participant != "p-of-u1" || got[1].Participant != "p-of-u2" {
		t.Errorf("enrolments = %v, want the ids p-of-u1 and p-of-u2", got)
	}
	if subject := Requests(server, peoplecall.Seal)[0].Words[0].Subject; subject != "p-of-u1" {
		t.Errorf("subject of the sealed words = %q, want p-of-u1", subject)
	}
}

func TestIDsCannotChangeTheNATSSubject(t *testing.T) {
	t.Parallel()

	server := Start(t)
	for _, workspace := range []string{
		"", "*", ">", "a.b", "a b", "a\\u0000b", "dsm.>", "$SYS", "\u202edsm", strings.Repeat("a", 65),
	} {
		server.Post(apipath.WorkspaceServiceFoundWorkspace, `{"workspace":"`+workspace+`","name":{"clear":"x"}}`).
			WantRefusal(http.StatusBadRequest, "id/malformed")
	}

	server.WantCommands(0)
	if sealed := Requests(server, peoplecall.Seal); len(sealed) > 0 {
		t.Errorf("requests to seal = %v, want none", sealed)
	}
}

func TestTextsEncryptedByAClientAreRefused(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.Post(apipath.ItemServiceRefuseItem,
		`{"workspace":"dsm","item":"orari:i","reason":{"sealed":{"version":1,"ciphertext":"AAAA"}}}`).
		WantRefusal(http.StatusBadRequest, "command/sealed-by-client")
	server.Post(apipath.DecisionServiceRecordAct,
		`{"workspace":"dsm","decision":"orari:s:d","act":{"kind":"ACT_KIND_DEFERRED","reason":{"version":1}}}`).
		WantRefusal(http.StatusBadRequest, "command/sealed-by-client")
	server.WantCommands(0)
}

func TestOpenInitiative_GrantsItsFounder(t *testing.T) {
	t.Parallel()

	server := Start(t)
	founder := server.SignIn("first")
	server.Devices["first"].Administers = true

	server.Post(apipath.WorkspaceServiceFoundWorkspace, `{"workspace":"nuovo","name":{"clear":"N"}}`, founder...).
		WantOK()
	server.Post(apipath.InitiativeServiceOpenInitiative, // by the operator, who has no account
		`{"workspace":"nuovo","initiative":"i","title":{"clear":"I"}}`).WantOK()

	want := []*peoplev1.BelongRequest{{Account: "account-first", Workspace: "nuovo"}}
	if diff := cmp.Diff(want, Requests(server, peoplecall.MakeAdmin), protocmp.Transform()); diff != "" {
		t.Errorf("new administrators (-want +got):\n%s", diff)
	}
}

func TestBallotBoxRefusesRequestsThatNameTheVoter(t *testing.T) {
	t.Parallel()

	server := Start(t)
	const ballot = `{"workspace":"dsm","decision":"orari:s:d","choice":"CHOICE_FOR"}`
	cast := func(body string, headers ...string) Response { return server.Post("/v1/ballot-box", body, headers...) }

	cast(ballot, Anonymous...).WantCode("")
	cast(ballot, server.SignIn("anna", Member(TakePart, "me"))...).WantCode("ballots/names-voter")
	cast(ballot, "Authorization", "Bearer "+OperatorToken).WantCode("ballots/names-voter")
	cast(ballot, "Authorization", "", "Tavolo-Person", "a1").WantCode("ballots/names-voter")
	cast(`{"participant":"me"}`, Anonymous...).WantCode("gateway/unreadable")

	if got := len(Requests(server, ballotcall.CastPaper)); got != 1 {
		t.Errorf("%d ballots reached the box, want 1", got)
	}
}

// A device that a leader confirmed must not change votes cast on the person's own devices.
func TestConfirmedDeviceCannotChangeOwnVotes(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.GetDecision, &apiv1.DecisionView{
		Ballots: []*eventv1.BallotCast{{Participant: "me"}, {Participant: "other", EnteredBy: "giulia"}},
	})

	server.LedgerResponse = func(batch *commandv1.CommandBatch) (*commandv1.Receipt, error) {
		if len(batch.Commands[0].GetCastBallots().Ballots) == 0 {
			return nil, decider.Refuse("decision/no-ballot")
		}
		return &commandv1.Receipt{Sequence: 1, Commits: 1}, nil
	}

	for voter, code := range map[string]string{"me": "gateway/voted-elsewhere", "other": "", "third": ""} {
		browser := server.SignIn(voter, Member(TakePart, voter))
		server.ChangeDevice(voter, func(device *peoplev1.IdentifyResponse) { device.LetIn = true })
		body := `{"workspace":"dsm","decision":"orari:s:d","ballots":[{"participant":"` + voter + `","choice":"CHOICE_FOR"}]}`
		server.Post(apipath.DecisionServiceCastBallots, body, browser...).WantCode(code)
	}
}

// A leader can confirm a device as another person's, and that device must not end the person's disputes.
func TestConfirmedDeviceCannotEndDisputes(t *testing.T) {
	t.Parallel()

	server := Start(t)
	anna := server.SignIn("anna", Member(TakePart, "me"))
	const dispute = `"workspace":"dsm","decision":"orari:s:d","by":"me"`
	for confirmed, code := range map[bool]string{true: "gateway/device-new", false: ""} {
		server.ChangeDevice("anna", func(device *peoplev1.IdentifyResponse) { device.LetIn = confirmed })
		server.Post(apipath.DecisionServiceAnswerSettlement, `{`+dispute+`,"agreed":true}`, anna...).WantCode(code)
		server.Post(apipath.DecisionServiceWithdrawDispute, `{`+dispute+`,"text":{}}`, anna...).WantCode(code)
	}
}
