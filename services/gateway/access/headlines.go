package access

import (
	"slices"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// RestrictHeadlines restricts a request for a report's key figures (headlines) to the reader's rights. Only
// facilitators get figures that could reveal a vote. Ordinary members and API tokens do not get the rows behind the
// figures.
func RestrictHeadlines(reader *Reader, req *apiv1.ListHeadlinesRequest) {
	req.Period = reader.restrictPeriod(req.Period)
	usesAPIToken := reader.caller.Program != ""
	if reader.isPlainMember() || usesAPIToken {
		req.WithRows = false
	}
}

// cautionsForMembers lists the warnings about a report's key figures that ordinary members may see. The other warnings
// depend on who proposed, voted or holds a veto, and members know those people by name.
var cautionsForMembers = []evidence.CautionCode{
	evidence.NoRole, evidence.NotInvited, evidence.Deferred, evidence.MostlyNotDone, evidence.NoDueDate,
	evidence.Reversed, evidence.FewUsers, evidence.LeftOut, evidence.OneMeeting, evidence.SameMeeting, evidence.Fragile,
	evidence.TotalsOnly, evidence.ScopeChanged, evidence.Unrecorded,
}

// RedactHeadlines redacts a report's key figures (headlines) and the warnings about them (cautions). For ordinary
// members it removes everything that could reveal a person's stakeholder group. For API tokens it removes the
// references to individual decisions.
func (r Reader) RedactHeadlines(list *apiv1.ListHeadlinesResponse) {
	if usesAPIToken := r.caller.Program != ""; usesAPIToken {
		withholdCautionDetails(list)
	}
	if !r.isPlainMember() {
		return
	}

	withholdUserCount(list.Basis)
	for _, headline := range list.Headlines {
		redactHeadlineForMember(headline)
	}
}

// redactHeadlineForMember redacts one key figure of a report, so that members cannot infer who is a service user.
func redactHeadlineForMember(headline *apiv1.Headline) {
	headline.NewUsers, headline.SidesWithheld = nil, true  // meetings attended only by new service users
	headline.Ballots, headline.BallotsWithheld = nil, true // how service users voted

	// Checks are variants of the figure, and cautions are warnings about it. Hide the variant that counts only the
	// agenda items that a service user marked as important, and the warnings about that variant.
	const markedItemsVariant = string(evidence.OnlyMarked)
	headline.Cautions = slices.DeleteFunc(headline.Cautions, func(c *apiv1.Caution) bool {
		isSafeKind := slices.Contains(cautionsForMembers, evidence.CautionCode(c.Code))
		return c.Subject == markedItemsVariant || !isSafeKind
	})
	for _, variant := range headline.Checks {
		if variant.Code == markedItemsVariant {
			variant.Roles = nil
		}
	}

	withholdUserCount(headline.Basis)
	for _, groupBasis := range headline.Groups {
		withholdUserCount(groupBasis)
	}
}

// withholdCautionDetails removes the details from the warnings (cautions) about a report's key figures (headlines): the
// decisions and agenda items concerned, and the department's written reply. The counts stay.
func withholdCautionDetails(list *apiv1.ListHeadlinesResponse) {
	for _, headline := range list.Headlines {
		for _, caution := range headline.Cautions {
			caution.Decisions, caution.Items, caution.Answer = nil, nil, ""
		}
	}
}

// withholdUserCount removes the number of distinct service users from the data behind a key figure (basis, which may be
// nil). Members know who attended each meeting, so a change in that number would reveal whether a newcomer is a service
// user.
func withholdUserCount(basis *apiv1.Basis) {
	if basis != nil {
		basis.Users, basis.UsersIncomplete = nil, false
	}
}
