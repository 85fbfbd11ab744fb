package gateway_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"tavolo/internal/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/services/gateway/internal/gatewaytest"
)

// asText formats a query on one line.
func asText(q proto.Message) string {
	return strings.NewReplacer(`"`, "", "  ", " ").Replace(prototext.MarshalOptions{}.Format(q))
}

// TestHTTPScripts runs testdata/*.http against views that echo their queries.
func TestHTTPScripts(t *testing.T) {
	t.Parallel()

	files, err := filepath.Glob("testdata/*.http")
	if err != nil || len(files) == 0 {
		t.Fatal("no scripts", err)
	}

	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			script, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			h := Start(t)
			echo(h)
			run(h, string(script))
		})
	}
}

func echo(h *Server) {
	Return(h, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{{Id: "dsm", Name: "DSM-DP Bologna", Sequence: 7}}})

	Respond(h, query.GetInitiative, func(q *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
		return &apiv1.InitiativeView{Initiative: &apiv1.InitiativeSummary{Title: "asked: " + asText(q)}}, nil
	})

	Respond(h, query.GetSession, func(q *apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
		return &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: asText(q)}}, nil
	})

	Respond(h, query.GetDecision, func(q *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
		return &apiv1.DecisionView{Id: asText(q)}, nil
	})

	Respond(h, query.ListRoles, func(q *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
		return &apiv1.ListRolesResponse{Rules: asText(q)}, nil
	})

	Respond(h, query.Why, func(q *apiv1.WhyRequest) (*apiv1.WhyResponse, error) {
		return &apiv1.WhyResponse{RuleSays: asText(q)}, nil
	})

	Return(h, query.ExportMinutes, &apiv1.ExportMinutesResponse{File: []byte(`{"format":"tavolo-minutes/1"}`), Sequence: 9})
}

// run executes a script; testdata/addresses.http describes the format.
func run(h *Server, script string) {
	var (
		step             string // the request of the step
		method, path     string
		body             string
		headers          []string
		answer           *Response
		steps, assertion int
	)

	ask := func() Response {
		if answer == nil {
			r := h.Do(method, path, body, headers...)
			answer = &r
		}
		return *answer
	}

	for i, line := range strings.Split(script, "\n") {
		line = strings.TrimSpace(line)
		word, rest, _ := strings.Cut(line, " ")
		switch word {
		case "", "#":
			continue
		case http.MethodGet, http.MethodPost:
			steps++
			step, method, answer, headers = line, word, nil, []string{"Content-Type", "application/json"}
			path, body, _ = strings.Cut(rest, " ")
		case "with":
			name, value, _ := strings.Cut(rest, ": ")
			headers = append(headers, name, value)
		default:
			assertion++
			if problem := holds(ask(), word, rest); problem != "" {
				h.T.Errorf("line %d, after %s:\n%s: %s", i+1, step, line, problem)
			}
		}
	}

	if steps < 10 || assertion < 2*steps {
		h.T.Errorf("%d steps with %d assertions: the script is not read as it is meant", steps, assertion)
	}
}

// holds returns why an assertion fails, or "".
func holds(r Response, word, rest string) string {
	switch word {
	case "status":
		if fmt.Sprint(r.Status) != rest {
			return fmt.Sprintf("it is %d: %s", r.Status, r.Body)
		}
	case "header":
		name, rest, _ := strings.Cut(rest, " ")
		op, want, _ := strings.Cut(rest, " ")
		got := strings.Join(r.Header.Values(name), ", ")
		if op == "==" && got != want || op == "~" && !strings.Contains(got, want) || op != "==" && op != "~" {
			return "it is " + got
		}
	case "body":
		op, want, _ := strings.Cut(rest, " ")
		has := strings.Contains(r.Body, want)
		if op == "==" && r.Body != want || op == "contains" && !has || op == "lacks" && has || op != "==" && op != "contains" && op != "lacks" {
			return fmt.Sprintf("it is %.2000s", r.Body)
		}
	default:
		return "there is no such assertion"
	}

	return ""
}
