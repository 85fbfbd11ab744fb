package site

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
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
	answers := map[string]json.RawMessage{}
	for name, req := range map[string]proto.Message{
		"AccountService.GetMe": &apiv1.GetMeRequest{},
		"SessionService.GetSession": &apiv1.GetSessionRequest{
			Workspace: r.PathValue("workspace"), Session: r.PathValue("session"), WithoutLists: true,
		},
	} {
		m := st.Methods[access.APIPrefix+name]
		answer, err := st.API.Call(ctx, m, req, "")
		if err != nil {
			continue
		}
		if data, err := reply.EncodeJSON(answer); err == nil {
			answers[m.Procedure] = data
		}
	}

	return answers
}
