package access

import (
	"context"

	"tavolo/pkg/decider"
)

// Authorize checks the grant and the speaker rule. If the caller's own rights do not suffice and they lead the session,
// it checks again with the rights of a facilitator, and leaves those in req.Caller.
func (g *Guard) Authorize(ctx context.Context, req *Request) error {
	check := func() error {
		if err := req.Permit(); err != nil {
			return err
		}
		if req.Method.NeedsAccount && req.Caller.Account == "" {
			return decider.Refuse("account/signed-out")
		}
		return g.checkSpeaker(ctx, req)
	}

	if err := check(); err == nil || !g.leadsSession(ctx, req) {
		return err
	}

	req.Caller = req.Caller.asFacilitator(req.Target())

	return check()
}
