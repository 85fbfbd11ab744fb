package access

import (
	"context"

	"tavolo/pkg/domain/decider"
)

// Authorize checks that the caller has the grant (permission level) that the method requires, and may act for the
// people named in the request. If the caller is a participant who temporarily leads the meeting, it may raise
// req.Caller to a facilitator's rights for the rest of the request.
func (g *Guard) Authorize(ctx context.Context, req *Request) error {
	check := func() error {
		if err := req.Permit(); err != nil {
			return err
		}
		if req.Method.NeedsAccount && req.Caller.Account == "" {
			return decider.Refuse("account/signed-out")
		}
		if err := req.checkGivesNoLink(); err != nil {
			return err
		}
		return g.checkOnBehalfRule(ctx, req)
	}

	err := check()
	if err == nil && !req.Method.LimitsMembers {
		return nil
	}
	if !g.leadsSession(ctx, req) {
		return err
	}

	// The caller leads the meeting, so check again with a facilitator's rights.
	req.Caller = req.Caller.asFacilitator(req.Target())
	return check()
}

// checkGivesNoLink refuses a token's request that sets a link for the management. Whoever has its secret answers in the
// management's name, also after the token has ended.
func (r *Request) checkGivesNoLink() error {
	command, mayHaveLink := r.Message.(interface{ GetLinkHash() []byte })
	if mayHaveLink && r.Caller.APITokenID != "" && len(command.GetLinkHash()) > 0 {
		return decider.Refuse("token/not-allowed")
	}
	return nil
}
