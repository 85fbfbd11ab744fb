package meeting

import (
	"regexp"
	"slices"

	"tavolo/pkg/domain/aggregate"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// otherBusiness has a twin in the web client (src/console/phase.ts), which closes meetings without a connection.
var otherBusiness = regexp.MustCompile(
	`(?i)^[\W\d]*(varie(\W+(ed?\W+)?eventuali)?|eventuali\W+(e\W+)?varie|(any )?other business|a\.?o\.?b)\W*$`)

// isEmptyOtherBusiness reports whether an unfinished item only kept room for other business, and none came up. Minutes
// that an earlier version approved keep saying that it stays open.
func (r *sessionRecord) isEmptyOtherBusiness(item *apiv1.ItemView) bool {
	hasVote := slices.ContainsFunc(r.decisions, func(vote *aggregate.Aggregate) bool { return vote.Decision.Item == item.Id })
	return !hasVote && !item.Postponed && !r.meeting.Session.Adoption.IsOfEarlierVersion && otherBusiness.MatchString(item.Title)
}
