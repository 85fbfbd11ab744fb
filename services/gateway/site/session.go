package site

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/web"
)

// The page of a session embeds the responses that the client requests first: the signed-in person and the session.
// On a slow connection this saves a round trip. The responses come from the same methods with the same
// authorization. The client requests what is missing because it was refused or late.

// embedTimeout limits how long a page waits for the embedded responses.
const embedTimeout = time.Second

// SessionPage serves the page of a session. Without a signed-in account it embeds nothing.
func (st *Site) SessionPage(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), embedTimeout)
	defer cancel()
	if v := access.FromContext(ctx); st.Guard.Authenticate(r.WithContext(ctx), v) == nil && v.Account != "" {
		r = web.WithResponses(r, st.embeddedResponses(ctx, r))
	}
	st.Web(w, r)
}

// embeddedResponses returns the available responses, keyed by the procedure of the method.
func (st *Site) embeddedResponses(ctx context.Context, r *http.Request) map[string]json.RawMessage {
	responses := map[string]json.RawMessage{}
	embed := func(procedure string, response proto.Message) {
		if data, err := reply.EncodeJSON(response); err == nil {
			responses[procedure] = data
		}
	}

	if me, err := rpc.GetMe.Call(ctx, st.API, &apiv1.GetMeRequest{}); err == nil {
		embed(apiv1connect.AccountServiceGetMeProcedure, me)
	}

	req := &apiv1.GetSessionRequest{Workspace: r.PathValue("workspace"), Session: r.PathValue("session"), WithoutLists: true}
	if session, err := rpc.GetSession.Call(ctx, st.API, req); err == nil {
		embed(apiv1connect.SessionServiceGetSessionProcedure, session)
	}

	return responses
}
