package meeting

import (
	"context"
	"encoding/json"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/apipath"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/client"
)

// The HTML page that starts the JavaScript client for a session embeds the responses to the client's first two
// requests: the signed-in person and the session. On a slow connection this saves a round trip. The embedded responses
// come from the normal API methods, with the normal authorization. If a query is refused or too slow, its response is
// left out and the client sends the request itself.

// embedTimeout limits the API queries whose responses are embedded in the client's HTML page.
const embedTimeout = time.Second

// If the caller is signed in, the page embeds the responses to the client's first requests.
func serveClient(r *site.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), embedTimeout)
	defer cancel()

	request := r.Request
	if r.Guard.Authenticate(request.WithContext(ctx), r.AccessContext()) == nil && r.Caller().Account != "" {
		request = client.WithResponses(request, embeddedResponses(ctx, r), r.Now())
	}
	r.Web(r.Writer, request)

	return nil
}

// A query that fails is left out.
func embeddedResponses(ctx context.Context, r *site.Request) map[string]json.RawMessage {
	responses := map[string]json.RawMessage{}
	add := func(procedure string, response proto.Message) {
		if data, err := reply.EncodeJSON(response); err == nil {
			responses[procedure] = data
		}
	}

	if me, err := rpc.GetMe.Call(ctx, r.API, &apiv1.GetMeRequest{}); err == nil {
		add(apipath.AccountServiceGetMe, me)
	}
	// Keep the response small. WithoutLists omits the voters, and FewSeats omits most attendees of a large meeting.
	request := &apiv1.GetSessionRequest{
		Workspace: r.Workspace(), Session: r.PathValue("session"), WithoutLists: true, FewSeats: true,
	}
	if session, err := rpc.GetSession.Call(ctx, r.API, request); err == nil {
		add(apipath.SessionServiceGetSession, session)
	}

	return responses
}
