package overhttp

import (
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/gatewaytest"
)

// TestHTTPScripts runs testdata/addresses.http, which describes its format, against views that echo their queries.
func TestHTTPScripts(t *testing.T) {
	t.Parallel()

	script, err := os.ReadFile("testdata/addresses.http")
	if err != nil {
		t.Fatal(err)
	}

	server := Start(t)
	echoQueries(server)

	var send func() Response // sends the request of the current step once
	var headers []string
	var steps, assertions int
	for i, line := range strings.Split(string(script), "\n") {
		keyword, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch keyword {
		case "", "#":
		case http.MethodGet, http.MethodPost:
			steps++
			path, body, _ := strings.Cut(rest, " ")
			headers = []string{"Content-Type", "application/json"}
			send = sync.OnceValue(func() Response { return server.Do(keyword, path, body, headers...) })
		case "with":
			name, value, _ := strings.Cut(rest, ": ")
			headers = append(headers, name, value)
		default:
			assertions++
			if got, ok := checkAssertion(send(), keyword, rest); !ok {
				t.Errorf("line %d: got %.2000s, want %s", i+1, got, line)
			}
		}
	}

	if steps < 10 || assertions < 2*steps {
		t.Errorf("the script has %d steps and %d assertions, want at least 10 with two each", steps, assertions)
	}
}

// checkAssertion returns the part of the response that an assertion is about, and whether the assertion holds.
func checkAssertion(response Response, keyword, rest string) (got string, ok bool) {
	switch keyword {
	case "status":
		return response.String(), strconv.Itoa(response.Status) == rest
	case "header":
		var name string
		name, rest, _ = strings.Cut(rest, " ")
		got = strings.Join(response.Header.Values(name), ", ")
	case "body":
		got = response.Body
	default:
		return "an unknown keyword", false
	}

	switch operator, want, _ := strings.Cut(rest, " "); operator {
	case "==":
		return got, got == want
	case "~", "contains":
		return got, strings.Contains(got, want)
	case "lacks":
		return got, !strings.Contains(got, want)
	default:
		return "an unknown operator", false
	}
}

func echoQueries(server *Server) {
	text := func(req proto.Message) string {
		return strings.NewReplacer(`"`, "", "  ", " ").Replace(prototext.MarshalOptions{}.Format(req))
	}

	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{
		Workspaces: []*apiv1.WorkspaceView{{Id: "dsm", Name: "DSM-DP Bologna", Sequence: 7}},
	})
	Return(server, query.ExportMinutes, &apiv1.ExportMinutesResponse{
		File: []byte(`{"format":"tavolo-minutes/1"}`), Sequence: 9,
	})
	Respond(server, query.GetInitiative, func(req *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
		return &apiv1.InitiativeView{Initiative: &apiv1.InitiativeSummary{Title: "asked: " + text(req)}}, nil
	})
	Respond(server, query.GetSession, func(req *apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
		return &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: text(req)}}, nil
	})
	Respond(server, query.GetDecision, func(req *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
		return &apiv1.DecisionView{Id: text(req)}, nil
	})
	Respond(server, query.ListRoles, func(req *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
		return &apiv1.ListRolesResponse{Rules: text(req)}, nil
	})
	Respond(server, query.Why, func(req *apiv1.WhyRequest) (*apiv1.WhyResponse, error) {
		return &apiv1.WhyResponse{RuleSays: text(req)}, nil
	})
}
