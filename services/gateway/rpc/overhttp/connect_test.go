package overhttp

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"connectrpc.com/connect"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/gatewaytest"
)

// TestEveryMethodReachesItsService calls every RPC of the API in binary.
func TestEveryMethodReachesItsService(t *testing.T) {
	t.Parallel()

	var imports, reads, calls int
	server := StartWith(t, gateway.Options{
		ExtractMinutes: func(context.Context, *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error) {
			reads++
			return &apiv1.ReadDocumentResponse{}, nil
		},
		Import: func(_ context.Context, req *apiv1.ImportMinutesRequest, _ rpc.ImportPermit) (*commandv1.Receipt, error) {
			imports++
			if req.Name != "a.yaml" || string(req.File) != "format: x" {
				t.Errorf("imported %v, want the name and the file of the request", req)
			}
			return &commandv1.Receipt{Sequence: 9}, nil
		},
	})
	server.Sequence = 7

	methods, err := rpc.Methods()
	if err != nil {
		t.Fatal(err)
	}
	for _, method := range methods {
		// The tests below tests/ call the others with the real services.
		if service := method.Descriptor.Parent().FullName(); service != "tavolo.api.v1.AccountService" &&
			service != "tavolo.api.v1.FeedService" {
			calls++
			callInBinary(t, server, method)
		}
	}

	const preparingQueries = 13 // of the commands that the gateway completes from the record, such as AskToLead
	const awaitingQueries = 26  // of the commands whose receipt waits for the list of erasures
	commands, queries := server.ReceivedCommands(), server.QueryCount()-preparingQueries-awaitingQueries
	if len(commands)+queries+imports+reads != calls || imports != 1 || reads != 1 || calls < 130 {
		t.Errorf("%d calls became %d commands, %d queries, %d imports and %d reads; want one for each call",
			calls, len(commands), queries, imports, reads)
	}

	for _, cmd := range commands {
		if cmd.Of == nil {
			t.Errorf("command %v is empty, want its request", cmd)
		}
	}
}

func callInBinary(t *testing.T, server *Server, method *rpc.Method) {
	t.Helper()

	values := map[string]string{
		"workspace": "dsm", "initiative": "orari", "session": "orari:s", "item": "orari:i", "decision": "orari:s:d",
		"questionnaire": "orari:q", "jointdocument": "orari:t", "name": "a.yaml",
	}
	headers := []string{"Content-Type", "application/proto"}
	if method.OnBehalf != nil && method.OnBehalf.SelfOnly { // programs of the operator may not call it
		headers = append(headers, server.SignIn("me", Member(TakePart, "me"))...)
		values[method.OnBehalf.Fields[0]] = "me"
	}

	req := newMessage(t, method.Descriptor.Input())
	for name, value := range values {
		field := req.Descriptor().Fields().ByName(protoreflect.Name(name))
		if field != nil && field.Kind() == protoreflect.StringKind {
			req.Set(field, protoreflect.ValueOfString(value))
		}
	}
	if field := req.Descriptor().Fields().ByName("file"); field != nil {
		req.Set(field, protoreflect.ValueOfBytes([]byte("format: x")))
	}
	switch req.Interface().(type) {
	case *commandv1.RecordVisit, *commandv1.WithdrawVisit:
		headers = append(headers, server.SignIn("eva", Member(Read, "", ""))...)
	}
	if link, ok := req.Interface().(*commandv1.LinkAttachment); ok {
		link.Url = rpc.ClearText("https://www.example.it/a.pdf")
	}

	data, err := proto.Marshal(req.Interface())
	if err != nil {
		t.Fatal(err)
	}

	body := server.Do(http.MethodPost, method.Procedure, string(data), headers...).WantOK().Body
	response := newMessage(t, method.Descriptor.Output()).Interface()
	if err := proto.Unmarshal([]byte(body), response); err != nil {
		t.Errorf("%s: decode response %q: %v", method.Procedure, body, err)
	}
	if receipt, ok := response.(*commandv1.Receipt); ok && receipt.Sequence < 8 {
		t.Errorf("%s: receipt %v, want the ledger's sequence", method.Procedure, receipt)
	}
}

