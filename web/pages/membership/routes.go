// Package membership serves the pages about a group's members: a person's answers, rights, card and year, and the
// beginning and end of their membership (docs/rules/ownership.md, 6 and 9).
package membership

import (
	"net/http"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

const peoplePattern = "/w/{workspace}/i/{initiative}/people"

// Routes lists the pages of this package. The tab of people itself is in package group.
var Routes = []site.Route{
	{Path: "/w/{workspace}/i/{initiative}/membership", Get: site.ListOfMembers(showMemberships)},
	{Path: "/w/{workspace}/i/{initiative}/consents", Get: asFormerMember(showWithdrawal), Post: asFormerMember(saveWithdrawal)},
	site.FormPageRoute("/w/{workspace}/i/{initiative}/membership/{participant}", loadMemberFormPage),

	{Path: peoplePattern + "/new", Get: site.WhileGroupWorks(withRoster(showNewPerson)), Post: withRoster(addPerson)},
	{Path: peoplePattern + "/sides", Get: withRoster(showPrivateStep), Post: withRoster(savePrivateStep)},
	{Path: peoplePattern + "/readers", Get: withRoster(showReaders), Post: withRoster(saveReaders)},
	{Path: peoplePattern + "/{participant}", Get: withMember(showPerson)},
	{Path: peoplePattern + "/{participant}/answer/{topic}", Get: withMember(showAnswer), Post: withMember(saveAnswer)},
	{Path: peoplePattern + "/{participant}/card", Get: withMember(showCardOffer), Post: withMember(printCard)},
	{Path: peoplePattern + "/{participant}/phone", Get: withMember(showLostPhone)},
	{Path: peoplePattern + "/{participant}/facilitate", Get: withMember(showRights), Post: withMember(saveRights)},
	{Path: peoplePattern + "/{participant}/handover", Get: withMember(showHandover), Post: withMember(handOver)},
	{Path: peoplePattern + "/{participant}/merge", Get: withMember(showMerge), Post: withMember(saveMerge)},
	{Path: peoplePattern + "/{participant}/year", Get: site.SignedIn(showYear)},
}

// A former member sees only how their own membership ended.
func showMemberships(r *site.Request) error {
	formerParticipantID, err := site.FormerParticipantID(r)
	if err != nil {
		return err
	}
	if formerParticipantID != "" {
		return showOwnMembershipEnd(r, formerParticipantID)
	}

	reader, err := site.LoadViewer(r)
	if err != nil {
		return err
	}
	group, err := rpc.GetInitiative.Call(r.Context(), r.API, groupQuery(r))
	if err != nil {
		return err
	}

	return r.Show(http.StatusOK, memberListPage(r.Locale(), reader, group))
}

// The caller may no longer read the group, so the query skips the permission check. The page shows only the group's
// title and the caller's own membership.
func showOwnMembershipEnd(r *site.Request, participant string) error {
	group, err := rpc.GetInitiative.Unredacted(r.Context(), r.API, groupQuery(r))
	if err != nil {
		return err
	}
	ending := findParticipant(group, participant).GetMembershipEnd()
	return r.Show(http.StatusOK, membershipEndPage(r.Locale(), r.Workspace(), group, ending))
}

func loadMemberFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	group, err := rpc.GetInitiative.Call(r.Context(), r.API, groupQuery(r))
	if err != nil {
		return site.FormPage{}, err
	}

	person := findParticipant(group, r.PathValue("participant"))
	if person == nil {
		return site.FormPage{}, decider.Refuse("gateway/not-found")
	}

	leaving, err := loadDeparture(r, reader, group, person.Participant)
	if err != nil {
		return site.FormPage{}, err
	}

	workspace, initiative := reader.Workspace, group.Initiative.GetId()
	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page { return memberPage(r.Locale(), reader, group, person, leaving) },
		Command: func(form forms.Submission) proto.Message {
			command := &commandv1.EndMembership{Workspace: workspace, Initiative: initiative, Participant: person.Participant}
			switch form.Act {
			case actionLeaveGroup:
				return command
			case actionRemove:
				command.Reason = rpc.ClearText(form.Text)
				return command
			case actionResumeMembership, actionAdmitGuest:
				return &commandv1.ResumeMembership{Workspace: workspace, Initiative: initiative, Participant: person.Participant}
			}
			return nil
		},
		After: func(form forms.Submission) error {
			if form.Act != actionRemove || form.Subject != endInvitations {
				return nil
			}
			return revokeInvitations(r, leaving.invitations)
		},
		Next: memberListPath(workspace, initiative),
	}, nil
}
