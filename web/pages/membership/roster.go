package membership

import (
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// roster is a group's members as a facilitator reads them, with the accounts behind them.
type roster struct {
	doc.Locale
	workspace  string
	readership doc.Readership
	// me is the facilitator's participant id, or "".
	me     string
	caller access.Caller
	group  *apiv1.InitiativeView
	access *apiv1.ListGrantsResponse
}

func groupQuery(r *site.Request) *apiv1.GetInitiativeRequest {
	return &apiv1.GetInitiativeRequest{
		Workspace: r.Workspace(), Initiative: r.PathValue("initiative"), AtLeastSequence: r.MinSequence(), WithoutLists: true,
		Recent: true,
	}
}

// loadRoster fails with gateway/not-permitted unless the caller facilitates the group.
func loadRoster(r *site.Request) (roster, error) {
	target := r.InitiativeOf(r.PathValue("initiative"))
	accounts, err := rpc.ListGrants.Call(r.Context(), r.API,
		&apiv1.ListGrantsRequest{Workspace: target.Workspace, Initiative: target.Initiative})
	if err != nil {
		return roster{}, err
	}

	group, err := rpc.GetInitiative.Call(r.Context(), r.API, groupQuery(r))
	return roster{
		Locale: r.Locale(), workspace: target.Workspace, me: r.Caller().ParticipantIn(target), caller: r.Caller(),
		group: group, access: accounts, readership: r.Readership(target.Initiative),
	}, err
}

func withRoster(handle func(*site.Request, roster) error) site.Handler {
	return site.SignedIn(func(r *site.Request) error {
		people, err := loadRoster(r)
		if err != nil {
			return err
		}
		return handle(r, people)
	})
}

func withMember(handle func(*site.Request, roster, *apiv1.ParticipantView) error) site.Handler {
	return withRoster(func(r *site.Request, people roster) error {
		member := findParticipant(people.group, r.PathValue("participant"))
		// A former member stays in the minutes and in research, so she can still say no to them.
		isConsent := r.PathValue("topic") == minutesQuestion.code || r.PathValue("topic") == researchQuestion.code

		switch {
		case member == nil || member.Forgotten:
			return decider.Refuse("gateway/not-found")
		case member.MergedInto != "":
			return r.Redirect(people.address("/" + member.MergedInto))
		case member.MembershipEnd != nil && !isConsent:
			return r.Redirect(people.membershipAddress(member))
		}
		return handle(r, people, member)
	})
}

func (p roster) initiative() string { return p.group.GetInitiative().GetId() }

func (p roster) address(path string) string {
	return doc.InitiativeAddress(p.workspace, p.initiative(), "/people"+path)
}

func (p roster) startAddress() string { return doc.InitiativeAddress(p.workspace, p.initiative(), "") }

func (p roster) backTo(member *apiv1.ParticipantView) doc.Line {
	return doc.Line{p.Link("page/person-cancel", p.address("/"+member.Participant))}
}

// grant returns the facilitator's own permission in the group.
func (p roster) grant() apiv1.Grant {
	return p.caller.GrantIn(access.InitiativeRef{Workspace: p.workspace, Initiative: p.initiative()})
}

func (p roster) membershipAddress(member *apiv1.ParticipantView) string {
	return memberListPath(p.workspace, p.initiative()) + "/" + member.Participant
}

func findParticipant(group *apiv1.InitiativeView, participant string) *apiv1.ParticipantView {
	for _, person := range slices.Concat(group.Participants, group.Guests) {
		if person.Participant == participant {
			return person
		}
	}
	return nil
}

func memberListPath(workspace, initiative string) string {
	return "/w/" + workspace + "/i/" + initiative + "/membership"
}

func (p roster) name(participant string) string {
	return doc.NewGroupPeople(p.Locale, slices.Concat(p.group.Participants, p.group.Guests)).Name(participant)
}

func (p roster) persons() []*apiv1.ParticipantView {
	return slices.DeleteFunc(doc.Members(p.group.Participants), func(member *apiv1.ParticipantView) bool {
		return member.OrganisationKind() != ""
	})
}

func (p roster) accountOf(member *apiv1.ParticipantView) *apiv1.GrantLine {
	return site.AccountOf(p.group, p.access.Grants, member.Participant)
}

func (p roster) runningSession() string {
	for _, meeting := range p.group.Sessions {
		if meeting.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN && meeting.GetPartOf() == "" {
			return meeting.Id
		}
	}
	return ""
}
