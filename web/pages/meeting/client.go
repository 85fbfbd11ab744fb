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

// The HTML page that starts the JavaScript client for a session embeds the responses to the client's first requests,
// which saves round trips on a slow connection. They come from the normal API methods, with the normal authorization. If
// a query is refused or too slow, its response is left out and the client sends the request itself.

// embedTimeout limits the API queries whose responses are embedded in the client's HTML page.
const embedTimeout = time.Second

// firstResponses collects what a page embeds.
type firstResponses struct {
	request *site.Request
	client.Embedded
}

func serveRoom(r *site.Request) error {
	return serveClient(r, func(ctx context.Context, first *firstResponses) {
		if session := first.addSession(ctx); opensNotebook(r, session) {
			first.addNotebook(ctx)
		}
	})
}

func serveProjector(r *site.Request) error {
	return serveClient(r, func(ctx context.Context, first *firstResponses) { first.addSession(ctx) })
}

// serveClient calls collect only if a person is signed in.
func serveClient(r *site.Request, collect func(context.Context, *firstResponses)) error {
	ctx, cancel := context.WithTimeout(r.Context(), embedTimeout)
	defer cancel()

	request := r.Request
	if r.Guard.Authenticate(request.WithContext(ctx), r.AccessContext()) == nil && r.Caller().Account != "" {
		first := &firstResponses{request: r, Responses: map[string]json.RawMessage{}}
		if me, err := rpc.GetMe.Call(ctx, r.API, &apiv1.GetMeRequest{}); err == nil {
			first.add(apipath.AccountServiceGetMe, me)
		}
		collect(ctx, first)

		first.Now = r.Now()
		request = client.WithEmbedded(request, first.Embedded)
	}
	r.Web(r.Writer, request)

	return nil
}

// opensNotebook predicts the choice of the client's screen Session. A wrong prediction costs only time.
func opensNotebook(r *site.Request, view *apiv1.SessionView) bool {
	group := r.InitiativeOf(r.PathValue("session"))
	facilitates := r.Caller().Facilitates(group)

	switch session := view.GetSession(); session.GetPhase() {
	case apiv1.SessionPhase_SESSION_PHASE_OPEN:
		standIn := view.GetLead().GetParticipant()
		return facilitates || standIn != "" && standIn == r.Caller().ParticipantIn(group)
	case apiv1.SessionPhase_SESSION_PHASE_CLOSED:
		return facilitates && session.GetApproval().GetApprovedAt() == nil
	}
	return false
}

// addSession returns nil if the query fails.
func (f *firstResponses) addSession(ctx context.Context) *apiv1.SessionView {
	// Keep the response small. WithoutLists omits the voters, and FewSeats omits most attendees of a large meeting.
	r := f.request
	session, err := rpc.GetSession.Call(ctx, r.API, &apiv1.GetSessionRequest{
		Workspace: r.Workspace(), Session: r.PathValue("session"), WithoutLists: true, FewSeats: true,
	})
	if err != nil {
		return nil
	}

	f.add(apipath.SessionServiceGetSession, session)
	return session
}

func (f *firstResponses) addNotebook(ctx context.Context) {
	r, session := f.request, f.request.PathValue("session")
	f.IsNotebook = true

	group, err := rpc.GetInitiative.Call(ctx, r.API, &apiv1.GetInitiativeRequest{
		Workspace: r.Workspace(), Initiative: r.InitiativeOf(session).Initiative, WithoutLists: true, Recent: true,
	})
	if err == nil {
		f.add(apipath.InitiativeServiceGetInitiative, group)
	}

	notebook, err := rpc.GetNotebook.Call(ctx, r.API, &apiv1.GetNotebookRequest{Workspace: r.Workspace(), Session: session})
	if err == nil {
		f.add(apipath.SessionServiceGetNotebook, notebook)
	}
}

func (f *firstResponses) add(procedure string, response proto.Message) {
	if data, err := reply.EncodeJSON(response); err == nil {
		f.Responses[procedure] = data
	}
}
