package main

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"time"

	"connectrpc.com/connect"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// queryClient queries the record: over NATS in this process, or over HTTP from a running server.
type queryClient interface {
	roles(ctx context.Context, q *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error)
	summary(ctx context.Context, q *apiv1.SummariseRolesRequest) (*apiv1.SummariseRolesResponse, error)
	why(ctx context.Context, q *apiv1.WhyRequest) (*apiv1.WhyResponse, error)
	evaluator
}

type natsQueries struct{ nc *nats.Conn }

func (a natsQueries) roles(ctx context.Context, q *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
	q.CaughtUp = true
	return a.ListRoles(ctx, q)
}

func (a natsQueries) summary(
	ctx context.Context, q *apiv1.SummariseRolesRequest,
) (*apiv1.SummariseRolesResponse, error) {
	q.Decisions.CaughtUp = true
	out := &apiv1.SummariseRolesResponse{}
	return out, bus.Request(ctx, a.nc, "query.summarise_roles", q, out)
}

func (a natsQueries) why(ctx context.Context, q *apiv1.WhyRequest) (*apiv1.WhyResponse, error) {
	out := &apiv1.WhyResponse{}
	return out, bus.Request(ctx, a.nc, "query.why", q, out)
}

type httpQueries struct {
	apiv1connect.RoleServiceClient
	apiv1connect.EvidenceServiceClient
	apiv1connect.WorkspaceServiceClient
	apiv1connect.DecisionServiceClient
}

func (a httpQueries) roles(ctx context.Context, q *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
	q.CaughtUp = true
	return a.ListRoles(ctx, q)
}

func (a httpQueries) summary(
	ctx context.Context, q *apiv1.SummariseRolesRequest,
) (*apiv1.SummariseRolesResponse, error) {
	q.Decisions.CaughtUp = true
	return a.SummariseRoles(ctx, q)
}

func (a httpQueries) why(ctx context.Context, q *apiv1.WhyRequest) (*apiv1.WhyResponse, error) {
	return a.Why(ctx, q)
}

// requestTimeout is the timeout of one HTTP request to a server.
const requestTimeout = 60 * time.Second

// bearer adds the token and the language of the terminal to every request.
type bearer struct{ token string }

func (b bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Accept-Language", language())
	if b.token != "" {
		r.Header.Set("Authorization", "Bearer "+b.token)
	}
	return http.DefaultTransport.RoundTrip(r)
}

func openServerRecord(url, token string) *recordAccess {
	client := &http.Client{Timeout: requestTimeout, Transport: bearer{token}}
	files := apiv1connect.NewMinutesServiceClient(client, url)

	return &recordAccess{
		queries: httpQueries{
			apiv1connect.NewRoleServiceClient(client, url), apiv1connect.NewEvidenceServiceClient(client, url),
			apiv1connect.NewWorkspaceServiceClient(client, url), apiv1connect.NewDecisionServiceClient(client, url),
		},
		record: func(ctx context.Context, in input) (*commandv1.Receipt, error) {
			return files.ImportMinutes(ctx, &apiv1.ImportMinutesRequest{
				Name: in.name, File: in.data, SamePerson: in.answers.SamePerson, Replace: in.answers.Replace, Because: in.because,
			})
		},
		close: func() error { return nil },
	}
}

// transientCodes are the Connect codes of failures of the server that may pass: the same request may succeed on a
// retry.
var transientCodes = []connect.Code{connect.CodeUnavailable, connect.CodeDeadlineExceeded, connect.CodeUnknown}

// passingRefusals are refusals that can end without the operator, such as a NATS server or a network address that is
// not there yet after a boot. The service is then started again.
var passingRefusals = []string{
	"bus/sync-unknown", "bus/store-in-use", "clerk/timers-unavailable", "eventlog/unavailable", "gateway/listen",
}

// report prints an error and returns the exit status. A refusal or a server error is printed as the sentence it
// carries; for an unreachable server, report adds advice.
func report(w io.Writer, err error) (status int) {
	var refusal *decider.Refusal
	var answered *connect.Error
	switch {
	case errors.As(err, &refusal):
		_, _ = say(w, "tavolo: %s (%s)\n", sentence(refusal.Code, language(), refusal.ArgsIn(language())), refusal.Code)
		if slices.Contains(passingRefusals, refusal.Code) {
			return exitFailed
		}
		return exitRefused
	case errors.As(err, &answered) && answered.Meta().Get("Tavolo-Code") != "" &&
		slices.Contains(transientCodes, answered.Code()):
		_, _ = say(w, "tavolo: %s\n", answered.Message())
		return exitFailed
	case errors.As(err, &answered) && answered.Code() == connect.CodeUnavailable:
		_, _ = say(
			w, "tavolo: the server does not answer (%s). Check the address and that it is running.\n", connectErrorReason(err),
		)
		return exitFailed
	case errors.As(err, &answered):
		_, _ = say(w, "tavolo: %s\n", answered.Message())
		return exitRefused
	case errors.Is(err, context.Canceled):
		_, _ = say(w, "tavolo: interrupted.\n")
		return exitFailed
	default:
		_, _ = say(w, "tavolo: %v\n", err)
		return exitFailed
	}
}
