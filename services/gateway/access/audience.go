package access

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file tells package audience where a caller stands. The pipeline does that for every API method. A query that
// skips the pipeline is answered as for an outsider, unless its context comes from AsCaller.

// AsCaller returns a context whose texts keep their names in the groups that the caller in ctx belongs to.
func AsCaller(ctx context.Context) context.Context {
	return audience.ForMembers(ctx, CallerFrom(ctx).groups()...)
}

// AsEvaluator returns a context whose queries are answered as for an evaluator. The caller's own rights still decide
// what she may ask for, and whether that is logged.
func AsEvaluator(ctx context.Context) context.Context {
	request := *FromContext(ctx)
	request.ReadsAsEvaluator = true
	return NewContext(ctx, &request)
}

// WithAudience returns a context whose texts are those that the sender of the request may read.
func (r *Request) WithAudience(ctx context.Context) context.Context {
	groups := r.sender.groups()
	isOutside := func(target InitiativeRef) bool { return !slices.Contains(groups, audience.Group(target)) }

	switch {
	case r.Reader().IsEvaluator:
		return audience.ForOutsiders(ctx)
	case len(r.Targets) > 0 && !slices.ContainsFunc(r.Targets, isOutside):
		// The response is about these targets only, so the views need not look up the group of each text.
		return audience.ForMembers(ctx, audience.Everywhere)
	}
	return audience.ForMembers(ctx, groups...)
}

// WithAudience is Request.WithAudience for the subscribers of a live document, who were authorized for its group.
func (a Audience) WithAudience(ctx context.Context) context.Context {
	if a.IsEvaluator {
		return audience.ForOutsiders(ctx)
	}
	return audience.ForMembers(ctx, audience.Everywhere)
}

// ForReport returns the reader of a request for the evaluators' report, which a facilitator then reads as an evaluator.
func (r Reader) ForReport(request proto.Message) Reader {
	query, ok := request.(interface{ GetPeriod() *apiv1.EvidencePeriod })
	if ok && query.GetPeriod().GetForOutsiders() && query.GetPeriod().GetForEvaluators() && r.Facilitates {
		r.Audience = Audience{IsEvaluator: true, IsReadOnly: true}
	}
	return r
}

// groups returns the groups that the caller is inside. A right to read makes an insider only of a person whom the group
// itself has invited: not of a department's evaluator, nor of a token.
func (c Caller) groups() (groups []audience.Group) {
	if c.Operator || c.Administers {
		return []audience.Group{audience.Everywhere}
	}

	for _, m := range c.Memberships {
		isInvitedReader := m.Grant == apiv1.Grant_GRANT_READ && m.Initiative != "" && c.APITokenID == ""
		if m.Workspace != "" && (m.Grant > apiv1.Grant_GRANT_READ || isInvitedReader) {
			groups = append(groups, audience.Group{Workspace: m.Workspace, Initiative: m.Initiative})
		}
	}

	return groups
}