func newMessage(t *testing.T, descriptor protoreflect.MessageDescriptor) protoreflect.Message {
	t.Helper()
	messageType, err := protoregistry.GlobalTypes.FindMessageByName(descriptor.FullName())
	if err != nil {
		t.Fatal(err)
	}
	return messageType.New()
}

// operatorClient is an HTTP client with the operator's token.
type operatorClient struct{}

func (operatorClient) Do(r *http.Request) (*http.Response, error) {
	r.Header.Set("Authorization", "Bearer "+OperatorToken)
	return http.DefaultClient.Do(r)
}

func TestConnectClientWorksWithGETAndBothEncodings(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Respond(server, query.Why, func(req *apiv1.WhyRequest) (*apiv1.WhyResponse, error) {
		return &apiv1.WhyResponse{RuleSays: "about " + req.Who}, nil
	})

	why := func(req *apiv1.WhyRequest, options ...connect.ClientOption) (*connect.Response[apiv1.WhyResponse], error) {
		client := connect.NewClient[apiv1.WhyRequest, apiv1.WhyResponse](operatorClient{}, server.URL(apipath.RoleServiceWhy),
			append(options, connect.WithIdempotency(connect.IdempotencyNoSideEffects))...)
		return client.CallUnary(t.Context(), connect.NewRequest(req))
	}

	for name, options := range map[string][]connect.ClientOption{
		"binary":     nil,
		"json":       {connect.WithProtoJSON()},
		"get":        {connect.WithHTTPGet()},
		"json get":   {connect.WithHTTPGet(), connect.WithProtoJSON()},
		"compressed": {connect.WithSendGzip()},
	} {
		response, err := why(&apiv1.WhyRequest{Workspace: "dsm", Who: "u1"}, options...)
		if err != nil || response.Msg.RuleSays != "about u1" {
			t.Errorf("%s: Why = %v, %v; want a response about u1", name, response, err)
		}
	}

	Refuse(server, query.Why, "decision/unknown", "decision", "orari:s:d")
	_, err := why(&apiv1.WhyRequest{Decision: "orari:s:d"})

	const want = "not_found: it: decision/unknown decision=orari:s:d. it: program/read-again"
	var refusal *connect.Error
	if !errors.As(err, &refusal) || err.Error() != want || refusal.Meta().Get("Tavolo-Code") != "decision/unknown" {
		t.Errorf("Why: error %v, want %s with its code in the header", err, want)
	}
}

func TestJSONResponsesAreCompleteAndDeterministic(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.SetSession("", 5)
	for _, response := range []Response{
		server.Post(apipath.SessionServiceGetSession, sessionBody),
		server.Get(apipath.SessionServiceGetSession + "?encoding=json&message=" + url.QueryEscape(sessionBody)),
		server.Get("/v1/workspaces/dsm/sessions/orari:s"),
	} {
		response.WantOK().WantHeader("Content-Type", "application/json")
		if diff := cmp.Diff(SessionJSON("", 5), response.Body); diff != "" {
			t.Errorf("session (-want +got):\n%s", diff)
		}
	}
}

func TestRequestsAreParsedStrictly(t *testing.T) {
	t.Parallel()

	server := Start(t)
	wantRefusal := func(response Response, code, sentence string) {
		t.Helper()
		response.WantRefusal(http.StatusBadRequest, code).WantBodyWithout("Rossi")
		if got := response.JSON()["message"]; got != "it: "+sentence {
			t.Errorf("sentence = %q, want %q", got, "it: "+sentence)
		}
	}

	const unreadable = "gateway/unreadable"
	wantRefusal(server.Post(openSession, `Ada Rossi`), unreadable, "input/json choices= example={…} field=")

	deeplyNested := strings.Repeat(`{"steps":[{"correctDecision":`, 2000)
	server.Post(apipath.DecisionServiceCorrectDecision, deeplyNested).WantRefusal(http.StatusBadRequest, unreadable)
	server.Post(openSession, `{"workspace":"dsm","sesion":"x"}`).WantRefusal(http.StatusBadRequest, unreadable)

	valid, err := proto.Marshal(&commandv1.OpenSession{Workspace: "dsm", Session: "orari:s"})
	if err != nil {
		t.Fatal(err)
	}

	const undefinedField = "\x7a\x03Ada" // number 15
	postBinary := func(body string) Response {
		return server.Do(http.MethodPost, openSession, body, "Content-Type", "application/proto")
	}
	wantRefusal(postBinary("\xff\xff"), unreadable, unreadable+" encoding=proto")
	wantRefusal(postBinary(string(valid)+undefinedField), "command/unknown-field", "command/unknown-field in=OpenSession")

	server.WantCommands(0)
}

