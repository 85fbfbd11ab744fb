// Package letter serves the letter with which a facilitator sends a group's requests, and the settings that say who can
// answer them (docs/rules/letters.md).
package letter

import (
	"cmp"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

const groupPattern = "/w/{workspace}/i/{initiative}"

// Routes are the addresses of this package.
var Routes = []site.Route{
	{Path: groupPattern + "/letter", Get: site.SignedIn(showDraft), Post: sendDraft},
	{Path: groupPattern + "/letters/{letter}", Get: site.SignedIn(showSent), Post: handleSent},
	{Path: groupPattern + "/letters/{letter}/word", Get: site.SignedIn(downloadForWord)},
	site.FormPageRoute(groupPattern+"/management", loadSettings),
	site.FormPageRoute("/w/{workspace}/d/{decision}/reason", loadReasonForm),
	{Path: "/w/{workspace}/d/{decision}/request", Get: site.SignedIn(leadToLetter), Post: site.SignedIn(leadToLetter)},
}

// record has a group's letters and requests as their addressee reads them.
type record struct {
	*apiv1.LettersResponse
	group *apiv1.InitiativeView
}

func (rec record) hasEnded() bool { return rec.group.GetInitiative().GetEndedAt() != nil }

func groupID(r *site.Request) string {
	return r.InitiativeOf(cmp.Or(r.PathValue("initiative"), r.PathValue("decision"))).Initiative
}

func address(r *site.Request, page string) string {
	return doc.InitiativeAddress(r.Workspace(), groupID(r), page)
}

func facilitates(r *site.Request) bool { return r.Caller().Facilitates(r.InitiativeOf(groupID(r))) }

// queryLetters reads the letter in the request's path, or else all.
func queryLetters(r *site.Request) (*apiv1.LettersResponse, error) {
	if !facilitates(r) {
		return nil, site.NotPermitted(&commandv1.SendLetter{})
	}
	return rpc.Letters.Unredacted(r.Context(), r.API, &apiv1.LettersRequest{
		Workspace: r.Workspace(), Initiative: groupID(r), AtLeastSequence: r.MinSequence(), Letter: r.PathValue("letter"),
	})
}

func loadRecord(r *site.Request) (rec record, err error) {
	asAddressee := *r // the frame of the page stays the facilitator's
	asAddressee.ReadAs(audience.ForAddressee)
	if rec.LettersResponse, err = queryLetters(&asAddressee); err != nil {
		return rec, err
	}

	rec.group, err = site.LoadUnredactedInitiative(&asAddressee, r.Workspace(), groupID(r))
	return rec, err
}
