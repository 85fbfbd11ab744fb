package gateway_test

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"connectrpc.com/connect"
	"github.com/google/uuid"

	"tavolo/pkg/decider"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// A refusal has the same status in an RPC, below /v1/ and on a page.
func TestRefusalHasTheSameStatusEverywhere(t *testing.T) {
	t.Parallel()

	h := open(t)
	for refused, want := range map[string]struct {
		status int
		code   string
	}{
		"projection/not-yet": {http.StatusServiceUnavailable, "unavailable"}, "eventlog/storage": {http.StatusServiceUnavailable, "unavailable"},
		"bus/internal": {http.StatusInternalServerError, "unknown"}, "bus/timeout": {http.StatusGatewayTimeout, "deadline_exceeded"},
		"eventlog/conflict": {http.StatusConflict, "aborted"}, "decision/unknown": {http.StatusNotFound, "not_found"},
	} {
		h.refuse("get_decision", refused)
		for way, answer := range map[string]reply{
			"rpc":   h.post("DecisionService/GetDecision", `{"workspace":"dsm","decision":"orari:s:d"}`),
			"alias": h.do("GET", "/v1/workspaces/dsm/decisions/orari:s:d", ""),
			"page":  h.do("GET", "/w/dsm/d/orari:s:d/page", ""),
		} {
			if answer.status != want.status || answer.header.Get("Tavolo-Code") != refused {
				t.Errorf("%s by %s: %d %s, want %d", refused, way, answer.status, answer.header.Get("Tavolo-Code"), want.status)
			}
			if way != "page" && answer.json(t)["code"] != want.code {
				t.Errorf("%s by %s: %s, want the code %s", refused, way, answer.body, want.code)
			}
		}
	}
}

// A client that knows only Connect retries with the same id after the
// codes that allow it, and records the command once.
func TestClientRetriesRecordACommandOnce(t *testing.T) {
	t.Parallel()

	h := open(t)
	retry := []connect.Code{connect.CodeUnavailable, connect.CodeDeadlineExceeded, connect.CodeUnknown, connect.CodeAborted}
	client := apiv1connect.NewDecisionServiceClient(programs{}, h.url(""), connect.WithProtoJSON())

	send := func(id string) (tries int, err error) {
		for tries = 1; tries <= 10; tries++ {
			ctx, info := connect.NewClientContext(context.Background())
			info.RequestHeader().Set("Tavolo-Command-Id", id)
			if _, err = client.CloseVoting(ctx, &commandv1.CloseVoting{Workspace: "dsm", Decision: "orari:s:d"}); err == nil || !slices.Contains(retry, connect.CodeOf(err)) {
				return tries, err
			}
		}
		return tries, err
	}

	troubles := []string{"eventlog/storage", "eventlog/unknown-outcome", "bus/internal", "projection/stopped", "people/answer-incomplete", "eventlog/conflict"}
	h.ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		if len(troubles) == 0 {
			return &commandv1.Receipt{Sequence: 7, Commits: 1}, nil
		}
		code := troubles[0]
		troubles = troubles[1:]
		return nil, decider.Refuse(code)
	}

	id := uuid.Must(uuid.NewV7()).String()
	if tries, err := send(id); err != nil || tries != 7 {
		t.Fatalf("%d tries: %v", tries, err)
	}

	ids := map[string]bool{}
	for _, c := range h.commands {
		ids[c.Commands[0].Id] = true
	}

	if got := slices.Collect(maps.Keys(ids)); len(h.commands) != 7 || len(got) != 1 || got[0] != id {
		t.Errorf("%d commands under the ids %v", len(h.commands), got)
	}

	h.ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse("decision/not-open")
	}

	if tries, err := send(uuid.Must(uuid.NewV7()).String()); err == nil || tries != 1 {
		t.Errorf("a refusal by a rule was sent %d times: %v", tries, err)
	}
}

// programs is an HTTP client with the operator's token.
type programs struct{}

func (programs) Do(r *http.Request) (*http.Response, error) {
	r.Header.Set("Authorization", "Bearer "+operator)
	return (&http.Client{Timeout: 10 * time.Second}).Do(r)
}
