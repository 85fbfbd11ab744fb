package rpc

import (
	"net/http"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/apiinput"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/reply"
)

// BallotBox serves POST /v1/ballot-box, which receives anonymous ballots. The voter does not sign in; a blind signature
// proves their right to vote.
func (api *API) BallotBox(w http.ResponseWriter, r *http.Request) error {
	// Credentials would identify the voter. Reject them, so that a faulty client fails on its first ballot.
	if access.ClaimsIdentity(r) {
		return decider.Refuse("ballots/names-voter")
	}

	body, err := api.Edge.Read(w, r, edge.BodyLimit{Bytes: edge.SmallBodyBytes, Timeout: api.Limits.BodyTimeout})
	if err != nil {
		return err
	}

	signedBallot := &apiv1.CastBallotPaperRequest{}
	if err := apiinput.DecodeJSON(body, signedBallot); err != nil {
		return err
	}

	receipt, err := bus.Call(r.Context(), api.Conn, ballotcall.CastPaper, signedBallot)
	if err != nil {
		return err
	}

	return reply.WriteMessage(w, receipt)
}