func TestImportIsRefusedUnlessConfigured(t *testing.T) {
	t.Parallel()
	Start(t).Post(apipath.MinutesServiceImportMinutes, `{"name":"a","file":""}`).
		WantRefusal(http.StatusNotImplemented, "gateway/no-import")
}

func TestInternalErrorsAreLoggedButNotReturned(t *testing.T) {
	t.Parallel()

	server := StartWith(t, gateway.Options{
		Import: func(_ context.Context, req *apiv1.ImportMinutesRequest, _ rpc.ImportPermit) (*commandv1.Receipt, error) {
			if req.Name == "panic" {
				panic("secret words of Ada")
			}
			return nil, errors.New("secret words of Ada")
		},
	})

	for _, failure := range []string{"panic", "error"} {
		response := server.Post(apipath.MinutesServiceImportMinutes, `{"name":"`+failure+`"}`).
			WantRefusal(http.StatusInternalServerError, "gateway/internal").WantBodyWithout("Ada", "goroutine")
		if id := response.Header.Get("Tavolo-Correlation"); !strings.Contains(server.Log.String(), id) {
			t.Errorf("log after the %s = %s, want the correlation %s", failure, server.Log, id)
		}
	}

	if line, _, _ := strings.Cut(server.Log.String(), "\n"); strings.Contains(line, "Ada") {
		t.Errorf("log of the panic = %s, want it without the panic's text", line)
	}
}

// An assembly of two thousand: its charter, its opening, and the voting power of each member.
func TestElectorateOfTwoThousandIsAccepted(t *testing.T) {
	t.Parallel()

	const elector = `{"participant":"019a1b2c-3d4e-7f50-8a1b-2c3d4e5f6071","constituency":"association-of-families",` +
		`"standing":"STANDING_BINDING_VOTE","weight":"1","present":true,"employedByDepartment":false}`
	const decision = `"workspace":"dsm","decision":"csm:s:d",`
	electors := `"electors":[` + strings.Repeat(elector+",", 1999) + elector + `]`

	server := Start(t)
	server.Post(apipath.RoleServicePower, `{"rule":{},`+electors+`}`).WantOK()
	server.Post(apipath.DecisionServiceWriteCharter, `{`+decision+`"charter":{},`+electors+`}`).WantOK()
	server.Post(apipath.DecisionServiceOpenVoting, `{`+decision+electors+`}`).WantOK()
	server.Post(apipath.DecisionServiceOpenVoting, `{`+electors+strings.Repeat(" ", 1<<20)+`}`).
		WantStatus(http.StatusRequestEntityTooLarge).WantBody("most=1024", "size=1")
}

// Services exchange shared figures only once, and the gateway copies them to each voter for other clients.
func TestPower_ExpandsSharedFiguresByDefault(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.Power, &apiv1.PowerResponse{Seats: []*apiv1.SeatPower{
		{Who: "a", Voters: 1, Power: "1/2", Prevent: "1"}, {Who: "b", Voters: 1, SameAs: 1},
	}})

	server.Post(apipath.RoleServicePower, `{}`).
		WantBody(`"who":"b","voters":1,"power":"1/2"`).WantBodyWithout(`"sameAs":1`)
	server.Post(apipath.RoleServicePower, `{"once":true}`).WantBody(`"who":"b","voters":1,"power":""`, `"sameAs":1`)

	for _, req := range Requests(server, query.Power) {
		if !req.Once {
			t.Errorf("request to the views = {%v}, want once", req)
		}
	}
}
