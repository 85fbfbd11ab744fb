package rpc

import (
	"net/http"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// BallotBox serves POST /v1/ballot-box, where voters of a blind vote cast their ballot papers. The signature of the
// paper is the only authorization.
func (api *API) BallotBox(w http.ResponseWriter, r *http.Request) {
	data, err := api.castPaper(w, r)
	if err != nil {
		api.Replies.Refuse(w, r, err)
		return
	}
	reply.WriteBytes(w, http.StatusOK, "application/json", data)
}

// castPaper returns the receipt as JSON. It refuses a request that names its sender, so that a client which reveals
// its voters fails at its first ballot.
func (api *API) castPaper(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	if access.NamesSender(r) {
		return nil, decider.Refuse("ballots/names-voter")
	}

	body, err := api.Edge.Read(w, r, int64(api.Limits.Body), api.Limits.BodyTimeout)
	if err != nil {
		w.Header().Set("Connection", "close") // do not wait for the rest of the body
		return nil, err
	}

	ballot, receipt := &envelope{Message: &apiv1.CastBallotPaperRequest{}}, &commandv1.Receipt{}
	if err := (jsonCodec{}).Unmarshal(body, ballot); err != nil {
		return nil, err
	}
	if ballot.unreadable != nil {
		return nil, ballot.unreadable
	}
	if err := bus.Request(r.Context(), api.Conn, "ballots.paper", ballot.Message, receipt); err != nil {
		return nil, err
	}

	return reply.EncodeJSON(receipt)
}
