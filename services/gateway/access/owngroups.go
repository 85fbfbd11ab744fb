package access

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// LeaveOutOwnGroups removes the people, and the service users' proposals, of the groups in which an evaluator is an
// ordinary member. She knows who came and who proposed what, so each entry would tell her a person's side. Totals stay.
// It must run before the method's own redaction, which may filter by person.
func (r Reader) LeaveOutOwnGroups(request, response proto.Message) {
	if !r.IsEvaluator {
		return
	}

	own := ownGroups{workspace: Target(request).Workspace}
	for _, membership := range r.caller.Memberships {
		group := InitiativeRef{Workspace: membership.Workspace, Initiative: membership.Initiative}
		if group.Initiative != "" && !r.caller.Facilitates(group) {
			own.groups = append(own.groups, group)
		}
	}
	if len(own.groups) > 0 && !mayBeCited(request) {
		own.removeFrom(response)
	}
}

// mayBeCited reports whether a citation's checksum may cover the response, which then has no single people.
func mayBeCited(request proto.Message) bool {
	roles, ok := request.(*apiv1.ListRolesRequest)
	return ok && roles.UsersOnly && roles.Who == "" && roles.KnownAt != nil
}

type ownGroups struct {
	groups []InitiativeRef
	// workspace is the one to which the ids in the current part of the response belong.
	workspace string
}

// has takes the id of a group, or the full id of something in a group.
func (o ownGroups) has(id string) bool {
	group, _, _ := strings.Cut(id, ":")
	return slices.Contains(o.groups, InitiativeRef{Workspace: o.workspace, Initiative: group})
}

func (o ownGroups) hasAny() bool {
	return slices.ContainsFunc(o.groups, func(group InitiativeRef) bool { return group.Workspace == o.workspace })
}

func (o ownGroups) within(message proto.Message) ownGroups {
	if part, ok := message.(interface{ GetWorkspace() string }); ok {
		o.workspace = cmp.Or(part.GetWorkspace(), o.workspace)
	}
	return o
}

// removeFrom goes by the type of each nested message, so a new query that returns one needs no entry.
func (o ownGroups) removeFrom(message proto.Message) {
	o = o.within(message)
	o.removePeople(message)
	o.removeProposals(message)

	for nested := range NestedMessages(message.ProtoReflect()) {
		o.removeFrom(nested.Interface())
	}
}

func (o ownGroups) removePeople(message proto.Message) {
	switch m := message.(type) {
	case *apiv1.ListPersonRolesResponse:
		m.People = slices.DeleteFunc(m.People, func(p *apiv1.PersonRoles) bool { return o.has(p.Initiative) })
		m.Users = slices.DeleteFunc(m.Users, func(u *apiv1.UserRoles) bool { return o.has(u.Initiative) })
		m.Withheld = o.hasAny()
	case *apiv1.PeopleTable:
		m.Groups = slices.DeleteFunc(m.Groups, func(g *apiv1.PeopleOfGroup) bool { return o.has(g.Table.GetInitiative()) })
		m.Incomplete, m.Withheld = m.Incomplete || o.hasAny(), o.hasAny()
	case *apiv1.DecisionRoles:
		if o.has(m.Initiative) {
			m.Roles = slices.DeleteFunc(m.Roles, func(j *apiv1.Judgement) bool { return j.Participant != "" })
		}
	case *apiv1.EvaluatedDecision:
		if o.within(m.Decision).has(m.Decision.GetInitiative()) {
			m.Deciders = nil
		}
	}
}

func (o ownGroups) removeProposals(message proto.Message) {
	switch m := message.(type) {
	case *apiv1.Headline:
		o.removeItemIDs(m.Proposals)
	case *apiv1.UsersProposals:
		m.Listed = slices.DeleteFunc(m.Listed, func(p *apiv1.OwnProposal) bool { return o.has(p.Item) })
	case *apiv1.ListFindingsResponse:
		m.Findings = slices.DeleteFunc(m.Findings, func(f *apiv1.FindingView) bool {
			return f.Code == string(evidence.AdviceUnanswered) && o.within(f).has(f.Item)
		})
	case *apiv1.DecisionRoles:
		if o.has(m.Initiative) {
			for _, judgement := range m.Roles {
				judgement.Flags = slices.DeleteFunc(judgement.Flags, func(flag string) bool { return flag == "agenda_others" || flag == "recused" })
			}
		}
	}
}

// removeItemIDs keeps the rows, because pages count them. Their order would still tell the items.
func (o ownGroups) removeItemIDs(rows []*apiv1.ProposalRow) {
	var kept, ofUsers, ofOthers []*apiv1.ProposalRow
	for _, row := range rows {
		switch {
		case !o.has(row.Item):
			kept = append(kept, row)
		case row.ByUser:
			ofUsers = append(ofUsers, &apiv1.ProposalRow{ByUser: true, Result: row.Result})
		default:
			ofOthers = append(ofOthers, &apiv1.ProposalRow{Result: row.Result})
		}
	}

	unnamed := slices.Concat(ofUsers, ofOthers)
	slices.SortStableFunc(unnamed, func(a, b *apiv1.ProposalRow) int { return cmp.Compare(a.Result, b.Result) })
	copy(rows, slices.Concat(kept, unnamed))
}
